package native

import (
	"slices"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/stub"
)

const (
	redZone     = 128 // below the stack pointer
	minAltStack = 2048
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

// pushFrame writes a frame below top, and sets the registers for the handler. It reports whether the
// stack is writable.
func (t *thread) pushFrame(top uintptr, info siginfo, act action, mask sigset) bool {
	const directionAndTrace = 1<<10 | 1<<8 | 1<<16
	r, f := &t.regs, frame{restorer: act.Restorer, info: info}
	at := (top-unsafe.Sizeof(f))&^15 - 8 // as after a call
	f.context = stub.Context{Stack: t.altStackState(), Regs: *r, FP: at + unsafe.Offsetof(f.fp), Mask: uint64(mask)}
	fp := t.floatingPoint()
	live := (*sseState)(unsafe.Pointer(&fp[0]))
	f.fp.mxcsr, f.fp.xmm = live.mxcsr, live.xmm
	if put(t, at, f) != 0 {
		return false
	}
	if t.handlerFP == nil {
		t.handlerFP = map[uintptr][]byte{}
	}
	t.handlerFP[at] = slices.Clone(fp)
	copy(fp, t.p.sys.root.InitialFP())

	r.IP, r.SP, r.AX, r.Flags = act.Handler, at, 0, r.Flags&^directionAndTrace
	r.DI, r.SI, r.DX = uintptr(info.signal), at+unsafe.Offsetof(f.info), at+unsafe.Offsetof(f.context)
	return true
}

// popFrame restores the registers after a handler has returned. It honors the handler's changes to
// the general registers and the mask, but not to the FP.
func (t *thread) popFrame() (mask sigset, ok bool) {
	at := t.regs.SP - 8
	context, errno := get[stub.Context](t, t.regs.SP)
	if errno != 0 {
		return 0, false
	}
	t.regs = context.Regs
	copy(t.floatingPoint(), t.handlerFP[at])
	delete(t.handlerFP, at)
	return sigset(context.Mask), true
}
