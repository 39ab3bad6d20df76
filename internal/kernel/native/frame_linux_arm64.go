package native

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/stub"
)

const (
	redZone     = 0
	minAltStack = 5120
)

// A frame is what a signal handler finds on its stack.
type frame struct {
	info    siginfo
	context stub.Context
	_       [4096 - fpRecordSize]byte // room for more records; zeros end the list
	record  [2]uintptr                // of the interrupted function, for unwinders
}

// The header of struct fpsimd_context.
const fpRecordMagic, fpRecordSize = 0x46508001, 528

// conditionFlags are the bits of PSTATE that programs see. The others differ between CPUs.
const conditionFlags = 0xf << 28

// pushFrame writes a frame below top, and sets the registers for the handler. It reports whether the
// stack is writable.
func (t *thread) pushFrame(top uintptr, info siginfo, act action, mask sigset) bool {
	const hasRestorer, framePointer, link = 0x04000000, 29, 30
	r := &t.regs
	f := frame{info: info, record: [...]uintptr{r.X[framePointer], r.X[link]}}
	f.context = stub.Context{Stack: t.altStackState(), Mask: uint64(mask), Regs: *r, Magic: fpRecordMagic, Size: fpRecordSize}
	if f.context.Regs.State &= conditionFlags; info.code > 0 && setOf(info.number())&memoryFaults != 0 {
		f.context.Address = uintptr(info.uid)<<32 | uintptr(uint32(info.pid))
	}
	copy(f.context.FP[:], t.floatingPoint())
	at := (top - unsafe.Sizeof(f)) &^ 15
	if put(t, at, f) != 0 {
		return false
	}
	r.IP, r.SP = act.Handler, at
	r.X[0], r.X[1], r.X[2] = uintptr(info.signal), at, at+unsafe.Offsetof(f.context)
	if r.X[framePointer], r.X[link] = at+unsafe.Offsetof(f.record), stub.SignalReturn; act.Flags&hasRestorer != 0 {
		r.X[link] = act.Restorer
	}
	return true
}

const memoryFaults sigset = 1<<(syscall.SIGSEGV-1) | 1<<(syscall.SIGBUS-1)

// popFrame restores the registers after a handler has returned, with the handler's changes.
func (t *thread) popFrame() (mask sigset, ok bool) {
	context, errno := get[stub.Context](t, t.regs.SP+unsafe.Offsetof(frame{}.context))
	if errno != 0 || context.Magic != fpRecordMagic {
		return 0, false
	}
	context.Regs.State = t.regs.State&^conditionFlags | context.Regs.State&conditionFlags
	t.regs = context.Regs
	copy(t.floatingPoint(), context.FP[:])
	return sigset(context.Mask), true
}
