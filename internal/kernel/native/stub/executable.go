//go:build linux && (amd64 || arm64)

package stub

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/elf"
)

// functions points to the machine code of the functions in assembly. The arrays are upper bounds.
// Enter and suspend are nil unless [HasEntry].
type functions struct {
	enter                *[VDSO - Entry]byte
	handler              *[Entry - handlerAddr]byte
	start, tick, suspend *[128]byte
	vdso                 [len(vdsoFunctions)]*[128]byte
}

func machineCode(c *functions)

// An executable is the stub's ELF file, and its memory from codeAddr on.
type executable struct {
	header      elf.Header
	segments    [3]elf.Segment
	start, tick [128]byte
	_           [suspendAddr - codeAddr - 64 - 3*56 - 2*128]byte
	suspend     [handlerAddr - suspendAddr]byte
	handler     [Entry - handlerAddr]byte
	enter       [VDSO - Entry]byte
	vdso        vdso
	_           [pageSize - unsafe.Sizeof(vdso{})]byte
	data        startData
}

// startData is what the root needs to set itself up.
type startData struct {
	calls               [24]Call
	stack               Stack
	handle, tick, reset Action
	mask, rootMask      uint64
	interval            [2]syscall.Timeval
	name                [16]byte
	filter              [32]syscall.SockFilter
	program             struct{ length, filter uintptr }
	message             struct{ name, nameLen, iov, iovLen, control, controlLen, flags uintptr }
	iov                 struct{ base, length uintptr }
	rights              syscall.Cmsghdr
	rightsFD, _         int32
}

// processName is what ps(1) shows.
const processName = "dst-native"

// handled are the signals that a program's own instructions can raise.
var handled = [...]syscall.Signal{syscall.SIGSYS, syscall.SIGSEGV, syscall.SIGBUS, syscall.SIGILL, syscall.SIGFPE, syscall.SIGTRAP}

const (
	sysCloseRange = 436
	setMask       = 2 // for rt_sigprocmask
)

// addressOf returns where a field of x is in the stub's memory.
func addressOf[T any](x *executable, field *T) uintptr {
	return codeAddr + uintptr(unsafe.Pointer(field)) - uintptr(unsafe.Pointer(x))
}

func newExecutable() *executable {
	var code functions
	machineCode(&code)
	x := &executable{start: *code.start, tick: *code.tick, handler: *code.handler, vdso: newVDSO(&code)}
	if HasEntry {
		x.enter, x.suspend = *code.enter, *code.suspend
	}
	const textSize, dataSize = dataAddr - codeAddr, uint64(unsafe.Sizeof(x.data))
	x.header = elf.NewHeader(elf.Executable, uint64(addressOf(x, &x.start)), len(x.segments))
	x.segments = [...]elf.Segment{
		{Type: elf.Load, Flags: elf.Read | elf.Execute, Addr: codeAddr, FileSize: textSize, Size: textSize, Align: pageSize},
		{Type: elf.Load, Flags: elf.Read | elf.Write, Offset: textSize, Addr: dataAddr, FileSize: dataSize, Size: dataSize, Align: pageSize},
		{Type: elf.Stack, Flags: elf.Read | elf.Write},
	}

	const (
		siginfoOnStack, restorer = 0x08000004, 0x04000000
		restart, noDefer         = 0x10000000, 0x40000000
		noNewPrivs               = 38
		setFilter, newListener   = 1, 8
		allowSpeculation         = 4 // older kernels would slow the process down for having a filter
	)
	d := &x.data
	d.stack = Stack{Base: slotAddr + mailboxSize, Size: slotSize - mailboxSize}
	d.handle = Action{Handler: addressOf(x, &x.handler), Flags: siginfoOnStack | restorer | noDefer}
	d.tick = Action{Handler: addressOf(x, &x.tick), Flags: siginfoOnStack | restorer | restart}
	d.interval = [...]syscall.Timeval{syscall.NsecToTimeval(int64(checkInterval)), syscall.NsecToTimeval(int64(checkInterval))}
	d.mask = ^uint64(0)
	d.program.length, d.program.filter = uintptr(copy(d.filter[:], filter())), addressOf(x, &d.filter)
	d.iov.base, d.iov.length = addressOf(x, &d.rightsFD), 1
	d.rights, d.rightsFD = syscall.Cmsghdr{Len: uint64(syscall.CmsgLen(4)), Level: syscall.SOL_SOCKET, Type: syscall.SCM_RIGHTS}, listenerFD
	d.message.iov, d.message.iovLen = addressOf(x, &d.iov), 1
	d.message.control, d.message.controlLen = addressOf(x, &d.rights), uintptr(syscall.CmsgSpace(4))

	calls := d.calls[:0]
	add := func(nr uintptr, args ...uintptr) { calls = append(calls, newCall(nr, args)) }
	add(sysCloseRange, listenerFD, 1<<32-1)
	add(syscall.SYS_MMAP, slotAddr, slotSize, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED|syscall.MAP_FIXED, slotsFD)
	add(syscall.SYS_SIGALTSTACK, addressOf(x, &d.stack))
	for _, sig := range handled {
		add(syscall.SYS_RT_SIGACTION, uintptr(sig), addressOf(x, &d.handle), 0, 8)
		d.mask &^= 1 << (sig - 1)
	}
	add(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGCHLD), addressOf(x, &d.reset), 0, 8) // it may be ignored
	add(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGALRM), addressOf(x, &d.tick), 0, 8)
	d.rootMask = d.mask &^ (1 << (syscall.SIGALRM - 1))
	add(syscall.SYS_RT_SIGPROCMASK, setMask, addressOf(x, &d.mask), 0, 8)
	add(syscall.SYS_SETITIMER, 0, addressOf(x, &d.interval))
	copy(d.name[:], processName)
	add(syscall.SYS_PRCTL, syscall.PR_SET_NAME, addressOf(x, &d.name))
	calls = append(calls, setupCalls()...)
	add(syscall.SYS_PRCTL, noNewPrivs, 1)
	add(sysSeccomp, setFilter, newListener|allowSpeculation, addressOf(x, &d.program))
	add(syscall.SYS_SENDMSG, socketFD, addressOf(x, &d.message))
	add(syscall.SYS_CLOSE, listenerFD)
	add(syscall.SYS_CLOSE, socketFD)
	add(syscall.SYS_GETPID) // traps
	return x
}

func newCall(nr uintptr, args []uintptr) Call {
	c := Call{Number: nr}
	copy(c.Args[:], args)
	return c
}

// allowed are the system calls that reach the real kernel, and only from the stub's page.
var allowed = append(allowedHere[:],
	syscall.SYS_RT_SIGRETURN, syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MPROTECT,
	syscall.SYS_MREMAP, syscall.SYS_MADVISE, syscall.SYS_CLONE, syscall.SYS_PRCTL, syscall.SYS_WAIT4,
	syscall.SYS_SENDMSG, syscall.SYS_CLOSE, syscall.SYS_EXIT_GROUP, syscall.SYS_RT_SIGPROCMASK,
)

// filter returns the seccomp program.
func filter() []syscall.SockFilter {
	const (
		load, and    = syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS, syscall.BPF_ALU | syscall.BPF_AND
		equal, leave = syscall.BPF_JMP | syscall.BPF_JEQ, syscall.BPF_RET

		number, arch, ipLow, ipHigh = 0, 4, 8, 12 // in struct seccomp_data
		trap, notify, allow         = 0x00030000, 0x7fc00000, 0x7fff0000
	)
	f := []syscall.SockFilter{
		{Code: load, K: arch},
		{Code: equal, K: auditArch, Jf: 5},
		{Code: load, K: ipHigh},
		{Code: equal, K: codeAddr >> 32, Jf: 3},
		{Code: load, K: ipLow},
		{Code: and, K: 1<<32 - pageSize},
		{Code: equal, K: codeAddr % (1 << 32), Jt: 1},
		{Code: leave, K: trap},
		{Code: load, K: number},
		{Code: equal, K: waitCall, Jf: 1},
		{Code: leave, K: notify},
	}
	for i, nr := range allowed {
		f = append(f, syscall.SockFilter{Code: equal, K: nr, Jt: uint8(len(allowed) - i)})
	}
	return append(f, syscall.SockFilter{Code: leave, K: trap}, syscall.SockFilter{Code: leave, K: allow})
}
