//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/sched"
)

// A thread is a thread of a native process.
type thread struct {
	p      *process
	id     int
	comm   [16]byte
	exited bool

	regs stub.Registers
	fp   []byte // while another thread has the CPU state of the space
	tls  uintptr

	call     uintptr // the number of the current system call
	restart  bool    // a signal has interrupted it, and SA_RESTART applies
	copies   copies
	last     stub.Call    // the call from which the thread is about to return, if any
	answer   *stub.Answer // the current call, if the stub has answered it
	answered kernel.Answered
	stops    uint64 // calls and faults so far
	polling  polling

	waiter  sched.Waiter
	timeout sched.Event
	parked  *sched.Waiter     // where wake finds the thread
	blocked *kernel.WaitPoint // of its call

	mask      sigset
	savedMask *sigset // to restore after a call that has a temporary mask
	awaited   sigset  // by sigtimedwait or a read of a signalfd
	pending   signalQueue
	altStack  stub.Stack
	handlerFP map[uintptr][]byte // the interrupted FP of signal frames, by their address

	futex      *futexWait
	clearID    uintptr // see set_tid_address(2)
	robustList uintptr
}

func (p *process) newThread(id int) *thread {
	t := &thread{p: p, id: id}
	p.threads = append(p.threads, t)
	return t
}

// run is the thread's goroutine.
func (t *thread) run() {
	sched.EnterCall()
	for t.alive() {
		t.step()
	}
	ended := t.p.ended
	sched.LeaveCall()
	if ended {
		sched.Exit()
	}
}

func (t *thread) alive() bool { return !t.exited && !t.p.sys.stopped }

// step runs the program until it needs the kernel, and serves it.
func (t *thread) step() {
	if t.deliverSignals(); t.alive() && t.p.k.Suspended() {
		yield()
		return
	}
	if !t.alive() {
		return
	}
	p := t.p
	stop := t.compute()
	switch stop.Kind {
	case stub.Broken:
		p.sys.stop(fmt.Errorf("host %s cannot run %s: %w", p.k.Machine().Name(), p.name(), p.sys.root.Err()))
	case stub.Spinning:
		p.sys.stop(t.spinError())
	case stub.ForeignCall:
		p.Unsupported("a 32-bit system call; use a 64-bit build of the program")
	}
	if t.serveAnswered(); !t.alive() {
		return
	}
	if yield(); !t.alive() {
		return
	}
	if t.stops++; stop.Kind == stub.SystemCall {
		t.serve()
	} else if !t.emulate(stop) {
		t.fault(stop)
	}
}

// yield is a scheduling point.
func yield() {
	sched.LeaveCall()
	sched.BeginCall(true)
	sched.EnterCall()
}

// compute runs the thread on the real CPU.
func (t *thread) compute() stub.Stop {
	s := t.p.space
	if s.current != t {
		if s.current != nil {
			s.current.fp = append(s.current.fp[:0], s.real.FP()...)
		}
		copy(s.real.FP(), t.fp)
		s.current = t
	}
	if s.tls != t.tls {
		s.real.SetThreadPointer(t.tls)
		s.tls = t.tls
	}
	s.real.Context().Regs = t.regs
	s.real.SetClock(t.p.now(clockRealtime), t.p.now(clockMonotonic), t.p.freeReads())
	t.offer(s.real.Shortcuts())
	stop := s.real.Run()
	t.regs, t.last = s.real.Context().Regs, stub.Call{Result: ^uintptr(0)}
	t.tls = s.real.ThreadPointer(t.tls)
	s.tls = t.tls
	return stop
}

// floatingPoint returns the thread's FP, which the caller may change.
func (t *thread) floatingPoint() []byte {
	if s := t.p.space; s.current == t {
		return s.real.FP()
	}
	return t.fp
}

// pause is an instruction of a busy wait, which ends only if other threads run.
func (t *thread) pause() {
	t.call = syscall.SYS_SCHED_YIELD
	t.poll(pausing)
}

// readCounter returns the counter of a CPU at 1 GHz.
func (t *thread) readCounter() uint64 {
	t.call = syscall.SYS_CLOCK_GETTIME // what reports say that it waits in
	t.poll(readingClocks)
	t.p.tsc = max(t.p.tsc+1, uint64(t.p.now(clockMonotonic)))
	return t.p.tsc
}

// end removes the thread from its process. Its goroutine ends when it next runs.
func (t *thread) end() {
	p := t.p
	t.exited = true
	p.endedCPU += t.cpuTime()
	t.leaveFutex()
	t.releaseFutexes()
	p.sys.w.Cancel(&t.timeout)
	if t.blocked != nil && t.blocked.Interruptible() {
		t.blocked.Cancel()
	}
	if t.wake(); p.space.current == t {
		p.space.current = nil
	}
	p.threads = slices.DeleteFunc(p.threads, func(u *thread) bool { return u == t })
}

// wake makes a waiting thread check its condition again.
func (t *thread) wake() {
	if t.parked != nil && !t.p.ended {
		t.parked.Wake()
	}
}

// Fire ends a sleep at its timeout.
func (t *thread) Fire() { t.wake() }

func (t *thread) park(w *sched.Waiter, reason string) {
	sched.LeaveCall()
	w.Wait(reason)
	sched.EnterCall()
	t.parked = nil
}

// An interruption says whether signals end a sleep.
type interruption bool

const (
	interruptible   interruption = true
	uninterruptible interruption = false
)

// sleep waits until done returns true. It fails with ETIMEDOUT at the virtual time due, unless that
// is 0, and with EINTR.
func (t *thread) sleep(due int64, signals interruption, done func() bool) syscall.Errno {
	w := t.p.sys.w
	defer w.Cancel(&t.timeout)
	for {
		switch {
		case t.exited:
			return syscall.EINTR
		case done():
			return 0
		case signals == interruptible && t.interrupted():
			return syscall.EINTR
		case due != 0 && w.Now() >= due:
			return syscall.ETIMEDOUT
		case due != 0:
			w.Schedule(&t.timeout, due, t)
		}
		t.waiter, t.parked = sched.Waiter{}, &t.waiter
		t.park(&t.waiter, kernel.Name(t.call))
	}
}
