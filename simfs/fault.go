package simfs

import (
	"fmt"
	"path"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// Faults say how a disk misbehaves. The zero value is a disk without faults. Each
// number is a chance from 0 to 1; one that is 0 consumes no randomness.
type Faults struct {
	// How long calls take, in virtual time: the goroutine waits. Metadata is
	// everything that opens, makes, removes or renames.
	ReadLatency, WriteLatency, SyncLatency, MetadataLatency Latency

	ReadError  float64 // a read fails with EIO
	WriteError float64 // a write fails with EIO, and writes nothing
	NoSpace    float64 // a write, or making a file, fails with ENOSPC
	ReadFlip   float64 // a read returns one wrong bit; the next read is right again

	// SyncError is the chance that fsync fails with EIO. As on Linux, the pages count as
	// written from then on: the process still reads what it wrote, and the next fsync
	// succeeds, but a loss of power takes the data. Each open file description gets the
	// error once.
	SyncError float64
	// LyingSync is the chance that fsync does nothing and succeeds.
	LyingSync float64

	// These apply to each page that fsync writes back. They show when the page is read from the
	// medium again: after a loss of power, or DropCaches. Writing the page again repairs it.
	LostWrite   float64 // the medium keeps the old data
	Misdirected float64 // the data overwrites another page of the file
	BitFlip     float64 // one bit is wrong
	BadSector   float64 // the page cannot be read: EIO
}

// A Latency is a distribution of durations, such as those of package simnet.
type Latency interface {
	Draw(*sched.Stream) time.Duration
}

// A rule is faults for some files.
type rule struct {
	patterns []string
	faults   Faults
}

// SetFaults makes the disk misbehave from now on: for all files, or for those whose absolute
// path matches a pattern. Patterns are those of [path.Match]; one that ends in a slash matches
// everything below the directories that it names. If several calls match a file, the
// latest counts. A call with the same patterns replaces the one before, and the zero
// Faults end it. SetFaults panics if a pattern is malformed, or a chance is
// not between 0 and 1.
func (d *Disk) SetFaults(f Faults, patterns ...string) {
	sched.Enter()
	defer sched.Leave()
	for _, p := range patterns {
		if _, err := path.Match(p, "/"); err != nil || !strings.HasPrefix(p, "/") {
			panic(fmt.Sprintf("simfs: SetFaults: the pattern %q is malformed; want an absolute path, as path.Match takes it", p))
		}
	}
	for _, chance := range []float64{f.ReadError, f.WriteError, f.NoSpace, f.ReadFlip, f.SyncError, f.LyingSync, f.LostWrite, f.Misdirected, f.BitFlip, f.BadSector} {
		if !(chance >= 0 && chance <= 1) {
			panic(fmt.Sprintf("simfs: SetFaults: the chance %v is not within 0 and 1", chance))
		}
	}
	if f != (Faults{}) && !d.injects(sched.ClassDisk, "was made slow or faulty") {
		return
	}
	key := strings.Join(patterns, "\x00")
	kept := d.rules[:0]
	for _, r := range d.rules {
		if strings.Join(r.patterns, "\x00") != key {
			kept = append(kept, r)
		}
	}
	d.rules = kept
	if f != (Faults{}) {
		d.rules = append(d.rules, &rule{append([]string(nil), patterns...), f})
	}
	d.faulty = len(d.rules) > 0 || d.trouble != nil
}

// Deafen makes fsync do nothing and succeed if deaf returns true for the kind of inode. It is not
// undone by Heal: it stands for a flaw in the program, not for a fault of the disk.
func (d *Disk) Deafen(deaf func(Kind) bool) { d.deafTo = deaf }

// Heal ends all faults of SetFaults. Data that the medium has lost stays lost.
func (d *Disk) Heal() {
	sched.Enter()
	defer sched.Leave()
	d.rules, d.faulty = nil, d.trouble != nil
}

// noFaults disables faults for a call of the test, until the function that it returns is called.
func (d *Disk) noFaults() (end func()) {
	was := d.faulty
	d.faulty = false
	return func() { d.faulty = was }
}

var noFaults Faults

// faults returns the faults that apply to the inode.
func (n *Inode) faults() *Faults {
	if t := n.disk.trouble; t != nil && !n.isUndisturbed() {
		return t.over(n.ruled())
	}
	return n.ruled()
}

// ruled returns the faults that SetFaults has set for the inode, or nil.
func (n *Inode) ruled() *Faults {
	where := ""
	for i := len(n.disk.rules) - 1; i >= 0; i-- {
		r := n.disk.rules[i]
		if len(r.patterns) == 0 {
			return &r.faults
		}
		if where == "" {
			where, _ = n.path()
		}
		for _, p := range r.patterns {
			if matches(p, where) {
				return &r.faults
			}
		}
	}
	return &noFaults
}

func matches(pattern, where string) bool {
	if dir, ok := strings.CutSuffix(pattern, "/"); ok {
		end := 0 // cut the path to as many names as the pattern has
		for range strings.Count(pattern, "/") {
			next := strings.IndexByte(where[end:], '/')
			if next < 0 {
				return false
			}
			end += next + 1
		}
		pattern, where = dir, where[:end-1]
	}
	ok, _ := path.Match(pattern, where)
	return ok
}

// draws returns the stream for faults.
func (d *Disk) draws() *sched.Stream {
	if d.stream == nil {
		d.stream = d.world.Stream("disk")
	}
	return d.stream
}

// on begins the next decision about the file.
func (n *Inode) on(c sched.Choice) *sched.Stream {
	n.decided++
	return n.disk.draws().On(c, n, n.decided)
}

// Key is the same in every run in which the disk's files were made in the same order.
func (n *Inode) Key() uint64    { return n.disk.key ^ n.ino*0x9e3779b97f4a7c15 }
func (n *Inode) String() string { return n.Where() + " of " + n.disk.host }

// A Class of calls takes its own time.
type Class uint8

const (
	ReadCall Class = iota
	WriteCall
	SyncCall
	MetadataCall
)

// Delay draws how long a call on the inode takes. A disk without latency draws
// nothing.
func (d *Disk) Delay(n *Inode, class Class) time.Duration {
	if n.external != nil || n.disk != d {
		return 0
	}
	t := d.delay(n, class)
	if class == SyncCall && t > 0 {
		n.tell(DiskEvent{What: SyncBegins, Took: int64(t)})
	}
	if n.kind != Device && n.kind != Generated {
		d.called |= 1 << class
		if d.watch != nil {
			d.watch(class, t)
		}
	}
	return t
}

func (d *Disk) delay(n *Inode, class Class) time.Duration {
	if !d.faulty {
		return 0
	}
	f := n.faults()
	l := [...]Latency{f.ReadLatency, f.WriteLatency, f.SyncLatency, f.MetadataLatency}[class]
	if l == nil || n.kind == Device || n.kind == Generated {
		return 0
	}
	return max(0, l.Draw(n.on(sched.ChooseTime)))
}

// Slow reports whether Delay has to be called: calls may take time, or are watched.
func (d *Disk) Slow() bool { return d.faulty || d.watch != nil }

// readFaulty is ReadAt of a regular file with faults.
func (n *Inode) readFaulty(b []byte, off int64) (int, syscall.Errno) {
	f, s := &noFaults, n.on(sched.ChooseIO)
	if n.disk.faulty {
		f = n.faults()
	}
	if s.Chance(f.ReadError) {
		return 0, syscall.EIO
	}
	if len(n.bad) > 0 {
		end := min(off+int64(len(b)), n.data.size)
		for index := off / PageSize; index*PageSize < end; index++ {
			if !n.bad[index] {
				continue
			}
			if index*PageSize <= off {
				return 0, syscall.EIO
			}
			b = b[:index*PageSize-off] // the read ends before it
			break
		}
	}
	got := n.data.readAt(b, off)
	if got > 0 && s.Chance(f.ReadFlip) {
		bit := s.N(got * 8)
		var v [1]byte
		sched.CopyIn(v[:], unsafe.Pointer(&b[bit/8]))
		v[0] ^= 1 << (bit % 8)
		move(b[bit/8:], v[:])
		n.tell(DiskEvent{What: Damaged, Off: off + int64(bit/8)})
	}
	return got, 0
}

// writeFault returns the part of a write that the file takes, or its error.
func (n *Inode) writeFault(b []byte, off int64) ([]byte, syscall.Errno) {
	f, s := n.faults(), n.on(sched.ChooseIO)
	if s.Chance(f.WriteError) {
		return nil, syscall.EIO
	}
	if f.NoSpace == 0 {
		return b, 0
	}
	var fits int64
	if n.disk.actsFull() {
		fits = n.Backed(off, int64(len(b)))
	}
	switch {
	case fits == int64(len(b)) || !s.Chance(f.NoSpace):
		return b, 0
	case fits > 0:
		return b[:fits], 0
	}
	return nil, syscall.ENOSPC
}

// makeFault returns the error of making an entry in dir, or 0.
func (dir *Inode) makeFault() syscall.Errno {
	if dir.disk.faulty && dir.on(sched.ChooseIO).Chance(dir.faults().NoSpace) {
		return syscall.ENOSPC
	}
	return 0
}

// mended is called before a write. Pages that could not be read are good again if the write
// replaces them as a whole. A write to a part of one fails: the rest would have to be read.
func (n *Inode) mended(off, length int64) syscall.Errno {
	for index := off / PageSize; index*PageSize < off+length; index++ {
		if !n.bad[index] {
			continue
		}
		start, end := index*PageSize, min((index+1)*PageSize, n.data.size)
		if off > start || off+length < end {
			return syscall.EIO
		}
		delete(n.bad, index)
	}
	return 0
}

// syncFault reports whether fsync of the inode writes nothing, and returns its error, if any.
func (n *Inode) syncFault() (wrong bool, errno syscall.Errno) {
	f, s := n.faults(), n.on(sched.ChooseIO)
	switch {
	case s.Chance(f.LyingSync):
		return true, 0
	case s.Chance(f.SyncError):
		n.failWriteBack()
		return true, syscall.EIO
	}
	return false, 0
}

// failWriteBack is called when writing back has failed. As on Linux, the pages count as clean,
// though only the cache has their data.
func (n *Inode) failWriteBack() {
	n.errSeq++
	if n.kind != Regular {
		return
	}
	if n.memory != nil {
		n.memory.Pull(0, n.data.size)
	}
	n.expire()
	n.disk.commit(n.metaSeq)
	for i := range n.log {
		if o := &n.log[i]; o.kind != opWrite {
			o.apply(&n.synced)
		}
	}
	n.taint()
	n.endLog()
}

// ErrSeq returns how often writing back the file has failed. An open file description that has
// seen fewer failures reports EIO once.
func (n *Inode) ErrSeq() uint32 { return n.errSeq }

// taint notes that the medium and the cache differ, without an entry in the log.
func (n *Inode) taint() {
	n.tainted = true
	n.markDirty()
}

// mediumFaults returns the faults that apply to pages written back, or nil.
func (n *Inode) mediumFaults() *Faults {
	f := n.faults()
	if f.LostWrite > 0 || f.Misdirected > 0 || f.BitFlip > 0 || f.BadSector > 0 {
		return f
	}
	return nil
}

// writeFaulty writes the log back to a medium with faults.
func (n *Inode) writeFaulty(f *Faults) {
	var before content
	before.share(&n.synced)
	for i := range n.log {
		n.log[i].apply(&n.synced)
	}
	n.damage(f, &before)
}

// damage applies faults to the pages that were just written to the medium. Before is what the
// medium held.
func (n *Inode) damage(f *Faults, before *content) {
	for _, w := range n.written() {
		s := n.on(sched.ChooseWrite)
		pg := n.synced.at(w.index)
		if pg == nil || w.index*PageSize >= n.synced.size {
			continue
		}
		delete(n.badMedium, w.index)
		lost, astray := s.Chance(f.LostWrite), s.Chance(f.Misdirected)
		if lost || astray {
			old := &page{b: append([]byte(nil), before.at(w.index).bytes()...)}
			n.synced.replace(w.index, old)
			n.tell(DiskEvent{What: Damaged, Off: w.index * PageSize})
			if pages := (n.synced.size + PageSize - 1) / PageSize; astray && pages > 1 {
				to := (w.index + 1 + s.Int64N(pages-1)) % pages
				b := pg.b
				if room := n.synced.size - to*PageSize; int64(len(b)) > room {
					b = b[:room]
				}
				n.synced.replace(to, &page{b: append([]byte(nil), b...)})
				n.tell(DiskEvent{What: Damaged, Off: to * PageSize})
			}
			n.taint()
			continue
		}
		if len(pg.b) > 0 && s.Chance(f.BitFlip) {
			bit := s.N(len(pg.b) * 8)
			wrong := &page{b: append([]byte(nil), pg.b...)}
			wrong.b[bit/8] ^= 1 << (bit % 8)
			n.synced.replace(w.index, wrong)
			n.tell(DiskEvent{What: Damaged, Off: w.index*PageSize + int64(bit/8)})
			n.taint()
		}
		if s.Chance(f.BadSector) {
			if n.badMedium == nil {
				n.badMedium = map[int64]bool{}
			}
			n.badMedium[w.index] = true
			n.taint()
		}
	}
}

// DropCaches drops clean pages from the page cache, as writing to
// /proc/sys/vm/drop_caches does. The next reads show what is on the medium.
func (d *Disk) DropCaches() {
	sched.Enter()
	defer sched.Leave()
	for _, n := range d.dirtyFiles() {
		n.expire()
		if n.tainted && len(n.log) == 0 {
			n.reload()
		}
	}
}

// reload makes the cache show what is on the medium.
func (n *Inode) reload() {
	n.data.share(&n.synced)
	n.tainted = false
	n.bad = nil
	for index := range n.badMedium { // into another map: in any order
		if n.bad == nil {
			n.bad = map[int64]bool{}
		}
		n.bad[index] = true
	}
}

// Destroy replaces the disk by a new one, which has only what the system puts there. It
// panics if a process of the host has files open: crash the host first.
func (d *Disk) Destroy() {
	sched.Enter()
	defer sched.Leave()
	d.idle("Destroy")
	d.reset()
}

// idle panics if files are open: their processes would go on to use inodes that are not on the disk
// any more.
func (d *Disk) idle(call string) {
	for _, n := range d.all() {
		if n.opens > 0 {
			panic(fmt.Sprintf("simfs: %s: a process of the host has %s open; call it while the host is down, or before its main has begun", call, n.Where()))
		}
	}
}

// reset empties the disk.
func (d *Disk) reset() {
	d.commit(d.seq()) // the root refers to its records by their numbers
	clear(d.journal)
	clear(d.dirty)
	d.journal, d.dirty = d.journal[:0], d.dirty[:0]
	root := d.root
	clear(root.entries)
	root.names, root.presets, root.loaded = nil, nil, false
	root.nlink, root.mode = 2, 0o755
	root.presets = append(root.presets, presetRoot)
	d.postponed = nil
	d.recount()
}

// deaf reports whether fsync ignores this kind of inode.
func (d *Disk) deaf(k Kind) bool { return d.deafTo != nil && d.deafTo(k) }

// isUndisturbed reports whether Undisturbed or Spared selects the inode.
func (n *Inode) isUndisturbed() bool {
	selects := func(f func(string) bool) bool { return f != nil && f(n.Where()) }
	return selects(n.disk.Spared) || selects(n.disk.Undisturbed)
}
