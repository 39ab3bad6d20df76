package stub

import (
	"syscall"
	"unsafe"
)

// Limit is the end of the addresses that programs may use. The stub lies there, and the real kernel
// puts its own stack and vDSO either far above it or far below [Floor].
const (
	Limit = 0x6000_0000_0000
	Floor = 0x4000_0000_0000
)

// VDSO is the address of a vDSO that reads the time of [Space.SetClock].
const VDSO = codeAddr + pageSize

// Entry is the address to which a program can jump instead of making a system call, with the return
// address in RCX. It stops the program in the same state, without the cost of a signal.
const Entry = codeAddr + pageSize/2

const (
	pageSize = 4096

	codeAddr    = Limit
	handlerAddr = Entry - 1024
	suspendAddr = handlerAddr - 128
	dataAddr    = codeAddr + 2*pageSize
	slotAddr    = codeAddr + 16*pageSize

	// A slot is shared with the simulator. It has the mailbox, and then the signal stack.
	mailboxSize = (unsafe.Sizeof(mailbox{}) + pageSize - 1) &^ (pageSize - 1)
	slotSize    = mailboxSize + 7*pageSize
	maxSlots    = 8192
)

// The descriptors of the stubs, which all share one table.
const (
	socketFD   = 0 // to the simulator, while the root starts
	slotsFD    = 1
	scratchFD  = 2 // at first the executable, then the last file that was lent
	listenerFD = 3 // while the root starts
)

// waitCall is the system call that notifies the simulator. Container profiles must allow it, since
// their errors take precedence over notifications.
const waitCall = syscall.SYS_PAUSE

// resumeCall continues the program. It is no system call.
const resumeCall = 1 << 16

// The segment selectors of a 64-bit process.
const userCode, userData = 0x33, 0x2b //nolint:unused // the assembly uses them

// A signal frame has xsaveMagic at the offset softwareBytes of its FP if that has the XSAVE format.
// The size and the mask of the saved features follow.
const softwareBytes, xsaveMagic = 464, 0x46505853

// A Call is a system call.
type Call struct {
	Number uintptr
	Args   [6]uintptr
	Result uintptr
}

// A mailbox is the start of a slot.
type mailbox struct {
	running       uint64  // set by the simulator, and cleared by the stub when it has stopped
	context, info uintptr // arguments of the signal handler; info is 0 after a jump to Entry
	childSlot     uintptr // offset in slotsFD, for clone
	clock         clock
	answered      uintptr
	calls         [32]Call // for the stub to make, up to resumeCall or waitCall
	answers       [MaxAnswers]Answer
	shortcuts     Shortcuts
}

type clock struct {
	times  [2]syscall.Timespec // by clock ID
	micros int64
	reads  int64 // that remain until the vDSO makes a system call
}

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

// A Stack is a stack_t.
type Stack struct {
	Base  uintptr
	Flags uint32
	_     uint32
	Size  uintptr
}

// An Action is a struct sigaction of the kernel.
type Action struct {
	Handler  uintptr
	Flags    uint64
	Restorer uintptr
	Mask     uint64
}

// siginfo is the part of siginfo_t that describes faults and SIGSYS.
type siginfo struct {
	signal, _, code, _ int32
	address            uintptr
	call               int32
	arch               uint32
}
