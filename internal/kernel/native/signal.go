//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"math/bits"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

const (
	firstRealtime = 32
	lastSignal    = 64
	maxQueued     = 4096 // real-time signals; RLIMIT_SIGPENDING
)

// A sigset has signal n in bit n-1.
type sigset uint64

func setOf(sig syscall.Signal) sigset { return 1 << (sig - 1) }

const (
	unblockable      sigset = 1<<(syscall.SIGKILL-1) | 1<<(syscall.SIGSTOP-1)
	ignoredByDefault sigset = 1<<(syscall.SIGCHLD-1) | 1<<(syscall.SIGCONT-1) | 1<<(syscall.SIGURG-1) | 1<<(syscall.SIGWINCH-1)
	stopping         sigset = 1<<(syscall.SIGTSTP-1) | 1<<(syscall.SIGTTIN-1) | 1<<(syscall.SIGTTOU-1)
)

type action = stub.Action

// Special handlers, and flags of an action.
const (
	byDefault = 0
	ignore    = 1

	noChildWait  = 0x2
	onAltStack   = 0x08000000
	restartCalls = 0x10000000
	noDefer      = 0x40000000
	resetHandler = 0x80000000
)

// A siginfo is a siginfo_t. The fields after code are a union: see sigaction(2).
type siginfo struct {
	signal, errno, code, _ int32
	pid                    int32   // or a timer's ID, or the lower half of a fault's address
	uid                    uint32  // or a timer's overruns, or the upper half
	value                  uintptr // or a child's status
	_                      [96]byte
}

// Values of siginfo.code.
const (
	siUser      = 0
	siTimer     = -2
	siThread    = -6
	siKernel    = 0x80
	childExited = 1
	childKilled = 2
)

func (info *siginfo) number() syscall.Signal { return syscall.Signal(info.signal) }

// A signalQueue holds pending signals, oldest first.
type signalQueue struct {
	set  sigset
	list []siginfo
}

// add queues a signal. Only real-time signals can be pending more than once.
func (q *signalQueue) add(info siginfo) {
	if bit := setOf(info.number()); q.set&bit == 0 || info.signal >= firstRealtime && len(q.list) < maxQueued {
		q.set, q.list = q.set|bit, append(q.list, info)
	}
}

// take removes the lowest signal of a set, which must have a pending one.
func (q *signalQueue) take(from sigset) siginfo {
	sig := int32(bits.TrailingZeros64(uint64(q.set&from)) + 1)
	matches := func(info siginfo) bool { return info.signal == sig }
	i := slices.IndexFunc(q.list, matches)
	info := q.list[i]
	if q.list = slices.Delete(q.list, i, i+1); !slices.ContainsFunc(q.list, matches) {
		q.set &^= setOf(info.number())
	}
	return info
}

func (q *signalQueue) discard(set sigset) {
	for q.set&set != 0 {
		q.take(set)
	}
}

// discard drops the pending signals of a set, in all threads.
func (p *process) discard(set sigset) {
	p.pending.discard(set)
	for _, t := range p.threads {
		t.pending.discard(set)
	}
}

func (p *process) ignores(sig syscall.Signal) bool {
	handler := p.actions[sig].Handler
	return handler == ignore || handler == byDefault && setOf(sig)&ignoredByDefault != 0
}

// Signal implements kernel.Guest.
func (p *process) Signal(sig syscall.Signal, from kernel.Sender) {
	var to *thread
	if sig == syscall.SIGPIPE && p.calling != nil && p.calling.call != syscall.SYS_KILL {
		to = p.calling
	}
	p.send(to, siginfo{signal: int32(sig), code: siUser, pid: int32(from.PID), uid: from.UID})
}

// ChildEnded implements kernel.Guest.
func (p *process) ChildEnded(child kernel.Sender, status syscall.WaitStatus) (reap bool) {
	info := siginfo{signal: int32(syscall.SIGCHLD), code: childExited, pid: int32(child.PID), uid: child.UID, value: uintptr(status.ExitStatus())}
	if status.Signaled() {
		info.code, info.value = childKilled, uintptr(status.Signal())
	}
	act := p.actions[syscall.SIGCHLD]
	if act.Handler != ignore {
		p.send(nil, info)
	}
	return act.Handler == ignore || act.Flags&noChildWait != 0
}

// Pending implements kernel.Guest.
func (p *process) Pending() uint64 {
	if p.calling != nil {
		return uint64(p.pending.set | p.calling.pending.set)
	}
	return uint64(p.pending.set)
}

// send generates a signal for a thread or, if to is nil, for the process.
func (p *process) send(to *thread, info siginfo) {
	sig, queue, receivers := info.number(), &p.pending, p.threads
	if to != nil {
		queue, receivers = &to.pending, []*thread{to}
	}
	bit := setOf(sig)
	if sig == syscall.SIGCONT {
		p.discard(stopping)
	}
	accepts := func(t *thread) bool { return (t.mask|t.awaited)&bit == 0 }
	switch {
	// A blocked signal stays pending, because its action may change or a signalfd may read it.
	case p.ignores(sig) && accepts(receivers[0]):
		return
	// A fatal signal also ends a wait for the disk. The kernel's handlers do not expect their own
	// process to end, though.
	case p.actions[sig].Handler == byDefault && bit&(ignoredByDefault|stopping) == 0 &&
		p.calling == nil && !p.k.Suspended() && slices.ContainsFunc(receivers, accepts):
		p.k.Terminate(sig)
		return
	}
	queue.add(info)
	p.k.SignalPending(uint64(bit))
	p.notify()
}

// notify wakes the threads that can take a pending signal.
func (p *process) notify() {
	for _, t := range p.threads {
		if t.deliverable() != 0 || t.awaited&(t.pending.set|p.pending.set) != 0 {
			t.wake()
		}
	}
}

// deliverable returns the pending signals that t is to handle. As on Linux, the main thread gets
// those of the process unless it blocks them.
func (t *thread) deliverable() sigset {
	shared := t.p.pending.set
	if first := t.p.threads[0]; first != t && first.id == t.p.k.PID() {
		shared &= first.mask
	}
	return (t.pending.set | shared) &^ t.mask
}

// take removes a pending signal of a set, which must have one.
func (t *thread) take(from sigset) siginfo {
	if t.pending.set&from != 0 {
		return t.pending.take(from)
	}
	return t.p.pending.take(from)
}

// interrupted reports whether a signal ends the thread's wait.
func (t *thread) interrupted() bool {
	for set := t.deliverable(); set != 0; set = t.deliverable() {
		lowest := set & -set
		if !t.p.ignores(syscall.Signal(bits.TrailingZeros64(uint64(lowest)) + 1)) {
			return true
		}
		t.take(lowest)
	}
	return false
}

func (t *thread) setMask(mask sigset) {
	t.mask = mask &^ unblockable
	if t.p.pending.set != 0 {
		t.p.notify()
	}
}

// restoreMask ends the temporary mask of a call, if it had one.
func (t *thread) restoreMask() {
	if t.savedMask != nil {
		t.setMask(*t.savedMask)
		t.savedMask = nil
	}
}

// deliverSignals acts on the pending signals, before the thread returns to the program.
func (t *thread) deliverSignals() {
	for t.alive() && t.interrupted() {
		info := t.take(t.deliverable())
		switch sig := info.number(); {
		case t.p.ignores(sig):
		case t.p.actions[sig].Handler != byDefault:
			t.enterHandler(info)
		case setOf(sig)&stopping != 0:
			t.p.k.Suspend()
		default:
			t.p.k.Terminate(sig)
		}
	}
	if t.alive() {
		t.restartCall(true)
		t.restoreMask()
	}
}

// restartCall makes the program repeat an interrupted call, if that and allowed permit it.
func (t *thread) restartCall(allowed bool) {
	if t.restart && allowed {
		t.regs.Repeat(stub.Call{Number: t.call, Args: t.last.Args})
	}
	t.restart = false
}

// fault raises the signal of a faulting instruction.
func (t *thread) fault(stop stub.Stop) {
	if p := t.p; !t.handles(stop.Signal) {
		p.k.Log(fmt.Sprintf("%s[%d]: %v at %#x, in %s", p.name(), t.id, stop.Signal, stop.Address, p.space.describe(t.regs.IP)))
	}
	t.force(siginfo{signal: int32(stop.Signal), code: stop.Code, pid: int32(stop.Address), uid: uint32(stop.Address >> 32)})
}

// force delivers a signal that the thread cannot block or ignore.
func (t *thread) force(info siginfo) {
	if t.handles(info.number()) {
		t.enterHandler(info)
	} else {
		t.p.k.Terminate(info.number())
	}
}

func (t *thread) handles(sig syscall.Signal) bool {
	return t.p.actions[sig].Handler > ignore && t.mask&setOf(sig) == 0
}
