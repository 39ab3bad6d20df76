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

// freeNumber makes the number of an unreachable inode available. A bound socket still uses its inode.
func (n *Inode) freeNumber() {
	d := n.disk
	if n.kind == Socket || len(d.freeNumbers) == maxFreeNumbers {
		return
	}
	i, _ := slices.BinarySearch(d.freeNumbers, n.shownNumber())
	d.freeNumbers = slices.Insert(d.freeNumbers, i, n.shownNumber())
}

// reuseNumber returns a freed number for a new inode, or 0. Under Any there is no reuse, since a
// power loss could keep the new file and also bring back the deleted one.
func (d *Disk) reuseNumber() uint64 {
	if len(d.freeNumbers) == 0 || d.model == Any {
		return 0
	}
	if reuses := d.own().ReusesInodes; reuses == nil || !reuses() {
		return 0
	}
	number := d.freeNumbers[0]
	d.freeNumbers = slices.Delete(d.freeNumbers, 0, 1)
	return number
}
