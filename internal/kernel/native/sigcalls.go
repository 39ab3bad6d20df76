//go:build linux && (amd64 || arm64)

package native

import (
	"slices"
	"syscall"
	"unsafe"
)

// sysSigaction is rt_sigaction(2).
func (t *thread) sysSigaction(a args) (uintptr, syscall.Errno) {
	p, sig := t.p, syscall.Signal(int32(a[0]))
	if sig < 1 || sig > lastSignal || a[3] != 8 || a[1] != 0 && setOf(sig)&unblockable != 0 {
		return 0, syscall.EINVAL
	}
	old := p.actions[sig]
	if a[1] != 0 {
		act, errno := get[action](t, a[1])
		if errno != 0 {
			return 0, errno
		}
		act.Mask &^= uint64(unblockable)
		if p.actions[sig] = act; p.ignores(sig) {
			p.discard(setOf(sig))
		}
	}
	return 0, putIfWanted(t, a[2], old)
}

// sigsetAt reads a set, whose size the program has passed too.
func (t *thread) sigsetAt(addr, size uintptr) (sigset, syscall.Errno) {
	if size != 8 {
		return 0, syscall.EINVAL
	}
	set, errno := get[sigset](t, addr)
	return set &^ unblockable, errno
}

// sysSigprocmask is rt_sigprocmask(2).
func (t *thread) sysSigprocmask(a args) (uintptr, syscall.Errno) {
	old := t.mask
	if a[1] != 0 {
		set, errno := t.sigsetAt(a[1], a[3])
		byHow := [...]sigset{old | set, old &^ set, set}
		if how := uint32(a[0]); errno != 0 {
			return 0, errno
		} else if how >= uint32(len(byHow)) {
			return 0, syscall.EINVAL
		} else {
			t.setMask(byHow[how])
		}
	}
	return 0, putIfWanted(t, a[2], old)
}

// temporaryMask sets a mask that lasts until the call returns or a handler is entered.
func (t *thread) temporaryMask(addr, size uintptr) syscall.Errno {
	set, errno := t.sigsetAt(addr, size)
	if errno == 0 {
		t.savedMask = new(t.mask)
		t.setMask(set)
	}
	return errno
}

// pollMask applies the optional mask of ppoll, pselect6, epoll_pwait or epoll_pwait2.
func (t *thread) pollMask(a args) (errno syscall.Errno) {
	mask := iovec{a[4], a[5]}
	switch {
	case t.call == syscall.SYS_PPOLL:
		mask = iovec{a[3], a[4]}
	case t.call == syscall.SYS_PSELECT6 && a[5] == 0:
		return 0
	case t.call == syscall.SYS_PSELECT6:
		mask, errno = get[iovec](t, a[5])
	}
	if mask.base == 0 {
		return errno
	}
	return t.temporaryMask(mask.base, mask.size)
}

// sysSigsuspend is rt_sigsuspend(2).
func (t *thread) sysSigsuspend(a args) (uintptr, syscall.Errno) {
	if errno := t.temporaryMask(a[0], a[1]); errno != 0 {
		return 0, errno
	}
	return 0, t.sleep(0, interruptible, func() bool { return false })
}

func (t *thread) hasPending(set sigset) bool { return (t.pending.set|t.p.pending.set)&set != 0 }

// awaitSignal waits until a signal of a set is pending.
func (t *thread) awaitSignal(set sigset, due int64) syscall.Errno {
	t.awaited = set
	defer func() { t.awaited = 0 }()
	return t.sleep(due, interruptible, func() bool { return t.hasPending(set) })
}

// sysSigtimedwait is rt_sigtimedwait(2).
func (t *thread) sysSigtimedwait(a args) (uintptr, syscall.Errno) {
	set, errno := t.sigsetAt(a[0], a[3])
	var due int64
	if errno == 0 {
		due, errno = t.deadline(a[2], relative)
	}
	if errno == 0 {
		errno = t.awaitSignal(set, due)
	}
	if errno == syscall.ETIMEDOUT {
		return 0, syscall.EAGAIN
	} else if errno != 0 {
		return 0, errno
	}
	info := t.take(set)
	return uintptr(info.signal), putIfWanted(t, a[1], info)
}

// anyThread addresses a signal to a process.
const anyThread = -1 << 31

// sendSignal is tgkill(2) and, with the address of a siginfo, rt_sigqueueinfo(2).
func (t *thread) sendSignal(pid int, tid int32, number, infoAddr uintptr) (uintptr, syscall.Errno) {
	sig := syscall.Signal(int32(number))
	if pid <= 0 || tid <= 0 && tid != anyThread || sig < 0 || sig > lastSignal {
		return 0, syscall.EINVAL
	}
	uid, _, _, _ := t.p.k.IDs()
	info := siginfo{code: siThread, pid: int32(t.p.k.PID()), uid: uid}
	if infoAddr != 0 {
		var errno syscall.Errno
		if info, errno = get[siginfo](t, infoAddr); errno != 0 {
			return 0, errno
		}
	}
	p, _ := t.p.k.Guest(pid).(*process)
	if p == nil {
		return t.forward(syscall.SYS_KILL, args{uintptr(pid), number}, signature{}) // a Go process, or none
	}
	to := p.thread(int(tid))
	switch info.signal = int32(sig); {
	case to == nil && tid != anyThread:
		return 0, syscall.ESRCH
	case sig == 0:
	case setOf(sig)&unblockable != 0 || sig == syscall.SIGCONT:
		p.k.Signal(sig)
	case sig >= firstRealtime && len(p.pending.list) >= maxQueued:
		return 0, syscall.EAGAIN
	default:
		p.send(to, info)
		if p == t.p && to != nil && to != t && p.actions[sig].Handler > ignore {
			t.handOver(to)
		}
	}
	return 0, 0
}

// thread returns a live thread, or nil.
func (p *process) thread(id int) *thread {
	if i := slices.IndexFunc(p.threads, func(t *thread) bool { return t.id == id }); i >= 0 {
		return p.threads[i]
	}
	return nil
}

// sysSignalfd is signalfd4(2).
func (t *thread) sysSignalfd(a args) (uintptr, syscall.Errno) {
	set, errno := t.sigsetAt(a[1], a[2])
	if errno != 0 {
		return 0, errno
	}
	return t.p.k.SignalFD(int32(a[0]), uint64(set), int(int32(a[3])))
}

// A signalRecord is a struct signalfd_siginfo.
type signalRecord struct {
	signal, errno, code, pid int32
	uid                      uint32
	_, timer, _              int32
	overruns, _              uint32
	status, number           int32
	pointer                  uintptr
	_                        [72]byte
}

// readSignals is read(2) of a signalfd.
func (t *thread) readSignals(set sigset, blocking bool, addr, room uintptr) (n uintptr, errno syscall.Errno) {
	const size = unsafe.Sizeof(signalRecord{})
	switch {
	case room < size:
		return 0, syscall.EINVAL
	case !blocking && !t.hasPending(set):
		return 0, syscall.EAGAIN
	}
	if errno := t.awaitSignal(set, 0); errno != 0 {
		t.restart = true
		return 0, errno
	}
	for ; n+size <= room && t.hasPending(set) && errno == 0; n += size {
		info := t.take(set)
		r := signalRecord{signal: info.signal, errno: info.errno, code: info.code, pid: info.pid, uid: info.uid}
		if info.code == siTimer {
			r.timer, r.overruns, r.pid, r.uid = info.pid, info.uid, 0, 0
		}
		if info.code < 0 {
			r.number, r.pointer = int32(info.value), info.value
		} else if info.number() == syscall.SIGCHLD {
			r.status = int32(info.value)
		}
		errno = put(t, addr+n, r)
	}
	return n, errno
}
