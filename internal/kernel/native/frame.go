//go:build linux && (amd64 || arm64)

package native

import (
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// Flags of an alternate stack.
const (
	stackInUse    = 1
	stackDisabled = 2
)

func (t *thread) onAltStack() bool { return t.regs.SP-t.altStack.Base-1 < t.altStack.Size }

// altStackState returns what sigaltstack(2) reports.
func (t *thread) altStackState() stub.Stack {
	s := t.altStack
	if s.Size == 0 {
		s.Flags = stackDisabled
	} else if t.onAltStack() {
		s.Flags = stackInUse
	}
	return s
}

// sysSigaltstack is sigaltstack(2).
func (t *thread) sysSigaltstack(a args) (uintptr, syscall.Errno) {
	old := t.altStackState()
	if a[0] != 0 {
		switch s, errno := get[stub.Stack](t, a[0]); {
		case errno != 0:
			return 0, errno
		case t.onAltStack():
			return 0, syscall.EPERM
		case s.Flags == stackDisabled:
			t.altStack = stub.Stack{}
		case s.Flags > stackInUse:
			return 0, syscall.EINVAL
		case s.Size < minAltStack:
			return 0, syscall.ENOMEM
		default:
			t.altStack = stub.Stack{Base: s.Base, Size: s.Size}
		}
	}
	return 0, putIfWanted(t, a[1], old)
}

// enterHandler makes the thread call the handler of a signal.
func (t *thread) enterHandler(info siginfo) {
	sig := info.number()
	act := t.p.actions[sig]
	t.restartCall(act.Flags&restartCalls != 0)
	mask := t.mask
	if t.savedMask != nil {
		mask, t.savedMask = *t.savedMask, nil
	}
	top := t.regs.SP - redZone
	if act.Flags&onAltStack != 0 && t.altStack.Size != 0 && !t.onAltStack() {
		top = t.altStack.Base + t.altStack.Size
	}
	if !t.pushFrame(top, info, act, mask) {
		if sig == syscall.SIGSEGV {
			t.p.actions[sig].Handler = byDefault
		}
		t.force(siginfo{signal: int32(syscall.SIGSEGV), code: siKernel})
		return
	}
	blocked := t.mask | sigset(act.Mask)
	if act.Flags&noDefer == 0 {
		blocked |= setOf(sig)
	}
	if t.setMask(blocked); act.Flags&resetHandler != 0 {
		t.p.actions[sig].Handler = byDefault
	}
}

// sysSigreturn is rt_sigreturn(2).
func (t *thread) sysSigreturn() (uintptr, syscall.Errno) {
	if mask, ok := t.popFrame(); ok {
		t.setMask(mask)
	} else {
		t.force(siginfo{signal: int32(syscall.SIGSEGV), code: siKernel})
	}
	return 0, noResult
}
