package simfs

// A disk has one journal, like ext4. Every change of names or attributes and every
// truncation is a record of it, in order. After a loss of power, the first k records have
// taken effect. So this keeps the records that may still be lost, with what is needed to undo
// them, the last one first.

type recordKind uint8

const (
	recAdd      recordKind = iota // node was entered into dir as name
	recRemove                     // node was removed from dir
	recRename                     // dir, name became dir2, name2, and replaced old
	recExchange                   // node at dir, name and old at dir2, name2 changed places
	recAttr                       // node had another mode or owner, or other times
	recData                       // node's file was truncated, or its blocks were allocated: see mark
)

// A record is one change of metadata.
type record struct {
	kind        recordKind
	dir, dir2   *Inode
	name, name2 string
	node, old   *Inode
	mode        uint32 // recAttr: as they were before
	uid, gid    uint32
	stamps      [4]stamp // the times of the inodes concerned, before
	stamped     int
	when        int64 // by the world's clock
}

// A stamp is the times of an inode.
type stamp struct {
	n                   *Inode
	atime, mtime, ctime int64
}

// A mark connects a file's log with the journal: if the journal is durable up to at, the
// file's operations below upto are on the medium, as far as they allocate blocks or change its
// size. Truncations make one, and so do the cases in which ext4 allocates early.
type mark struct {
	at, upto uint64
}

// maxJournal is the largest number of records. Beyond that the oldest half is made
// durable.
const maxJournal = 4096

// seq is the number of records ever made.
func (d *Disk) seq() uint64 { return d.committed + uint64(len(d.journal)) }

// record adds a record. The pointer is valid until the next call.
func (d *Disk) record(r record) *record {
	if len(d.journal) >= maxJournal {
		d.commit(d.committed + maxJournal/2)
	}
	r.when = d.world.Now()
	d.journal = append(d.journal, r)
	return &d.journal[len(d.journal)-1]
}

// save keeps the times of inodes that are about to change.
func (r *record) save(nodes ...*Inode) {
	for _, n := range nodes {
		if n != nil && r.stamped < len(r.stamps) {
			r.stamps[r.stamped] = stamp{n, n.atime, n.mtime, n.ctime}
			r.stamped++
		}
	}
}

// commit makes the journal durable up to a sequence number.
func (d *Disk) commit(upto uint64) {
	if upto <= d.committed {
		return
	}
	count := int(upto - d.committed)
	d.committed = upto
	if count == len(d.journal) {
		clear(d.journal)
		d.journal = d.journal[:0]
		return
	}
	rest := copy(d.journal, d.journal[count:])
	clear(d.journal[rest:])
	d.journal = d.journal[:rest]
}

// undo takes back the records from the i-th on.
func (d *Disk) undo(i int) {
	for k := len(d.journal) - 1; k >= i; k-- {
		d.journal[k].undo()
	}
	clear(d.journal)
	d.journal = d.journal[:0]
}

func (r *record) undo() {
	switch r.kind {
	case recAdd:
		r.dir.unset(r.name)
		r.node.unlinked(r.dir)
	case recRemove:
		r.dir.set(r.name, r.node)
		r.node.linked(r.dir)
	case recRename:
		r.dir2.unset(r.name2)
		r.dir.set(r.name, r.node)
		if r.node.kind == Directory {
			r.dir2.nlink--
			r.dir.nlink++
		}
		if r.old != nil {
			r.dir2.set(r.name2, r.old)
			r.old.linked(r.dir2)
		}
	case recExchange:
		r.dir.set(r.name, r.node)
		r.dir2.set(r.name2, r.old)
		moveLinks(r.dir2, r.dir, r.node, r.old)
	case recAttr:
		r.node.mode, r.node.uid, r.node.gid = r.mode, r.uid, r.gid
	}
	for _, s := range r.stamps[:r.stamped] {
		s.n.atime, s.n.mtime, s.n.ctime = s.atime, s.mtime, s.ctime
	}
}

// linked updates the link counts for a new name of n in dir.
func (n *Inode) linked(dir *Inode) {
	if n.kind == Directory {
		n.nlink = 2
		dir.nlink++
		return
	}
	n.nlink++
}

// unlinked updates the link counts for a name that n has lost in dir.
func (n *Inode) unlinked(dir *Inode) {
	if n.kind == Directory {
		n.nlink = 0
		dir.nlink--
		return
	}
	n.nlink--
}

// moveLinks updates the link counts for an exchange: a went from directory x to y, and b
// from y to x.
func moveLinks(x, y, a, b *Inode) {
	if a.kind == Directory {
		x.nlink--
		y.nlink++
	}
	if b.kind == Directory {
		y.nlink--
		x.nlink++
	}
}
