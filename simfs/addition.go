package simfs

import (
	"strings"

	"github.com/dstkit/dst/sched"
)

// firstAddition is the lowest inode number that PresetAddition assigns.
const firstAddition = 1 << 62

// PresetAddition is [Inode.PresetDefault] for a relative path, whose directories it creates. It does
// not change the inode numbers of other files, by which saved failures identify their disk faults.
func (n *Inode) PresetAddition(path string, gen func() []byte) {
	d := n.disk
	defer func(next uint64) { d.inodes = next }(d.inodes)
	d.inodes = firstAddition + (sched.Thing(path).Key()^n.ino)%firstAddition
	if dir, rest, nested := strings.Cut(path, "/"); !nested {
		n.PresetDefault(path, gen)
	} else if child := n.PresetDir(dir, 0o755); child.IsDir() {
		child.PresetEntries(func(child *Inode) { child.PresetAddition(rest, gen) })
	}
}

// unchangedAddition reports whether n is a directory of PresetAddition with only system files in it.
func (n *Inode) unchangedAddition() bool {
	if n.ino < firstAddition || !n.IsDir() {
		return false
	}
	for _, child := range n.entries {
		if !child.system && !child.unchangedAddition() {
			return false
		}
	}
	return true
}
