package simfs

import (
	"bytes"
	"path"
	"slices"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// A DiskEvent is something that happened to the content of a file: see [Disk.Observe].
type DiskEvent struct {
	What DiskVerb
	File string // its path
	Off  int64
	Size int    // of a write, in bytes
	Data []byte // of a write; valid during the call
	Kept int    // of PowerLost: Size minus the bytes lost; those already replaced or deleted are not lost
	Took int64  // of a sync that begins: how long it takes, in virtual nanoseconds

	// Inode is the file's number. For NameBack and NameOld, the file is the one that has the name
	// after the power loss.
	Inode uint64

	Before, After int64 // of ContentLost: the file's size before and after the power loss
}

// A DiskVerb says what happened.
type DiskVerb uint8

const (
	Wrote      DiskVerb = iota + 1
	SyncBegins          // only for syncs that take time
	Synced
	SyncLied   // it succeeded and did nothing
	SyncFailed // with an error
	PowerLost  // for each write that was not synced, when it is decided how much of it is left
	NameGone   // a loss of power undid that the file got its name
	NameBack   // … that the name was removed
	NameOld    // … that another file got the name

	// ContentLost reports a file that has a name after a power loss, and other content than reads
	// returned just before it. File is its path before the loss, Off is the first difference, and
	// Size counts the previous bytes that differ or are missing: 0 if the file only became longer.
	ContentLost

	// Damaged reports silent corruption. Off is the byte with a flipped bit, or the start of a page
	// that a lost or misdirected write left wrong.
	Damaged

	// Inspected reports that the test called [Disk.ReadFile], [Disk.Stat] or [Disk.List]. Inode is
	// 0 if the path does not exist.
	Inspected
)

// Observe makes the disk call f, in kernel context, for everything that happens to the content of
// regular files. F must not change anything.
func (d *Disk) Observe(f func(DiskEvent)) { d.observer = f }

func (n *Inode) tell(e DiskEvent) {
	if n.disk.observed() && n.kind == Regular {
		e.File, e.Inode = n.Where(), n.ino
		n.disk.observe(e)
	}
}

// inspect looks up a path that the test reads, and emits Inspected.
func (d *Disk) inspect(name string) (*Inode, syscall.Errno) {
	n, errno := d.Lookup(d.root, name, true)
	if d.observed() {
		e := DiskEvent{What: Inspected}
		e.File, _ = d.Locate(d.root, name, true)
		if n != nil {
			e.Inode = n.ino
		}
		d.observe(e)
	}
	return n, errno
}

// unsynced is something that a loss of power may take: a file's writes, or a change of a name.
type unsynced struct {
	node *Inode
	name string
	log  []op

	before content // what reads returned
	linked bool    // the file had a name

	dir  *Inode // of a name
	base string
}

// atRisk returns everything that a loss of power may take, if the disk is observed.
func (d *Disk) atRisk(files []*Inode) (list []unsynced) {
	if !d.observed() {
		return nil
	}
	for _, n := range files {
		// A power loss replaces cached pages and never modifies them, so they need no copy.
		before := content{pages: slices.Clone(n.data.pages), size: n.data.size}
		list = append(list, unsynced{node: n, name: n.Name(), log: slices.Clone(n.log), before: before, linked: n.Linked()})
	}
	seen := map[slot]bool{}
	name := func(dir *Inode, base string) {
		if dir == nil || seen[slot{dir, base}] {
			return
		}
		seen[slot{dir, base}] = true
		list = append(list, unsynced{node: dir.entries[base], name: path.Join(dir.Name(), base), dir: dir, base: base})
	}
	for i := range d.journal {
		if r := &d.journal[i]; r.kind != recAttr && r.kind != recData {
			name(r.dir, r.name)
			name(r.dir2, r.name2)
		}
	}
	return list
}

// tellLost reports what is left of these after a loss of power.
func (d *Disk) tellLost(list []unsynced) {
	for _, u := range list {
		if u.dir == nil {
			u.reportWrites()
			u.reportContent()
			continue
		}
		switch now := u.dir.entries[u.base]; {
		case now == u.node:
		case now == nil:
			d.observe(DiskEvent{What: NameGone, File: u.name, Inode: u.node.ino})
		case u.node == nil:
			d.observe(DiskEvent{What: NameBack, File: u.name, Inode: now.ino})
		default:
			d.observe(DiskEvent{What: NameOld, File: u.name, Inode: now.ino})
		}
	}
}

// reportWrites emits PowerLost for each unsynced write of a file.
func (u *unsynced) reportWrites() {
	after := &u.node.data
	switch {
	case u.node.Linked():
	case u.linked:
		after = &content{} // lost with its name
	default:
		after = &u.before // the program had deleted it
	}
	for i, o := range u.log {
		if o.kind == opWrite {
			kept := len(o.data) - o.lostBytes(after, u.log[i+1:])
			u.node.disk.observe(DiskEvent{
				What: PowerLost, File: u.name, Inode: u.node.ino,
				Off: o.off, Size: len(o.data), Data: o.data, Kept: kept,
			})
		}
	}
}

// lostBytes counts the bytes of a write that c lacks, except those that later operations replaced.
func (o *op) lostBytes(c *content, later []op) int {
	var buf [PageSize]byte
	lost := buf[:len(o.data)]
	for i, b := range o.data {
		if off := o.off + int64(i); off >= c.size || c.byteAt(off) != b {
			lost[i] = 1
		}
	}
	for i := range later {
		from, to := later[i].replaces()
		if from, to = max(from-o.off, 0), min(to-o.off, int64(len(lost))); from < to {
			clear(lost[from:to])
		}
	}
	return bytes.Count(lost, []byte{1})
}

// replaces returns the range whose previous content the operation discards.
func (o *op) replaces() (from, to int64) {
	switch o.kind {
	case opWrite:
		return o.off, o.off + int64(len(o.data))
	case opTruncate:
		return o.off, MaxSize
	case opReserve:
		return 0, 0
	default:
		return o.off, o.end
	}
}

// reportContent emits ContentLost if the power loss changed a file that has a name.
func (u *unsynced) reportContent() {
	if !u.node.Linked() {
		return
	}
	before, after := &u.before, &u.node.data
	common := min(before.size, after.size)
	e := DiskEvent{
		What: ContentLost, File: u.name, Inode: u.node.ino,
		Off: common, Size: int(before.size - common), Before: before.size, After: after.size,
	}
	for start := int64(0); start < common; start += PageSize {
		if bytes.Equal(before.at(start/PageSize).bytes(), after.at(start/PageSize).bytes()) {
			continue
		}
		for off := start; off < min(start+PageSize, common); off++ {
			if before.byteAt(off) != after.byteAt(off) {
				e.Off = min(e.Off, off)
				e.Size++
			}
		}
	}
	if e.Size > 0 || e.Before != e.After {
		u.node.disk.observe(e)
	}
}

// byteAt returns the byte at off, which is zero in a hole.
func (c *content) byteAt(off int64) byte {
	if b := c.at(off / PageSize).bytes(); off%PageSize < int64(len(b)) {
		return b[off%PageSize]
	}
	return 0
}

// injects is [sched.World.Injects] for a fault of this disk.
func (d *Disk) injects(c sched.Class, predicate string) bool {
	return d.world.Injects(c, func() string { return d.host + "'s disk " + predicate }, d.host)
}

func (d *Disk) observed() bool { return d.Tap != nil || d.observer != nil }

func (d *Disk) observe(e DiskEvent) {
	if d.Tap != nil {
		d.Tap(e)
	}
	if d.observer != nil {
		d.observer(e)
	}
}
