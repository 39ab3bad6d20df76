//go:build linux && (amd64 || arm64)

package native

import (
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
)

// forward has package kernel serve a call. Pointers that the signature does not describe are nil.
func (t *thread) forward(nr uintptr, a args, sig signature) (uintptr, syscall.Errno) {
	if nr >= uintptr(len(signatures)) {
		return t.unsupported("unknown system call number")
	}
	c, x := kernel.Call{Trap: nr, Arg: a}, &t.copies
	x.reset()
	for i, p := range sig {
		if a[i] != 0 && p.kind > unused {
			if errno := t.copyIn(&c, i, p); errno != 0 {
				return 0, errno
			}
		}
	}
	result, errno := t.await(&c)
	if t.exited {
		return 0, errno
	}
	if errno == 0 {
		for _, copyOut := range x.results {
			errno = max(errno, copyOut(result))
		}
	}
	if errno != syscall.EINTR {
		t.restoreMask()
	}
	return result, errno
}

// await makes a call until it completes or a signal interrupts it.
func (t *thread) await(c *kernel.Call) (uintptr, syscall.Errno) {
	if t.answer != nil {
		return t.answered.Serve(t.p.k, c)
	}
	for {
		t.p.calling = t
		result, _, errno, block := t.p.k.Serve(c)
		if t.p.calling = nil; block == nil {
			return result, errno
		}
		if block.Interruptible() {
			if t.interrupted() {
				return t.interrupt(c, block)
			}
			t.parked = block.Waiter()
		}
		t.blocked = block
		t.park(block.Waiter(), block.Reason())
		if t.blocked = nil; t.exited {
			if !block.Interruptible() {
				block.Cancel() // thread.end has left it
			}
			return 0, syscall.EINTR
		}
	}
}

// interrupt ends a blocked call for a signal, as signal(7) describes.
func (t *thread) interrupt(c *kernel.Call, block *kernel.WaitPoint) (uintptr, syscall.Errno) {
	done, due := block.Progress()
	block.Cancel()
	if done > 0 || t.call == syscall.SYS_CLOSE {
		return uintptr(done), 0
	}
	left := max(0, due-t.p.sys.w.Now())
	var remaining uintptr // where the call reports the rest of its timeout
	switch t.call {
	case syscall.SYS_NANOSLEEP:
		remaining = c.Arg[1]
	case syscall.SYS_CLOCK_NANOSLEEP:
		if c.Arg[1]&absoluteTime == 0 {
			remaining = c.Arg[3]
		}
	case syscall.SYS_PPOLL:
		remaining = c.Arg[2]
	case syscall.SYS_PSELECT6:
		remaining = c.Arg[4]
	case legacySelect:
		return 0, max(syscall.EINTR, putIfWanted(t, c.Arg[4], syscall.NsecToTimeval(left)))
	case legacyPause, legacyPoll, legacyEpollWait, syscall.SYS_EPOLL_PWAIT, sysEpollPwait2:
	default:
		t.restart = due == 0 // not on a socket with a timeout
	}
	return 0, max(syscall.EINTR, putIfWanted(t, remaining, syscall.NsecToTimespec(left)))
}
