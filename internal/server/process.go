package server

import (
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// A Process runs beside the first process of its host. Its end is no failure, whatever the status.
type Process struct {
	signal func(syscall.Signal)
	ended  bool
	code   int
	waiter sched.Waiter
}

// Start starts a process on a host that is up. It may be called in kernel context. The rules of [Do]
// apply to a child with a Func.
func Start(h *dst.Host, child world.Child) *Process {
	sched.Enter()
	defer sched.Leave()
	p, ended := new(Process), child.Ended
	child.Ended = func(code int, sig syscall.Signal) {
		p.ended, p.code = true, code
		if p.waiter.Wake(); ended != nil {
			ended(code, sig)
		}
	}
	p.signal = (*world.Host)(h).StartChild(child)
	return p
}

// KillChildren ends all processes of a host but its first. The caller must not be one of them. It may
// be called in kernel context.
func KillChildren(h *dst.Host) { (*world.Host)(h).KillChildren() }

// Signal sends a signal, unless the process has ended. It may be called in kernel context.
func (p *Process) Signal(sig syscall.Signal) {
	sched.Enter()
	defer sched.Leave()
	p.signal(sig)
}

// Status returns the exit status, as a shell shows it, and whether the process has ended. It may be
// called in kernel context.
func (p *Process) Status() (code int, ended bool) {
	sched.Enter()
	defer sched.Leave()
	return p.code, p.ended
}

// Wait returns the exit status when the process has ended. One goroutine at a time may call it.
func (p *Process) Wait() int {
	for {
		if code, ended := p.Status(); ended {
			return code
		}
		p.waiter.Wait("the end of a program")
	}
}

// Poll blocks until reached returns true. It returns false if the process ends first.
func (p *Process) Poll(reached func() bool) bool {
	for interval := time.Millisecond; ; interval = min(2*interval, 100*time.Millisecond) {
		time.Sleep(interval) //dst:ignore wallclock virtual: it runs in a world
		if _, ended := p.Status(); ended {
			return false
		} else if reached() {
			return true
		}
	}
}
