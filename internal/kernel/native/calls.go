//go:build linux && (amd64 || arm64)

package native

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel"
)

// args are the arguments of a system call.
type args = [6]uintptr

// System calls that package syscall lacks.
const (
	sysPidfdSignal = 424
	sysCloseRange  = 436
	sysOpenat2     = 437
	sysFaccessat2  = 439
	sysEpollPwait2 = 441
	sysFchmodat2   = 452
)

// noResult is returned by a call that has set the registers itself.
const noResult = syscall.Errno(1 << 12)

// serve serves the system call at which the thread has stopped.
func (t *thread) serve() {
	c := t.regs.Call()
	if result, returns := t.serveCall(c.Number, c.Args); returns {
		t.regs.SetResult(result)
		c.Result = result
		t.last = c
	}
}

// serveCall serves and records a call. It returns the result, unless the call has set the
// registers itself.
func (t *thread) serveCall(nr uintptr, a args) (result uintptr, returns bool) {
	t.call, t.copies.checksum = nr, 0
	result, errno := t.dispatch(a)
	if returns = errno != noResult; !returns {
		errno = 0
	}
	t.p.k.Record(&kernel.Call{Trap: tracedAs(nr), Arg: a}, result, errno)
	t.p.k.RecordData(t.copies.checksum)
	if errno != 0 {
		result = -uintptr(errno)
	}
	return result, returns
}

// tracedAs returns the call that stands for nr in traces, which name only the calls that all
// architectures have.
func tracedAs(nr uintptr) uintptr {
	switch nr {
	case legacyArchPrctl, sysRseq, sysMembarrier:
		return syscall.SYS_PRCTL
	case legacyAlarm:
		return syscall.SYS_SETITIMER
	case sysGetcpu:
		return syscall.SYS_SCHED_GETAFFINITY
	}
	return nr
}

// unsupported refuses a use of the current call, which usually stops the run.
func (t *thread) unsupported(detail string) (uintptr, syscall.Errno) {
	return 0, t.p.k.Missing(t.call, detail, syscall.ENOSYS)
}

// lacks refuses the feature of the current call that a value selects.
func (t *thread) lacks(s kernel.Selector, value uintptr) (uintptr, syscall.Errno) {
	return 0, t.p.k.Lacks(t.call, s, uint32(value))
}

func (t *thread) dispatch(a args) (uintptr, syscall.Errno) {
	switch t.call {
	// Processes and threads.
	case syscall.SYS_CLONE:
		return t.sysClone(a)
	case legacyFork:
		return t.sysClone(args{uintptr(syscall.SIGCHLD)})
	case legacyVfork:
		return t.sysClone(args{uintptr(syscall.SIGCHLD) | syscall.CLONE_VM | syscall.CLONE_VFORK})
	case syscall.SYS_EXECVE:
		return t.sysExecve(a)
	case syscall.SYS_EXIT:
		return t.sysExit(a)
	case syscall.SYS_PRCTL:
		return t.sysPrctl(a)
	case legacyArchPrctl:
		return t.sysArchPrctl(a)
	case syscall.SYS_SET_TID_ADDRESS:
		t.clearID = a[0]
		return uintptr(t.id), 0
	case syscall.SYS_GETTID:
		return uintptr(t.id), 0
	case syscall.SYS_FUTEX:
		return t.sysFutex(a)
	case syscall.SYS_SET_ROBUST_LIST:
		return t.sysSetRobustList(a)
	case sysCloseRange:
		return t.sysCloseRange(a)

	// Every thread has the default policy, and runs on the first core.
	case syscall.SYS_SCHED_SETAFFINITY, syscall.SYS_IOPRIO_SET:
		t.p.k.Ignores(t.call, "the call")
		return 0, 0
	case syscall.SYS_SCHED_GETSCHEDULER, syscall.SYS_IOPRIO_GET:
		return 0, 0
	case syscall.SYS_SCHED_GETAFFINITY:
		return t.sysGetaffinity(a)
	case syscall.SYS_SCHED_GETPARAM, syscall.SYS_SCHED_SETPARAM, syscall.SYS_SCHED_SETSCHEDULER,
		syscall.SYS_SCHED_GET_PRIORITY_MIN, syscall.SYS_SCHED_GET_PRIORITY_MAX, syscall.SYS_SCHED_RR_GET_INTERVAL:
		return t.sysPolicy(a)
	case sysGetcpu:
		return 0, max(putIfWanted(t, a[0], uint32(0)), putIfWanted(t, a[1], uint32(0)))

	// Credentials. The disk does not check permissions.
	case syscall.SYS_CAPSET:
		return t.sysCapset(a)
	case syscall.SYS_GETGROUPS, syscall.SYS_SETGROUPS:
		return t.sysGroups(a)
	case syscall.SYS_SETFSUID:
		_, euid, _, _ := t.p.k.IDs()
		return uintptr(euid), 0
	case syscall.SYS_SETFSGID:
		_, _, _, egid := t.p.k.IDs()
		return uintptr(egid), 0

	// Memory.
	case syscall.SYS_PERSONALITY:
		return t.sysPersonality(a)
	case syscall.SYS_BRK:
		return t.p.space.setBreak(a[0]), 0
	case syscall.SYS_MMAP:
		return t.sysMmap(a)
	case syscall.SYS_MUNMAP:
		return t.sysMunmap(a)
	case syscall.SYS_MREMAP:
		return t.sysMremap(a)
	case syscall.SYS_MPROTECT:
		return t.sysMprotect(a)
	case syscall.SYS_MADVISE:
		return t.sysMadvise(a)
	case syscall.SYS_MSYNC:
		return t.sysMsync(a)
	case syscall.SYS_MINCORE:
		return t.sysMincore(a)
	case syscall.SYS_SHMGET:
		return t.sysShmget(a)
	case syscall.SYS_SHMAT:
		return t.sysShmat(a)
	case syscall.SYS_SHMDT:
		return t.sysShmdt(a)
	case syscall.SYS_SHMCTL:
		return t.sysShmctl(a)

	// Signals.
	case syscall.SYS_RT_SIGACTION:
		return t.sysSigaction(a)
	case syscall.SYS_RT_SIGPROCMASK:
		return t.sysSigprocmask(a)
	case syscall.SYS_RT_SIGPENDING:
		return 0, put(t, a[0], (t.pending.set|t.p.pending.set)&t.mask)
	case syscall.SYS_RT_SIGSUSPEND:
		return t.sysSigsuspend(a)
	case syscall.SYS_RT_SIGTIMEDWAIT:
		return t.sysSigtimedwait(a)
	case syscall.SYS_RT_SIGRETURN:
		return t.sysSigreturn()
	case syscall.SYS_SIGALTSTACK:
		return t.sysSigaltstack(a)
	case syscall.SYS_TKILL:
		return t.sendSignal(t.p.k.PID(), int32(a[0]), a[1], 0)
	case syscall.SYS_TGKILL:
		return t.sendSignal(int(int32(a[0])), int32(a[1]), a[2], 0)
	case syscall.SYS_RT_TGSIGQUEUEINFO:
		return t.sendSignal(int(int32(a[0])), int32(a[1]), a[2], a[3])
	case syscall.SYS_RT_SIGQUEUEINFO:
		return t.sendSignal(int(int32(a[0])), anyThread, a[1], a[2])
	case legacySignalfd:
		return t.sysSignalfd(args{a[0], a[1], a[2]})
	case syscall.SYS_SIGNALFD4:
		return t.sysSignalfd(a)
	case syscall.SYS_READ:
		if mask, blocking, ok := t.p.k.SignalMask(a[0]); ok {
			return t.readSignals(sigset(mask), blocking, a[1], a[2])
		}

	// Clocks and timers.
	case syscall.SYS_CLOCK_GETRES:
		if clockID(a[0]).isCPU() {
			return t.sysCPUClock(a)
		}
	case syscall.SYS_CLOCK_GETTIME:
		if clockID(a[0]).isCPU() {
			return t.sysCPUClock(a)
		}
		fallthrough
	case syscall.SYS_GETTIMEOFDAY, legacyTime, syscall.SYS_TIMES, syscall.SYS_GETRUSAGE:
		return t.sysPolled(a, readingClocks)
	case syscall.SYS_SCHED_YIELD:
		return t.sysPolled(a, yielding)
	case legacyAlarm:
		return t.sysAlarm(a)
	case syscall.SYS_SETITIMER:
		return t.sysSetitimer(a)
	case syscall.SYS_GETITIMER:
		return t.sysGetitimer(a)
	case syscall.SYS_TIMER_CREATE:
		return t.sysTimerCreate(a)
	case syscall.SYS_TIMER_SETTIME, syscall.SYS_TIMER_GETTIME, syscall.SYS_TIMER_GETOVERRUN, syscall.SYS_TIMER_DELETE:
		return t.sysTimer(a)

	case syscall.SYS_IOCTL:
		return t.sysIoctl(a)
	case syscall.SYS_FCNTL:
		return t.sysFcntl(a)
	case syscall.SYS_PPOLL, syscall.SYS_PSELECT6, syscall.SYS_EPOLL_PWAIT, sysEpollPwait2:
		if errno := t.pollMask(a); errno != 0 {
			return 0, errno
		}
	}
	return t.forward(t.call, a, signatureOf(t.call))
}

// sysCloseRange is close_range(2).
func (t *thread) sysCloseRange(a args) (uintptr, syscall.Errno) {
	const unshare, cloexec = 2, 4
	first, last, flags := uint32(a[0]), uint32(a[1]), uint32(a[2])
	switch {
	case first > last || flags&^(unshare|cloexec) != 0:
		return 0, syscall.EINVAL
	case flags&unshare != 0 && len(t.p.threads) > 1:
		return t.unsupported("a thread with its own descriptors")
	}
	t.p.k.CloseRange(first, last, flags&cloexec != 0)
	return 0, 0
}

// sysIoctl is ioctl(2), whose third argument depends on the request.
func (t *thread) sysIoctl(a args) (uintptr, syscall.Errno) {
	const nonblocking, keepOnExec, closeOnExec, async, ifreqSize = 0x5421, 0x5450, 0x5451, 0x5452, 40
	var third param
	switch request := uint32(a[1]); {
	case request == keepOnExec || request == closeOnExec:
		return t.forward(syscall.SYS_FCNTL, args{a[0], syscall.F_SETFD, uintptr(request - keepOnExec)}, signature{})
	case request == syscall.SIOCGIFCONF:
		return t.listInterfaces(a)
	case request == nonblocking, request == async:
		third = in(4)
	case request == syscall.TIOCINQ, request == syscall.TIOCOUTQ, request == syscall.SIOCATMARK:
		third = out(4)
	case request>>8 == syscall.SIOCGIFNAME>>8:
		third = inOut(ifreqSize)
	}
	return t.forward(t.call, a, signature{2: third})
}

// listInterfaces is the request SIOCGIFCONF, whose argument points to a buffer.
func (t *thread) listInterfaces(a args) (uintptr, syscall.Errno) {
	theirs, errno := get[[2]uintptr](t, a[2])
	if errno != 0 {
		return 0, errno
	}
	size, addr := int32(theirs[0]), theirs[1]
	var list [pageSize]byte
	conf := kernel.Ifconf{Size: min(size, pageSize)}
	if addr != 0 {
		conf.Buffer = pointerTo(list[:])
	}
	if _, errno := t.await(&kernel.Call{Trap: t.call, Arg: a, Ptr: [6]unsafe.Pointer{2: unsafe.Pointer(&conf)}}); errno != 0 {
		return 0, errno
	}
	if addr != 0 {
		errno = t.write(addr, list[:conf.Size])
	}
	return 0, max(errno, put(t, a[2], conf.Size))
}

// sysFcntl is fcntl(2), whose third argument depends on the command.
func (t *thread) sysFcntl(a args) (uintptr, syscall.Errno) {
	const getOFDLock, setOFDLock, waitOFDLock, flockSize = 36, 37, 38, 32
	var third param
	switch a[1] = uintptr(uint32(a[1])); a[1] {
	case syscall.F_GETLK, getOFDLock:
		third = inOut(flockSize)
	case syscall.F_GETOWN_EX:
		third = out(8)
	case syscall.F_SETLK, syscall.F_SETLKW, setOFDLock, waitOFDLock:
		third = in(flockSize)
	}
	return t.forward(t.call, a, signature{2: third})
}
