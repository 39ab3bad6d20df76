//go:build linux && amd64

package native

import (
	"slices"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// A frame is what a signal handler finds on its stack.
//
// The size and the unused bytes of the CPU's own FP format differ between machines, and even between
// runs. So the frame has only a copy of the SSE registers, and the simulator keeps the whole.
type frame struct {
	restorer uintptr
	context  stub.Context
	info     siginfo
	_        [8]byte
	fp       sseState
}

// sseState is the FXSAVE format.
type sseState struct {
	_     [24]byte
	mxcsr uint32
	_     [132]byte
	xmm   [256]byte
	_     [96]byte
}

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
	const minSize = 2048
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
		case s.Size < minSize:
			return 0, syscall.ENOMEM
		default:
			t.altStack = stub.Stack{Base: s.Base, Size: s.Size}
		}
	}
	return 0, putIfWanted(t, a[1], old)
}

// enterHandler makes the thread call the handler of a signal.
func (t *thread) enterHandler(info siginfo) {
	const redZone, directionAndTrace = 128, 1<<10 | 1<<8 | 1<<16
	sig, r := info.number(), &t.regs
	act := t.p.actions[sig]
	t.restartCall(act.Flags&restartCalls != 0)
	mask := t.mask
	if t.savedMask != nil {
		mask, t.savedMask = *t.savedMask, nil
	}
	top := r.SP - redZone
	if act.Flags&onAltStack != 0 && t.altStack.Size != 0 && !t.onAltStack() {
		top = t.altStack.Base + t.altStack.Size
	}
	f := frame{restorer: act.Restorer, info: info}
	at := (top-unsafe.Sizeof(f))&^15 - 8 // as after a call
	f.context = stub.Context{Stack: t.altStackState(), Regs: *r, FP: at + unsafe.Offsetof(f.fp), Mask: uint64(mask)}
	fp := t.floatingPoint()
	live := (*sseState)(unsafe.Pointer(&fp[0]))
	f.fp.mxcsr, f.fp.xmm = live.mxcsr, live.xmm
	if put(t, at, f) != 0 {
		if sig == syscall.SIGSEGV {
			t.p.actions[sig].Handler = byDefault
		}
		t.force(siginfo{signal: int32(syscall.SIGSEGV), code: siKernel})
		return
	}
	if t.handlerFP == nil {
		t.handlerFP = map[uintptr][]byte{}
	}
	t.handlerFP[at] = slices.Clone(fp)
	copy(fp, t.p.sys.root.InitialFP())

	r.IP, r.SP, r.AX, r.Flags = act.Handler, at, 0, r.Flags&^directionAndTrace
	r.DI, r.SI, r.DX = uintptr(sig), at+unsafe.Offsetof(f.info), at+unsafe.Offsetof(f.context)
	blocked := t.mask | sigset(act.Mask)
	if act.Flags&noDefer == 0 {
		blocked |= setOf(sig)
	}
	if t.setMask(blocked); act.Flags&resetHandler != 0 {
		t.p.actions[sig].Handler = byDefault
	}
}

// sysSigreturn is rt_sigreturn(2). It honors a handler's changes to the general registers and the
// mask, but not to the FP.
func (t *thread) sysSigreturn() (uintptr, syscall.Errno) {
	at := t.regs.SP - 8
	context, errno := get[stub.Context](t, t.regs.SP)
	if errno != 0 {
		t.force(siginfo{signal: int32(syscall.SIGSEGV), code: siKernel})
		return 0, noResult
	}
	t.regs = context.Regs
	t.setMask(sigset(context.Mask))
	copy(t.floatingPoint(), t.handlerFP[at])
	delete(t.handlerFP, at)
	return 0, noResult
}
