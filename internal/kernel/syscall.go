//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// Syscall serves a system call. It is called in kernel context and does not
// park. If block is not nil, the call has to wait: the caller parks there,
// outside of kernel context, and makes the same call again. That has to be the
// same Call as Syscall left it, because it keeps what it waited for in Trap,
// above the 16 low bits.
//
// A failing call returns -1, 0 and its errno. The second result is what Linux
// leaves in the register that package syscall returns as r2: one of the
// arguments. Some programs look at it.
func (p *Process) Syscall(c *Call) (r1, r2 uintptr, errno syscall.Errno, block *WaitPoint) {
	if p.dead {
		return ^uintptr(0), 0, syscall.ESRCH, nil
	}
	if c.Trap >= uintptr(len(calls)) && !p.resume(c) {
		return ^uintptr(0), 0, p.Missing(c.Trap, "unknown system call number", syscall.ENOSYS), nil
	}
	r1, errno = p.serve(c)
	// The next call, of another goroutine perhaps, must not take these for its
	// own.
	if p.resumed {
		p.resumed, p.expired, p.deadline, p.progress, p.waited = false, false, 0, 0, nil
	}
	if errno != 0 {
		if errno == errBlock {
			block, p.block = p.block, nil
			return 0, 0, 0, block
		}
		p.failed(c, errno)
		return ^uintptr(0), 0, errno, nil
	}
	return r1, c.Arg[secondResult], 0, nil
}

// failed does what follows from an errno, whichever call has returned it.
func (p *Process) failed(c *Call, errno syscall.Errno) {
	switch errno {
	case syscall.ENOENT:
		p.reportSystemFile(c, "the file")
	case syscall.EACCES:
		p.reportSystemFile(c, "writing the file")
	case syscall.EFBIG:
		if p.rlimits[syscall.RLIMIT_FSIZE].cur != unlimited {
			p.Signal(syscall.SIGXFSZ)
		}
	case syscall.EMFILE:
		atDefault := p.m.first.opts.NoFile == 0 && p.nofile.max == hardFiles
		if atDefault && !p.canOpen(2) && p.k.OutOfFiles != nil { // a pipe needs two
			p.k.OutOfFiles(p.m.sm, p.nofile.cur)
		}
	}
}

// Serve is [Process.Syscall], and also reports the call to the kernel's hooks.
func (p *Process) Serve(c *Call) (r1, r2 uintptr, errno syscall.Errno, block *WaitPoint) {
	var call *point.Call
	verdict := &p.k.proceeds
	switch {
	case p.k.AtPoint == nil:
	case c.Trap > trapMask: // the call has waited
		s := p.proceed(c)
		if s != nil && s.served {
			return s.result, c.Arg[secondResult], s.errno, nil
		}
		if call = p.pointOf(c); call != nil && s != nil {
			verdict = &s.Verdict
		}
	default:
		if call = p.pointOf(c); call != nil && call.Op&(point.Receive|point.Connect) == 0 {
			switch v := p.k.AtPoint(p.m.sm, call); {
			case v == nil:
				call = nil
			case v.Hold != nil:
				return 0, 0, 0, p.suspend(c, suspension{Verdict: *v})
			default:
				verdict, call.Reported = v, true
			}
		}
	}
	if call == nil && p.k.ObserveFile == nil {
		return p.Syscall(c)
	}
	var accesses []access
	if p.k.ObserveFile != nil {
		accesses = p.accesses(c)
	}
	var onSocket *point.SocketCall
	if p.k.ObserveSocket != nil {
		onSocket = p.socketCall(c)
	}
	if verdict.Partial && verdict.Err == syscall.ENOSPC && call.Straddles {
		verdict.Err = 0
		p.limitSpace(c)
	}
	if verdict.Err != 0 || verdict.Drop || verdict.Send != nil {
		r1, errno = p.overrule(c, call, verdict)
	} else if verdict.Detour != nil {
		p.k.net.Detour = verdict.Detour
		r1, r2, errno, block = p.Syscall(c)
		p.k.net.Detour = nil // the call may have failed
	} else {
		r1, r2, errno, block = p.Syscall(c)
	}
	for i := range accesses {
		p.reportAccess(&accesses[i], r1, errno, block)
	}
	if onSocket != nil {
		p.reportSocket(c, onSocket, errno, block != nil)
	}
	if verdict.Takes != nil && block != nil && block.disk {
		verdict.Takes(time.Duration(block.due - p.k.w.Now()))
	} else if verdict.Takes != nil {
		verdict.Takes(0)
	}
	if call != nil && block == nil && verdict.Err == 0 && !p.dead && p.completed(c, call, r1, errno) {
		if verdict = p.k.AtPoint(p.m.sm, call); verdict != nil && verdict.Hold != nil {
			return 0, 0, 0, p.suspend(c, suspension{*verdict, true, r1, errno})
		}
	}
	return r1, r2, errno, block
}

// Record adds a finished call to the trace and to the machine's resource usage.
func (p *Process) Record(c *Call, result uintptr, errno syscall.Errno) {
	p.k.w.Note(sched.KindSyscall, p.sp.ID(), outcome(c, result, errno))
	if errno != 0 {
		result = ^uintptr(0)
	}
	p.m.account(c.Trap, int64(result))
	p.noteWrite(c, int64(result))
}

// serve runs the handler of c.
func (p *Process) serve(c *Call) (uintptr, syscall.Errno) {
	spec := &calls[c.Trap]
	// The delay of a slow disk comes before the call takes effect, once.
	if p.fs.Slow() && !p.resumed {
		if errno := p.slow(c, spec); errno != 0 {
			return 0, errno
		}
	}
	if fd := c.Arg[0]; fd-3 < FirstFD-3 && !p.dense() && fd >= uintptr(len(p.std)) && spec.args[0] == aFD {
		// The real machine gives out numbers from 3 on, and this kernel from
		// FirstFD on. So this descriptor was opened outside of the host, or
		// never.
		p.unsupported(c.Trap, 1<<32, "descriptor "+itoa(int(fd))+" was not opened on this host; open files and sockets in the host's code")
		return 0, syscall.EBADF
	}
	if spec.serve == nil {
		return p.refuse(c, syscall.ENOSYS, "unsupported system call")
	}
	return spec.serve(p, onStack(c))
}

// atCWD is AT_FDCWD (-100) as a register holds it.
const atCWD = ^uintptr(99)
