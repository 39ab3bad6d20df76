package simfs

import (
	"time"

	"github.com/dstkit/dst/sched"
)

// Disturb adds faults to those of [Disk.SetFaults], for all files. Of two chances the larger
// one counts; latencies are added. Each call replaces the faults of the one before; the zero Faults
// end them. The faults that a test has set stay as they are.
//
// Here, NoSpace fails only the calls that need a new block or directory entry.
func (d *Disk) Disturb(f Faults) {
	sched.Enter()
	defer sched.Leave()
	d.trouble = nil
	if f != (Faults{}) {
		d.trouble = &f
	}
	d.faulty = len(d.rules) > 0 || d.trouble != nil
}

// actsFull reports whether ENOSPC spares the calls that need no space. That of SetFaults does not: the
// test has chosen those files, and on a copy-on-write file system any write may fail.
func (d *Disk) actsFull() bool {
	return d.trouble != nil && d.trouble.NoSpace > 0
}

// Faulty reports whether the disk is full, or SetFaults has made it worse than slow.
func (d *Disk) Faulty() bool {
	for _, r := range d.rules {
		f := r.faults
		f.ReadLatency, f.WriteLatency, f.SyncLatency, f.MetadataLatency = nil, nil, nil, nil
		if f != (Faults{}) {
			return true
		}
	}
	return d.maxPages > 0 && d.used >= d.maxPages || d.maxLive > 0 && d.live >= d.maxLive
}

// Ruled reports whether SetFaults has said something about the disk.
func (d *Disk) Ruled() bool {
	sched.Enter()
	defer sched.Leave()
	return len(d.rules) > 0
}

// Watch makes the disk call f, in kernel context, at the beginning of each call on a file, with the
// time that it is going to take. A nil f ends that.
func (d *Disk) Watch(f func(c Class, takes time.Duration)) {
	sched.Enter()
	defer sched.Leave()
	d.watch = f
}

// Used reports whether a program has made a call of the given class on a file while the disk was
// [Disk.Slow]. It is called in kernel context.
func (d *Disk) Used(c Class) bool { return d.called&(1<<c) != 0 }

// over returns the combination of t and f.
func (t *Faults) over(f *Faults) *Faults {
	return &Faults{
		ReadLatency: sum(f.ReadLatency, t.ReadLatency), WriteLatency: sum(f.WriteLatency, t.WriteLatency),
		SyncLatency: sum(f.SyncLatency, t.SyncLatency), MetadataLatency: sum(f.MetadataLatency, t.MetadataLatency),
		ReadError: max(f.ReadError, t.ReadError), WriteError: max(f.WriteError, t.WriteError),
		NoSpace: max(f.NoSpace, t.NoSpace), ReadFlip: max(f.ReadFlip, t.ReadFlip),
		SyncError: max(f.SyncError, t.SyncError), LyingSync: max(f.LyingSync, t.LyingSync),
		LostWrite: max(f.LostWrite, t.LostWrite), Misdirected: max(f.Misdirected, t.Misdirected),
		BitFlip: max(f.BitFlip, t.BitFlip), BadSector: max(f.BadSector, t.BadSector),
	}
}

// sum returns the sum of two latencies.
func sum(a, b Latency) Latency {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	return both{a, b}
}

type both [2]Latency

func (b both) Draw(s *sched.Stream) time.Duration { return b[0].Draw(s) + b[1].Draw(s) }
