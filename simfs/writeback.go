package simfs

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/dstkit/dst/sched"
)

// Background writeback uses no timers, which would keep a deadlocked world running. Each change
// carries its time instead, and old changes are made durable just before that can be observed.

// Linux's defaults.
const (
	commitInterval = 5 * time.Second  // ext4's mount option commit
	dirtyExpiry    = 30 * time.Second // vm.dirty_expire_centisecs
	flushInterval  = 5 * time.Second  // vm.dirty_writeback_centisecs
)

// SetWriteback sets the ages at which unsynced metadata and data become durable under [Ordered].
// The defaults are Linux's: 5 and 35 seconds. Larger values model other mount options, or a device
// that falls behind. Writing data back also commits the metadata changes that preceded it.
// SetWriteback panics if an age is not positive.
func (d *Disk) SetWriteback(metadata, data time.Duration) {
	if metadata <= 0 || data <= 0 {
		panic(fmt.Sprintf("simfs: SetWriteback(%v, %v): want positive durations; use math.MaxInt64 for no deadline", metadata, data))
	}
	sched.Enter()
	defer sched.Leave()
	d.expire()
	d.metadataAge, d.dataAge = metadata, data
}

// age uses the world's clock, because the kernel's timers ignore changes of the wall clock.
func (d *Disk) age(when int64) time.Duration { return time.Duration(d.world.Now() - when) }

// expire makes durable every change that the kernel would have written by now.
func (d *Disk) expire() {
	d.expireJournal(d.world.Now())
	for _, n := range d.dirty {
		n.expire()
	}
}

// expireJournal commits the journal's records that are old at the given time.
func (d *Disk) expireJournal(now int64) {
	if d.model != Ordered {
		return
	}
	old := sort.Search(len(d.journal), func(i int) bool { return time.Duration(now-d.journal[i].when) < d.metadataAge })
	d.commit(d.committed + uint64(old))
}

// expire writes back the file's old operations.
func (n *Inode) expire() {
	d := n.disk
	if d.model != Ordered {
		return
	}
	if old := sort.Search(len(n.log), func(i int) bool { return d.age(n.log[i].when) < d.dataAge }); old > 0 {
		n.writeBack(old)
		n.delayed = n.delayed && slices.ContainsFunc(n.log, func(o op) bool { return o.extends || o.allocates })
	}
}

// pullStores logs the stores to mapped files before the clock jumps, so that they begin to age.
// Finding them means comparing pages, so it is done at most once per flushInterval.
func (d *Disk) pullStores(to int64) {
	if d.model != Ordered || to < d.nextPull {
		return
	}
	d.nextPull = to + int64(flushInterval)
	for _, n := range d.dirty {
		if n.memory != nil {
			n.memory.Pull(0, n.data.size)
		}
	}
}

// writeBackSelected makes the inodes durable that WrittenBack selects.
func (d *Disk) writeBackSelected() {
	selects := d.WrittenBack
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
