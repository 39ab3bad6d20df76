//go:build linux && (amd64 || arm64)

package native

import "syscall"

// handOver lets a thread that t has just signaled react before t continues. The sender may spin until
// then without any system call, as MySQL does when it interrupts the thread of a connection.
func (t *thread) handOver(to *thread) {
	// The steps are the call that the signal interrupts, the return from the handler and the next call.
	const steps, first, longest = 3, 4000, 1_000_000 // the intervals are in nanoseconds
	goal := to.stops + steps
	busy := func() bool {
		if to.blocked != nil && !to.blocked.Interruptible() {
			return false
		}
		return to.parked == nil || to.deliverable() != 0
	}
	for interval := int64(first); !to.exited && to.stops < goal && busy(); interval = min(2*interval, longest) {
		if t.sleep(t.p.sys.w.Now()+interval, interruptible, func() bool { return false }) == syscall.EINTR {
			return
		}
	}
}
