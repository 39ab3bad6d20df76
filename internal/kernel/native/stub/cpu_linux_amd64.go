package stub

import (
	"syscall"
	"unsafe"
)

// HasEntry reports whether programs can use [Entry], and with it [Shortcuts].
const HasEntry = true

const (
	auditArch = 0xc000003e // AUDIT_ARCH_X86_64

	sysProcessVMRead, sysProcessVMWrite, sysSeccomp, sysMemfdCreate = 310, 311, 317, 319
)

// waitCall is the system call that notifies the simulator. Container profiles must allow it, since
// their errors take precedence over notifications.
const waitCall = syscall.SYS_PAUSE

var allowedHere = [...]uint32{syscall.SYS_ARCH_PRCTL}

var vdsoFunctions = [...]string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time"}

const vdsoVersion, vdsoVersionHash = "LINUX_2.6", 0x3ae75f6

// The segment selectors of a 64-bit process.
const userCode, userData = 0x33, 0x2b //nolint:unused // the assembly uses them

// A signal frame has xsaveMagic at the offset softwareBytes of its FP if that has the XSAVE format.
// The size and the mask of the saved features follow.
const softwareBytes, xsaveMagic = 464, 0x46505853

// Registers are the general registers, in the order of struct sigcontext.
type Registers struct {
	R8, R9, R10, R11, R12, R13, R14, R15 uintptr
	DI, SI, BP, BX, DX, AX, CX, SP, IP   uintptr
	Flags                                uintptr
}

// A Context is a struct ucontext of the kernel.
type Context struct {
	Flags, Link uintptr
	Stack       Stack
	Regs        Registers
	Segments    uint64
	Error, Trap uint64
	OldMask     uint64
	Address     uintptr
	FP          uintptr
	_           [8]uint64
	Mask        uint64
}

// NewRegisters returns the registers of a new program.
func NewRegisters(entry, stack uintptr) Registers {
	const interruptsEnabled = 0x202
	return Registers{IP: entry, SP: stack, Flags: interruptsEnabled}
}

// Call returns the system call at which the program has stopped.
func (r *Registers) Call() Call {
	return Call{Number: uintptr(uint32(r.AX)), Args: [...]uintptr{r.DI, r.SI, r.DX, r.R10, r.R8, r.R9}}
}

// SetResult sets the result of a system call.
func (r *Registers) SetResult(result uintptr) { r.AX = result }

// Repeat makes the program repeat the system call from which it is about to return.
func (r *Registers) Repeat(c Call) {
	const length = 2
	r.AX, r.IP = c.Number, r.IP-length
}

// FP returns the floating-point and vector registers, in the XSAVE format. Changes apply to the next
// Run.
func (s *Space) FP() []byte {
	const legacySize = 512
	at, size := s.Context().FP, uintptr(legacySize)
	if extended := (*[2]uint32)(s.shared(at+softwareBytes, 8)); extended[0] == xsaveMagic {
		size = min(uintptr(extended[1]), slotSize-mailboxSize)
	}
	return unsafe.Slice((*byte)(s.shared(at, size)), size)
}

// SetThreadPointer sets the base of the FS segment.
func (s *Space) SetThreadPointer(base uintptr) {
	const setFS = 0x1002
	s.queue(syscall.SYS_ARCH_PRCTL, setFS, base)
}

// ThreadPointer returns the thread pointer after a Run, given the one before.
func (*Space) ThreadPointer(before uintptr) uintptr { return before }

func checkMachine() error { return nil }

func setupCalls() []Call { return nil }

func canTrapCounter() bool { return true }
