//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"syscall"
	"unsafe"
)

// A Space is an address space, with the CPU state of one thread.
//
// Changes of its mappings must be valid. They are queued, so that most of them cost no switch to
// the process.
type Space struct {
	root         *Root
	pid          int
	index        int
	slot         []byte
	notification uint64
	queued       int
	spinning     bool
	trapsTSC     bool
}

func (s *Space) box() *mailbox { return (*mailbox)(unsafe.Pointer(&s.slot[0])) }

// shared returns the simulator's address for an object on the signal stack.
func (s *Space) shared(addr, size uintptr) unsafe.Pointer {
	if addr < slotAddr+mailboxSize || addr > slotAddr+slotSize-size {
		s.root.fail(errors.New("a native program has overwritten the simulator's memory"))
		addr = slotAddr + mailboxSize
	}
	return unsafe.Pointer(&s.slot[addr-slotAddr])
}

// Context returns the state in which the program has stopped. Changes of its Regs apply to the
// next Run.
func (s *Space) Context() *Context {
	return (*Context)(s.shared(s.box().context, unsafe.Sizeof(Context{})))
}

// InitialFP returns the FP of a new program. The caller must not change it.
func (r *Root) InitialFP() []byte { return r.self.FP() }

// SetClock sets what the vDSO returns, in nanoseconds. Time does not pass while a program computes,
// so after a number of reads the vDSO makes system calls, which let a loop on the clock end.
func (s *Space) SetClock(wall, monotonic, reads int64) {
	c := &s.box().clock
	c.times = [...]syscall.Timespec{syscall.NsecToTimespec(wall), syscall.NsecToTimespec(monotonic)}
	c.micros, c.reads = c.times[0].Nsec/1000, reads
}

// A Stop is the reason why a program has stopped.
type Stop struct {
	Kind    StopKind
	Signal  syscall.Signal // of a Fault
	Code    int32          // its si_code
	Address uintptr        // its si_addr
}

// A StopKind classifies stops.
type StopKind uint8

// The kinds of stops.
const (
	SystemCall  StopKind = iota
	ForeignCall          // a system call of another architecture
	Fault
	Spinning // see SpinLimit
	Broken   // see Root.Err
)

// Run runs the program until it stops.
func (s *Space) Run() Stop {
	s.box().answered = 0
	s.submit(resumeCall)
	info := &siginfo{signal: int32(syscall.SIGSYS), code: 1, arch: auditArch}
	if at := s.box().info; at != 0 {
		info = (*siginfo)(s.shared(at, unsafe.Sizeof(siginfo{})))
	}
	switch sig := syscall.Signal(info.signal); {
	case s.root.err != nil:
	case s.spinning:
		return Stop{Kind: Spinning}
	case info.code <= 0:
		s.root.fail(fmt.Errorf("a native process received the signal %q from the real machine", sig))
	case sig != syscall.SIGSYS:
		return Stop{Fault, sig, info.code, info.address}
	case info.arch != auditArch:
		return Stop{Kind: ForeignCall}
	default:
		return Stop{Kind: SystemCall}
	}
	return Stop{Kind: Broken}
}

func (s *Space) queue(nr uintptr, args ...uintptr) {
	if s.queued == len(s.box().calls)-1 {
		s.flush()
	}
	s.box().calls[s.queued] = newCall(nr, args)
	s.queued++
}

func (s *Space) flush() {
	if s.queued > 0 {
		s.submit(waitCall)
	}
}

// submit runs the queued calls, followed by last.
func (s *Space) submit(last uintptr) {
	calls := s.box().calls[:s.queued+1]
	calls[s.queued].Number, s.queued = last, 0
	s.root.exchange(s)
	for _, c := range calls[:len(calls)-1] {
		if errno := syscall.Errno(-c.Result); errno > 0 && errno < 4096 {
			s.root.fail(realError(callName(c.Number), errno))
		}
	}
}

func callName(nr uintptr) string {
	switch nr {
	case syscall.SYS_CLONE:
		return "fork"
	case syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MPROTECT, syscall.SYS_MADVISE:
		return "mapping memory"
	}
	return fmt.Sprint("system call ", nr)
}

// Fork returns a copy of the space.
func (s *Space) Fork() *Space { return s.clone(syscall.CLONE_PARENT) }

func (s *Space) clone(flags uintptr) *Space {
	r := s.root
	s.flush()
	child := r.newSpace()
	child.trapsTSC = s.trapsTSC
	copy(child.slot, s.slot[:unsafe.Offsetof(mailbox{}.calls)])
	frame := min(s.box().context-slotAddr, slotSize)
	copy(child.slot[frame:], s.slot[frame:])
	s.box().childSlot = uintptr(child.index) * slotSize
	s.queue(syscall.SYS_CLONE, flags|syscall.CLONE_FILES|uintptr(syscall.SIGCHLD))
	r.early = request{}
	if s.flush(); r.err != nil {
		return child
	}
	child.pid, child.notification = int(s.box().calls[0].Result), r.early.id
	if r.spaces[child.pid] = child; int(r.early.pid) != child.pid {
		r.await(child)
	}
	return child
}

// Kill ends the process. The space must not be used afterwards.
func (s *Space) Kill() {
	const batch = 16
	r := s.root
	if r.spaces[s.pid] != s {
		return
	}
	kill(s.pid, syscall.SIGKILL)
	delete(r.spaces, s.pid)
	r.free, r.killed = append(r.free, s.index), append(r.killed, s.pid)
	if len(r.killed) == batch {
		r.reap()
	}
}

// A Source is what a mapping shows. The zero Source is anonymous memory.
type Source struct {
	IsFile bool
	FD     int // in the simulator
	Offset uintptr
	Kept   bool // the descriptor stays open as long as the root, so it need not be passed again
}

// Map maps memory at addr, in place of what is there.
func (s *Space) Map(addr, size, prot uintptr, shared bool, from Source) {
	flags, fd := uintptr(syscall.MAP_FIXED|syscall.MAP_NORESERVE|syscall.MAP_PRIVATE), -1
	if shared {
		flags ^= syscall.MAP_PRIVATE | syscall.MAP_SHARED
	}
	switch r := s.root; {
	case !from.IsFile:
		flags |= syscall.MAP_ANON
	case !from.Kept:
		fd = scratchFD
		r.lend(s, from.FD, fd)
		defer s.flush() // before another space replaces the descriptor
	default:
		if fd = r.kept[from.FD]; fd == 0 {
			fd = scratchFD + 1 + len(r.kept)
			r.kept[from.FD] = fd
			r.lend(s, from.FD, fd)
		}
	}
	s.queue(syscall.SYS_MMAP, addr, size, prot, flags, uintptr(fd), from.Offset)
}

// Unmap is munmap(2).
func (s *Space) Unmap(addr, size uintptr) { s.queue(syscall.SYS_MUNMAP, addr, size) }

// Protect is mprotect(2).
func (s *Space) Protect(addr, size, prot uintptr) { s.queue(syscall.SYS_MPROTECT, addr, size, prot) }

// Advise is madvise(2).
func (s *Space) Advise(addr, size, advice uintptr) { s.queue(syscall.SYS_MADVISE, addr, size, advice) }

// Remap is mremap(2) to the address to, which is addr or the start of a free range.
func (s *Space) Remap(addr, size, to, newSize uintptr) {
	const moveToFixed = 3
	if to == addr {
		s.queue(syscall.SYS_MREMAP, addr, size, newSize)
	} else {
		s.queue(syscall.SYS_MREMAP, addr, size, newSize, moveToFixed, to)
	}
}

// TrapTSC makes reads of the CPU's counter fault from now on, if Linux can. In a virtual machine, that
// can double the cost of each stop.
func (s *Space) TrapTSC() {
	if !s.trapsTSC && canTrapCounter() {
		s.trapsTSC = true
		s.queue(syscall.SYS_PRCTL, syscall.PR_SET_TSC, syscall.PR_TSC_SIGSEGV)
	}
}

// Read copies from the space, and reports whether all of the range is readable.
func (s *Space) Read(b []byte, addr uintptr) bool {
	s.flush()
	return s.move(sysProcessVMRead, b, addr) == 0
}

// Write copies to the space, and reports whether all of the range is writable.
func (s *Space) Write(addr uintptr, b []byte) bool {
	s.flush()
	return len(b) == 0 || addr < Limit && s.move(sysProcessVMWrite, b, addr) == 0
}

func (s *Space) move(trap uintptr, b []byte, addr uintptr) syscall.Errno {
	r := s.root
	if len(b) == 0 || r.err != nil {
		return 0
	}
	r.local = syscall.Iovec{Base: &b[0], Len: uint64(len(b))}
	r.remote.base, r.remote.length = addr, uintptr(len(b))
	n, _, errno := syscall.RawSyscall6(trap, uintptr(s.pid), uintptr(unsafe.Pointer(&r.local)), 1, uintptr(unsafe.Pointer(&r.remote)), 1, 0)
	if errno == 0 && int(n) < len(b) {
		return syscall.EFAULT
	}
	return errno
}
