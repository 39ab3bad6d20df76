//go:build linux && (amd64 || arm64)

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
// address in RCX. It stops the program in the same state, without the cost of a signal. See [HasEntry].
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

// resumeCall continues the program. It is no system call.
const resumeCall = 1 << 16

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
	threadPointer uintptr // on arm64, where a program sets it itself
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
