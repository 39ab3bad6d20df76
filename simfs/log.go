package simfs

import "syscall"

// The log of a file has everything that happened to its content since it was last synced.
// A write is one operation for each page.

type opKind uint8

const (
	opWrite    opKind = iota
	opTruncate        // to off
	opPunch           // off to end became a hole
	opZero            // off to end became zeroes, and allocated
	opReserve         // off to end was allocated
)

// An op is one operation of a file's log.
type op struct {
	kind      opKind
	extends   bool // the file grew
	allocates bool // the page was a hole, or reserved only
	fills     bool // it began inside the page, and reached its end
	off, end  int64
	data      []byte
	size      int64  // of the file afterwards
	at        uint64 // the number of the journal's last record then, which may be its own
	when      int64  // by the world's clock
}

func (o *op) apply(c *content) {
	switch o.kind {
	case opWrite:
		c.put(o.data, o.off)
	case opTruncate:
		c.truncate(o.off)
	case opPunch:
		c.erase(o.off, o.end, false)
	case opZero:
		c.erase(o.off, o.end, true)
		c.size = max(c.size, o.size)
	case opReserve:
		c.reserve(o.off, o.end)
		c.size = max(c.size, o.size)
	}
}

// logOp adds an operation that was done in the page cache.
func (n *Inode) logOp(o op) {
	if len(n.log) >= MaxLog {
		n.writeBack(MaxLog / 2)
	}
	n.markDirty()
	o.size, o.at, o.when = n.data.size, n.disk.seq(), n.disk.world.Now()
	if o.extends || o.allocates {
		n.delayed = true
	}
	n.log = append(n.log, o)
	if o.kind == opWrite {
		n.tell(DiskEvent{What: Wrote, Off: o.off, Size: len(o.data), Data: o.data})
	}
}

// markDirty enters the file in the disk's list of those that may lose something.
func (n *Inode) markDirty() {
	if !n.dirty {
		n.dirty = true
		n.disk.dirty = append(n.disk.dirty, n)
	}
}

// ops returns how many operations there ever were on the file.
func (n *Inode) ops() uint64 { return n.logBase + uint64(len(n.log)) }

// setMark makes all operations on the file so far depend on the journal's last record.
func (n *Inode) setMark() {
	n.marks = append(n.marks, mark{n.disk.seq(), n.ops()})
}

// allocate allocates blocks for everything that was written. With data=ordered, the data is on
// the medium before the journal's record of the allocation is.
func (n *Inode) allocate() {
	if !n.delayed {
		return
	}
	n.delayed = false
	n.disk.record(record{kind: recData, node: n})
	n.changed()
	n.dataSeq = n.metaSeq
	n.setMark()
}

// writeBack makes the first count operations of the log durable, as a flusher
// does, in order.
func (n *Inode) writeBack(count int) {
	n.disk.deleted.last = nil
	n.disk.commit(n.log[count-1].at)
	for i := range n.log[:count] {
		n.log[i].apply(&n.synced)
	}
	rest := copy(n.log, n.log[count:])
	clear(n.log[rest:])
	n.log = n.log[:rest]
	n.logBase += uint64(count)
}

// Sync makes the inode durable, as fsync does, or with dataOnly as fdatasync
// does: a file's bytes and size, or a directory's entries; and the journal as
// far as the inode is concerned.
func (n *Inode) Sync(dataOnly bool) syscall.Errno {
	switch n.kind {
	case Regular, Directory:
	case Fifo, Socket, Device, Generated:
		return syscall.EINVAL
	default:
		return 0
	}
	if n.external != nil {
		return 0
	}
	if n.disk.deaf(n.kind) {
		n.tell(DiskEvent{What: SyncLied})
		return 0
	}
	if n.disk.faulty {
		if done, errno := n.syncFault(); done {
			if errno != 0 {
				n.tell(DiskEvent{What: SyncFailed})
			} else {
				n.tell(DiskEvent{What: SyncLied})
			}
			return errno
		}
	}
	n.sync(dataOnly)
	n.tell(DiskEvent{What: Synced})
	n.disk.sweepDeleted()
	return 0
}

// SyncAt ends an fsync whose process was killed: Linux does not interrupt one. Only a loss of power
// before that time does.
func (n *Inode) SyncAt(when int64) {
	d := n.disk
	if d.off {
		return
	}
	losses := d.losses
	d.world.At(when, func() {
		if d.losses == losses {
			n.Sync(false)
		}
	})
}

// sync is Sync on a disk without faults.
func (n *Inode) sync(dataOnly bool) {
	if n.memory != nil {
		n.memory.Pull(0, n.data.size)
	}
	n.expire()
	d := n.disk
	d.deleted.last = nil
	if d.model == Any {
		n.synSeq = d.seq()
	} else {
		upto := n.metaSeq
		if dataOnly {
			upto = n.dataSeq
		}
		if n.delayed {
			upto = d.seq() // the blocks are allocated now, at the journal's end
		}
		d.commit(upto)
	}
	if n.kind == Regular {
		n.writeOut()
	}
}

// writeOut makes the content durable as it is.
func (n *Inode) writeOut() {
	if len(n.log) > 0 {
		var f *Faults
		if n.disk.faulty {
			f = n.mediumFaults()
		}
		switch {
		case f != nil:
			n.writeFaulty(f)
		case n.tainted, len(n.log) < len(n.data.pages):
			// What was changed by few operations is not worth walking the page
			// table for.
			for i := range n.log {
				n.log[i].apply(&n.synced)
			}
		default:
			n.synced.share(&n.data)
		}
	}
	n.endLog()
}

// endLog drops the operations so far.
func (n *Inode) endLog() {
	n.logBase += uint64(len(n.log))
	clear(n.log)
	n.log, n.marks = n.log[:0], n.marks[:0]
	n.delayed = false
}
