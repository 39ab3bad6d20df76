package simfs

import "slices"

// deletedFiles lists the deleted files whose content is still in memory. The content is needed for as
// long as a power loss can bring the file back.
type deletedFiles struct {
	files   []*Inode
	weight  int  // the sum of their weights
	watched bool // sweepBeforeJump is registered with the world

	last     *sweep // nil if another sweep could release or reweigh a file
	released int    // files that may still have an entry in Disk.dirty
}

// A sweep is the state of a disk after sweepDeleted. While that state lasts, a power loss can bring
// back each file that the sweep has kept.
type sweep struct {
	model     Model
	committed uint64
	walk      uint64 // which has marked the restorable inodes
	records   int    // of the journal, which that walk has seen
}

// sweepWeight is the least weight that is worth a sweep.
const sweepWeight = 256

// add lists a file. Its weight is about the number of pages that it takes.
func (list *deletedFiles) add(n *Inode) {
	list.files = append(list.files, n)
	list.weight += 1 + max(len(n.data.pages), len(n.synced.pages)) + len(n.log)
}

// noteDeleted is called when a regular file has lost its last name and descriptor.
func (d *Disk) noteDeleted(n *Inode) {
	d.deleted.add(n)
	if !d.extendSweep() || n.mark != d.walks {
		d.deleted.last = nil
		d.sweepDeleted()
	}
	if d.deleted.weight >= sweepWeight && !d.deleted.watched {
		d.deleted.watched = true
		d.world.BeforeJump(d.sweepBeforeJump)
	}
}

// extendSweep continues the last sweep's walk over the journal's new records, and reports whether
// that was possible. It spares a series of deletions one walk of the whole journal for each file.
func (d *Disk) extendSweep() bool {
	last := d.deleted.last
	if last == nil || *last != (sweep{d.model, d.committed, d.walks, last.records}) {
		return false
	}
	d.markRestorable(last.records)
	last.records = len(d.journal)
	return true
}

// sweepBeforeJump releases the files whose deletion becomes durable while the clock advances.
func (d *Disk) sweepBeforeJump(to int64) {
	if d.deleted.weight < sweepWeight {
		return
	}
	before := d.committed
	d.expireJournal(to)
	if d.committed > before {
		d.sweepDeleted()
	}
}

// sweepDeleted releases the content of the files whose deletion is durable.
func (d *Disk) sweepDeleted() {
	if d.deleted.weight < sweepWeight {
		return
	}
	d.walks++
	d.markRestorable(0)
	files := d.deleted.files
	d.deleted.files, d.deleted.weight = files[:0], 0
	d.deleted.last = &sweep{d.model, d.committed, d.walks, len(d.journal)}
	for _, n := range files {
		switch {
		case n.Linked(): // a power loss has brought it back
		case n.inUse():
			d.deleted.add(n)
			d.deleted.last = nil
		case n.mark == d.walks:
			d.deleted.add(n)
		default:
			n.forget()
			n.data, n.synced = content{}, content{}
			d.deleted.released++
		}
	}
	clear(files[len(d.deleted.files):])

	// Other files may far outnumber the released ones, so not every sweep is worth a pass over them.
	if d.deleted.released > len(d.dirty)/2 {
		d.dirty = slices.DeleteFunc(d.dirty, func(n *Inode) bool { return !n.dirty })
		d.deleted.released = 0
	}
}

// markRestorable marks the inodes that a power loss could give a name, by undoing records from the
// given index on.
func (d *Disk) markRestorable(from int) {
	for again := true; again; {
		again = false
		for i := from; i < len(d.journal); i++ {
			r := &d.journal[i]
			seq := d.committed + uint64(i)
			if !d.mayLose(seq, r.dir) && !d.mayLose(seq, r.dir2) {
				continue
			}
			for _, n := range [...]*Inode{r.node, r.old} {
				if n != nil && n.mark != d.walks {
					n.mark = d.walks
					again = again || n.IsDir() // its files may come back with it
				}
			}
		}
	}
}

// mayLose reports whether a power loss can visibly undo what a record of the journal did to dir,
// which may be nil. A removed directory counts only if it is marked as restorable.
func (d *Disk) mayLose(seq uint64, dir *Inode) bool {
	switch {
	case dir == nil:
		return false
	case !dir.Linked() && dir.mark != d.walks:
		return false
	}
	return d.model != Any || seq >= dir.synSeq
}
