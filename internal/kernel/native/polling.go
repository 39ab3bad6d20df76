//go:build linux && (amd64 || arm64)

package native

import "syscall"

// A polling counts the steps of a loop that waits for time to pass, or for another thread, without
// blocking.
type polling struct {
	next  uint64 // the value of thread.stops if the loop continues
	count int64
	spent int64 // nanoseconds, in all loops
}

// A tariff says how much virtual time the steps of such a loop take. After the free steps, one step
// of each batch sleeps, by increment nanoseconds longer than in the last batch, up to bound.
type tariff struct{ free, batch, increment, bound int64 }

var (
	// The bound is low, because a long computation that only measures its time looks the same.
	readingClocks = tariff{32, 1, 1000, 100_000}
	yielding      = tariff{32, 1, 1000, 1_000_000}
	// Locks execute PAUSE thousands of times before they block.
	pausing = tariff{0, 16, 100, 1_000_000}
)

// vdsoReads is how often a thread can read the clock before that is a system call.
const vdsoReads = 20

// freeReads returns that number for the process. Tests get none: they expect the clock to advance,
// and each system call is a chance to switch threads.
func (p *process) freeReads() int64 {
	if p.tests {
		return 0
	}
	return vdsoReads
}

// poll charges for one step. If the thread does nothing else, the steps take more and more virtual
// time, so that other threads run and the loop soon ends.
func (t *thread) poll(cost tariff) {
	l := &t.polling
	if t.p.tests && cost == readingClocks {
		cost.free, cost.batch = cost.free*vdsoReads, vdsoReads // so that a loop takes as long as with the vDSO
	}
	if l.next != t.stops {
		l.count = 0
	}
	l.next = t.stops + 1
	if l.count++; l.count > cost.free && l.count%cost.batch == 0 {
		d := min((l.count-cost.free)/cost.batch*cost.increment, cost.bound)
		l.spent += d
		_ = t.sleep(t.p.sys.w.Now()+d, interruptible, func() bool { return false }) // a signal is delivered afterwards
	}
}

// sysPolled serves a call that such a loop makes.
func (t *thread) sysPolled(a args, cost tariff) (uintptr, syscall.Errno) {
	if t.poll(cost); t.exited {
		return 0, syscall.EINTR
	}
	return t.forward(t.call, a, signatureOf(t.call))
}
