package stub

import (
	"errors"
	"fmt"
	"sync"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/a64"
)

// HasEntry reports whether programs can use [Entry], and with it [Shortcuts].
const HasEntry = false

const (
	auditArch = 0xc00000b7 // AUDIT_ARCH_AARCH64

	sysProcessVMRead, sysProcessVMWrite = syscall.SYS_PROCESS_VM_READV, syscall.SYS_PROCESS_VM_WRITEV
	sysSeccomp, sysMemfdCreate          = syscall.SYS_SECCOMP, 279
)

// waitCall is the system call that notifies the simulator. Container profiles must allow it, since
// their errors take precedence over notifications.
const waitCall = syscall.SYS_PPOLL

var allowedHere = [...]uint32{}

var vdsoFunctions = [...]string{"__kernel_clock_gettime", "__kernel_gettimeofday", "__kernel_rt_sigreturn"}

const vdsoVersion, vdsoVersionHash = "LINUX_2.6.39", 0x75fcb89

// SignalReturn is the address to which a handler returns if its action has no restorer.
const SignalReturn = VDSO + unsafe.Offsetof(vdso{}.code) + 2*uintptr(len(vdso{}.code[0]))

// Registers are the general registers, in the order of struct sigcontext.
type Registers struct {
	X      [31]uintptr
	SP, IP uintptr
	State  uintptr // PSTATE
}

// A Context is the start of a struct ucontext of the kernel, up to the first of its records.
type Context struct {
	Flags, Link uintptr
	Stack       Stack
	Mask        uint64
	_           [128]byte
	Address     uintptr
	Regs        Registers
	_           uint64
	Magic, Size uint32 // of the record with FP
	FP          [8 + 32*16]byte
}

// NewRegisters returns the registers of a new program.
func NewRegisters(entry, stack uintptr) Registers { return Registers{IP: entry, SP: stack} }

// Call returns the system call at which the program has stopped.
func (r *Registers) Call() Call {
	return Call{Number: uintptr(uint32(r.X[8])), Args: [6]uintptr(r.X[:])}
}

// SetResult sets the result of a system call.
func (r *Registers) SetResult(result uintptr) { r.X[0] = result }

// Repeat makes the program repeat the system call from which it is about to return.
func (r *Registers) Repeat(c Call) { r.X[0], r.IP = c.Args[0], r.IP-a64.Length }

// FP returns the floating-point and vector registers. Changes apply to the next Run.
func (s *Space) FP() []byte { return s.Context().FP[:] }

// SetThreadPointer sets TPIDR_EL0.
func (s *Space) SetThreadPointer(base uintptr) { s.box().threadPointer = base }

// ThreadPointer returns the thread pointer after a Run, given the one before.
func (s *Space) ThreadPointer(uintptr) uintptr { return s.box().threadPointer }

// realFeatures returns this process's AT_HWCAP.
var realFeatures = sync.OnceValues(func() (uintptr, error) {
	const atFeatures = 16
	fd, err := syscall.Open("/proc/self/auxv", syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return 0, fmt.Errorf("cannot read /proc/self/auxv: %w; mount /proc", err)
	}
	defer closeFD(fd)
	var pairs [64][2]uintptr
	_, err = syscall.Read(fd, bytesOf(&pairs))
	for _, pair := range &pairs {
		if pair[0] == atFeatures {
			return pair[1], nil
		}
	}
	return 0, errors.Join(errors.New("expected AT_HWCAP in /proc/self/auxv, found none"), err)
})

const (
	pointerAuthentication = 1 << 30 // HWCAP_PACA
	setKeys, getKeys      = 60, 61  // PR_PAC_SET_ENABLED_KEYS, PR_PAC_GET_ENABLED_KEYS
)

// checkMachine returns what this machine lacks.
func checkMachine() error {
	features, err := realFeatures()
	if err != nil {
		return err
	}
	// A kernel with 39 bits of addresses ignores the hint.
	high, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, Limit, pageSize, syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANON, ^uintptr(0), 0)
	if errno != 0 {
		return realError("mmap", errno)
	}
	_, _, _ = syscall.RawSyscall(syscall.SYS_MUNMAP, high, pageSize, 0) // the range is valid
	_, _, keysErrno := syscall.RawSyscall6(syscall.SYS_PRCTL, getKeys, 0, 0, 0, 0, 0)
	return checkFeatures(syscall.Getpagesize(), high >= Floor, features, keysErrno == 0)
}

func checkFeatures(realPage int, highAddresses bool, features uintptr, controlsKeys bool) error {
	switch {
	case realPage != pageSize:
		return fmt.Errorf("expected a kernel with pages of 4 KiB, found %d KiB; boot such a kernel, or use a virtual machine that has one", realPage>>10)
	case !highAddresses:
		return errors.New("expected a kernel with 48-bit addresses, found fewer bits; use one with CONFIG_ARM64_VA_BITS_48")
	case features&a64.Features != a64.Features:
		return errors.New("expected a CPU with the instructions for AES, SHA-2 and CRC-32, found one without; use another machine")
	case features&pointerAuthentication != 0 && !controlsKeys:
		return errors.New("cannot turn off pointer authentication, whose keys are random; use Linux 5.13 or later")
	}
	return nil
}

// setupCalls turns off pointer authentication. Its keys are random, and signed addresses stay in memory.
func setupCalls() []Call {
	const allKeys = 0xf
	if features, _ := realFeatures(); features&pointerAuthentication == 0 { // checkMachine has read them
		return nil
	}
	return []Call{newCall(syscall.SYS_PRCTL, []uintptr{setKeys, allKeys})}
}

// canTrapCounter reports whether Linux has PR_SET_TSC, as it does from 6.12 on.
var canTrapCounter = sync.OnceValue(func() bool {
	mode := new(int32)
	_, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_GET_TSC, uintptr(unsafe.Pointer(mode)), 0)
	return errno == 0
})
