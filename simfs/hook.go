package simfs

import (
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
)

// hooks are the functions that a disk calls. It has one set for the test, which the methods of
// [Disk] with the same names fill, and one for the simulator.
type hooks struct {
	Observe func(DiskEvent)
	Deafen  func(Kind) bool
}

// ownHooks are the simulator's.
type ownHooks struct {
	hooks

	// Runs reports whether the calling process has its executable under this name in /usr/local/bin.
	Runs func(name string) bool

	// Fallback returns the inode for a name that a directory lacks, or nil. Only mkdir and calls
	// that do not create or change the name see it.
	Fallback func(dir *Inode, name string) *Inode

	// CachesZone lets a Go program look for its time zone without waiting for the disk. It does that
	// in its first call of log.Print, perhaps under a lock that a crash would keep from the test.
	CachesZone bool

	// The kernel sets these for its quirks. They may be nil.
	ClockLag     func() int64 // how far file timestamps are behind the clock
	ReusesInodes func() bool

	// Install is set by the disk: see [Disk.install].
	Install func(program External)

	Steady func(*Inode) bool // set by the disk: see [Inode.steady]

	// These select files and directories by their paths, or are nil.
	Undisturbed func(path string) bool // the faults of [Disk.Disturb] spare them
	WrittenBack func(path string) bool // they have been written back whenever the power fails

	// Spared reports whether a file of a ready-made server gets no random disk errors. It may be nil.
	Spared func(path string) bool

	Faulty func() bool // set by the disk: see [Disk.failing]

	FailSync func(*Inode) // set by the disk: see [Inode.failSync]

	Repin func(from, to *Inode) // set by the disk: see [repin]

	FillsPage func(*Inode) bool // set by the disk: see [Inode.fillsPage]

	Backed func(n *Inode, off, length int64) int64 // set by the disk: see [Inode.backed]

	Files  func() []hook.StoredFile                // set by the disk: see [Disk.storedFiles]
	Damage func(path string, offset int, cut bool) // set by the disk: see [Disk.damage]

	KeepGiven, Replace func(*Disk) // likewise: see [given]
}

type privateHooks = hook.Private[ownHooks]

func (d *Disk) own() *ownHooks { return hook.In(&d.privateHooks) }

// fallback calls that hook. The inodes that it makes are numbered apart, because saved failures
// identify files by their numbers.
func (d *Disk) fallback(dir *Inode, name string) *Inode {
	if d.own().Fallback == nil {
		return nil
	}
	ordinary := d.inodes
	d.inodes = max(d.fallbacks, firstFallback)
	n := d.own().Fallback(dir, name)
	if d.inodes, d.fallbacks = ordinary, d.inodes; n != nil {
		n.fallback = true
	}
	return n
}

func (d *Disk) observed() bool { return d.own().Observe != nil || d.test.Observe != nil }

func (d *Disk) observe(e DiskEvent) { hook.Call(d.own().Observe, d.test.Observe, e) }

// deaf asks both Deafen hooks, and reports whether either makes fsync ignore this kind of inode.
func (d *Disk) deaf(k Kind) bool {
	own := d.own().Deafen != nil && d.own().Deafen(k)
	return d.test.Deafen != nil && d.test.Deafen(k) || own
}

// failSync has the effect of an fsync that fails with EIO.
func (n *Inode) failSync() {
	n.failWriteBack()
	n.tell(DiskEvent{What: SyncFailed})
}

// fillsPage reports whether an unsynced write fills the rest of a page. A log does not write to that
// page again, so nothing would repair it after a failed fsync.
func (n *Inode) fillsPage() bool {
	return slices.ContainsFunc(n.log, func(o op) bool { return o.fills })
}

// steady reports whether n is a directory or a regular file whose reads can only be slow.
func (n *Inode) steady() bool {
	if n.kind != Regular && n.kind != Directory || n.bad != nil || n.unread != nil || n.memory != nil {
		return false
	}
	f := n.faults()
	return n.external != nil || f.ReadError == 0 && f.ReadFlip == 0
}

// isUndisturbed reports whether that hook or Spared selects the inode.
func (n *Inode) isUndisturbed() bool {
	if spared := n.disk.own().Spared; spared != nil && spared(n.Where()) {
		return true
	}
	selects := n.disk.own().Undisturbed
	return selects != nil && selects(n.Where())
}

// writeBackSelected makes the inodes durable that the hook WrittenBack selects.
func (d *Disk) writeBackSelected() {
	selects := d.own().WrittenBack
	if selects == nil {
		return
	}
	for _, n := range d.all() {
		if (n.kind == Regular || n.kind == Directory) && n.external == nil && selects(n.Where()) {
			n.sync(false)
			n.tell(DiskEvent{What: Synced})
		}
	}
}
