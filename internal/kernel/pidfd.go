//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
)

const waitPidfd = 3 // P_PIDFD

// newPidfd opens a descriptor that refers to a process. It is always
// close-on-exec (pidfd_open(2)). Unlike a pid, it never comes to mean another
// process.
func (p *Process) newPidfd(of *Process, flags int) (uintptr, syscall.Errno) {
	f := &file{kind: kindPidfd, owner: p, flags: syscall.O_RDWR | flags, process: of}
	of.pidfds = append(of.pidfds, f)
	return p.enterNew(f, true)
}

// closePidfd takes f from the list that the process keeps to tell its pidfds of
// its end.
func (f *file) closePidfd() {
	of := f.process
	of.pidfds = slices.DeleteFunc(of.pidfds, func(h *file) bool { return h == f })
}

// gone reports whether the process has ended and was waited for. A zombie can
// still be signalled, without effect.
func (p *Process) gone() bool { return p.dead && !slices.Contains(p.m.others, p) }

func (p *Process) sysPidfdOpen(c *Call) (uintptr, syscall.Errno) {
	pid, flags := int(int32(c.Arg[0])), int(c.Arg[1])
	if flags&^syscall.O_NONBLOCK != 0 || pid <= 0 {
		return 0, syscall.EINVAL
	}
	targets := p.targets(pid)
	if len(targets) == 0 {
		return 0, syscall.ESRCH
	}
	return p.newPidfd(targets[0], flags)
}

func (p *Process) sysPidfdSendSignal(c *Call) (uintptr, syscall.Errno) {
	f, sig := p.lookup(c.Arg[0]), int(int32(c.Arg[1]))
	switch {
	case c.Arg[3] != 0:
		return 0, syscall.EINVAL
	case f == nil || f.kind != kindPidfd:
		return 0, syscall.EBADF
	// A siginfo_t made by the sender, as sigqueue(3) passes one: no program
	// here could receive it, since package os/signal does not.
	case c.Ptr[2] != nil:
		return p.refuse(c, syscall.EPERM, "a signal with a siginfo argument")
	case sig < 0 || sig > 64:
		return 0, syscall.EINVAL
	case f.process.gone():
		return 0, syscall.ESRCH
	case sig != 0:
		f.process.Signal(syscall.Signal(sig))
	}
	return 0, 0
}
