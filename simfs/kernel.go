package simfs

import (
	"slices"
)

// A Kernel is what a disk asks of its host. Its methods are called in kernel context.
type Kernel interface {
	// Runs reports whether the calling process has its executable under this name in /usr/local/bin.
	Runs(name string) bool

	// Fallback returns the inode for a name that a directory lacks, or nil. Only mkdir and calls
	// that do not create or change the name see it.
	Fallback(dir *Inode, name string) *Inode

	ClockLag() int64 // how far file timestamps are behind the clock
	ReusesInodes() bool
}

// SetKernel connects the disk with its host. A later call of [Disk.SetClock] ends the lag of timestamps.
func (d *Disk) SetKernel(k Kernel) { d.kernel, d.clockLag = k, k.ClockLag }

// fallback asks the kernel. The inodes that it makes are numbered apart, because saved failures
// identify files by their numbers.
func (d *Disk) fallback(dir *Inode, name string) *Inode {
	if d.kernel == nil {
		return nil
	}
	ordinary := d.inodes
	d.inodes = max(d.fallbacks, firstFallback)
	n := d.kernel.Fallback(dir, name)
	if d.inodes, d.fallbacks = ordinary, d.inodes; n != nil {
		n.fallback = true
	}
	return n
}

// FailSync has the effect of an fsync that fails with EIO.
func (n *Inode) FailSync() {
	n.failWriteBack()
	n.tell(DiskEvent{What: SyncFailed})
}

// FillsPage reports whether an unsynced write fills the rest of a page. A log does not write to that
// page again, so nothing would repair it after a failed fsync.
func (n *Inode) FillsPage() bool {
	return slices.ContainsFunc(n.log, func(o op) bool { return o.fills })
}

// Steady reports whether n is a directory or a regular file whose reads can only be slow.
func (n *Inode) Steady() bool {
	if n.kind != Regular && n.kind != Directory || n.bad != nil || n.unread != nil || n.memory != nil {
		return false
	}
	f := n.faults()
	return n.external != nil || f.ReadError == 0 && f.ReadFlip == 0
}
