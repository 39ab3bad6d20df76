//go:build linux && amd64

package native

import "syscall"

// A polling counts the steps of a loop that waits for time to pass, or for another thread, without
// blocking.
type polling struct {
	next  uint64 // the value of thread.stops if the loop continues
	count int64
}

// poll charges for reading a clock or for yielding. If the thread does nothing else, each step takes
// more virtual time than the last, so that the loop soon ends. The cost has a bound, because a
// long computation that only measures its time looks the same.
func (t *thread) poll() {
	const free, increment, bound = 32, 1000, 100_000 // steps, and nanoseconds
	l := &t.polling
	if l.next != t.stops {
		l.count = 0
	}
	l.next = t.stops + 1
	if l.count++; l.count > free {
		due := t.p.sys.w.Now() + min((l.count-free)*increment, bound)
		_ = t.sleep(due, interruptible, func() bool { return false }) // a signal is delivered afterwards
	}
}

// sysPolled serves a call that such a loop makes.
func (t *thread) sysPolled(a args) (uintptr, syscall.Errno) {
	if t.poll(); t.exited {
		return 0, syscall.EINTR
	}
	return t.forward(t.call, a, signatureOf(t.call))
}
