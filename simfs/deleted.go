package simfs

import "slices"

// deletedFiles lists the deleted files whose content is still in memory. The content is needed for as
// long as a power loss can bring the file back.
type deletedFiles struct {
	files   []*Inode
	weight  int  // the sum of their weights
	watched bool // sweepBeforeJump is registered with the world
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
	d.sweepDeleted()
	if d.deleted.weight >= sweepWeight && !d.deleted.watched {
		d.deleted.watched = true
		d.world.BeforeJump(d.sweepBeforeJump)
	}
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
	d.markRestorable()
	files := d.deleted.files
	d.deleted.files, d.deleted.weight = nil, 0
	for _, n := range files {
		switch {
		case n.Linked(): // a power loss has brought it back
		case n.inUse(), n.mark == d.walks:
			d.deleted.add(n)
		default:
			n.forget()
			n.data, n.synced = content{}, content{}
		}
	}
	if len(d.deleted.files) < len(files) {
		d.dirty = slices.DeleteFunc(d.dirty, func(n *Inode) bool { return !n.dirty })
	}
}

// markRestorable begins a walk, and marks the inodes that a power loss could give a name.
func (d *Disk) markRestorable() {
	d.walks++
	for again := true; again; {
		again = false
		for i := range d.journal {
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
