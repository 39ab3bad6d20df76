package simfs

import (
	"cmp"
	"slices"
)

// Like ext4, a disk may give a new file the lowest inode number that a deleted file has freed. Only
// stat and directory listings show that number. Decisions and events use Inode.ino, which is unique.

// maxFreeNumbers bounds the cost of keeping Disk.freeNumbers sorted.
const maxFreeNumbers = 1024

// shownNumber returns the inode number that programs see.
func (n *Inode) shownNumber() uint64 { return cmp.Or(n.reused, n.ino) }

// inUse reports whether the inode keeps its number even without a name. A socket always does, since
// the connections that it has accepted use its inode too.
func (n *Inode) inUse() bool { return n.opens > 0 || n.pins > 0 || n.kind == Socket }

// Repin moves a use without a descriptor, such as a working directory. Either inode may be nil.
func Repin(from, to *Inode) {
	if to != nil {
		to.pins++
	}
	if from != nil {
		from.pins--
		from.freeNumber()
	}
}

// pinDirectory keeps the number of dir for as long as n is in use. On Linux, a file that is in use
// holds all directories of its path, also after they were removed.
func (n *Inode) pinDirectory(dir *Inode) {
	if !slices.Contains(n.pinned, dir) {
		n.pinned = append(n.pinned, dir)
		Repin(nil, dir)
	}
}

// freeNumber makes the inode's number available if it has no name and is not in use.
func (n *Inode) freeNumber() {
	if n.inUse() {
		return
	}
	for _, dir := range n.pinned {
		Repin(dir, nil)
	}
	n.pinned = nil

	d := n.disk
	if n.nlink > 0 || n.numberFreed || len(d.freeNumbers) == maxFreeNumbers {
		return
	}
	n.numberFreed = true
	i, _ := slices.BinarySearch(d.freeNumbers, n.shownNumber())
	d.freeNumbers = slices.Insert(d.freeNumbers, i, n.shownNumber())
}

// reuseNumber returns a freed number for a new inode, or 0. Under Any there is no reuse, since a
// power loss could keep the new file and also bring back the deleted one.
func (d *Disk) reuseNumber() uint64 {
	if len(d.freeNumbers) == 0 || d.model == Any {
		return 0
	}
	if d.kernel == nil || !d.kernel.ReusesInodes() {
		return 0
	}
	number := d.freeNumbers[0]
	d.freeNumbers = slices.Delete(d.freeNumbers, 0, 1)
	return number
}
