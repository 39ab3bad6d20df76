//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"unsafe"
)

// A Root is the parent of a group of address spaces. At most one of them runs at a time, and only
// during a call of a method. Methods must not be called concurrently.
//
// If the real machine fails an operation, later ones do nothing, and [Root.Err] returns the reason.
type Root struct {
	self     *Space
	listener int
	slotsFD  int
	slots    []byte
	used     int   // slots that the file has room for
	free     []int // slots
	spaces   map[int]*Space
	killed   []int       // processes that have not been reaped
	kept     map[int]int // the stubs' numbers for descriptors of the simulator
	err      error
	polls    bool // a wait for a notification needs a timeout: see receiveEnds

	// The arguments of system calls are here, where they do not move and need no allocation.
	request  request
	early    request // the last one from an unknown process
	response response
	lending  lending
	poll     pollFD
	timeout  syscall.Timespec
	local    syscall.Iovec
	remote   struct{ base, length uintptr }
}

// Start starts a root. Its error says what the environment lacks.
func Start() (*Root, error) {
	r := &Root{listener: -1, slotsFD: -1, spaces: map[int]*Space{}, kept: map[int]int{}}
	if err := r.start(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Check returns what this machine lacks for native programs, or nil.
func Check() error {
	r, err := Start()
	if err != nil {
		return err
	}
	defer r.Close()
	r.NewSpace().Map(Floor, pageSize, syscall.PROT_READ|syscall.PROT_EXEC, false, Source{IsFile: true, FD: r.slotsFD})
	return r.err
}

func (r *Root) start() (err error) {
	if err := checkMachine(); err != nil {
		return err
	}
	if r.slotsFD, err = MemoryFile(nil); err != nil {
		return err
	}
	if r.slots, err = syscall.Mmap(r.slotsFD, 0, int(maxSlots*slotSize), syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED); err != nil {
		return realError("mmap", err)
	}
	program, err := MemoryFile(bytesOf(newExecutable()))
	if err != nil {
		return err
	}
	defer closeFD(program)
	sockets, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return realError("socketpair", err)
	}
	defer closeFD(sockets[0])
	self := r.newSpace()
	if r.err != nil {
		closeFD(sockets[1])
		return r.err
	}
	// Its own process group keeps the terminal's signals away. A session would also put it into another
	// scheduling group, which makes each switch slower.
	self.pid, err = syscall.ForkExec(fmt.Sprint("/proc/self/fd/", scratchFD), []string{processName}, &syscall.ProcAttr{ //dst:ignore escape it is the real side of dst.Command
		Dir:   "/",
		Files: []uintptr{socketFD: uintptr(sockets[1]), slotsFD: uintptr(r.slotsFD), scratchFD: uintptr(program)},
		Sys:   &syscall.SysProcAttr{Setpgid: true},
	})
	closeFD(sockets[1])
	if err != nil {
		return fmt.Errorf("cannot execute a memory file: %w; mount /proc, set the sysctl vm.memfd_noexec to 0, and check ulimit -u", err)
	}
	r.self, r.spaces[self.pid] = self, self
	if r.listener, err = receiveListener(sockets[0]); err != nil {
		return err
	}
	r.polls = !receiveEnds()
	// Before Linux 6.6 this fails, and switches are slower.
	const setFlags, syncWakeUp = 0x40082104, 1
	_, _, _ = syscall.RawSyscall(syscall.SYS_IOCTL, uintptr(r.listener), setFlags, syncWakeUp)
	if r.await(self); r.err == nil && !self.Read(make([]byte, 1), codeAddr) {
		return errors.New("cannot read the memory of a child process with process_vm_readv; set the sysctl kernel.yama.ptrace_scope to 1 or less, or give the container CAP_SYS_PTRACE")
	}
	// Only now is the root in its handler, whose frame a tick cannot overwrite.
	self.queue(syscall.SYS_RT_SIGPROCMASK, setMask, dataAddr+unsafe.Offsetof(startData{}.rootMask), 0, 8)
	return r.err
}

// receiveListener returns the descriptor for notifications, or why the root could not create it.
func receiveListener(socket int) (int, error) {
	var failed Call
	control := make([]byte, syscall.CmsgSpace(4))
	n, controlLen, _, _, err := syscall.Recvmsg(socket, bytesOf(&failed), control, syscall.MSG_CMSG_CLOEXEC)
	switch errno := syscall.Errno(-failed.Result); {
	case err == syscall.EINTR:
		return receiveListener(socket)
	case err != nil:
		return -1, realError("recvmsg", err)
	case controlLen == len(control):
		return int(*(*int32)(unsafe.Pointer(&control[syscall.CmsgLen(0)]))), nil
	case n != len(bytesOf(&failed)):
		return -1, errors.New("the helper process ended at its start; check ulimit -n and -v, and the machine's security policy")
	case failed.Number == sysSeccomp && errno == syscall.EBUSY:
		return -1, supervisorError(kernelRelease())
	case failed.Number == sysSeccomp || failed.Number == sysCloseRange:
		return -1, fmt.Errorf("seccomp notifications are not available: %w; use Linux 5.9 or later without emulation, and a container profile that allows seccomp and close_range", errno)
	default:
		return -1, realError(fmt.Sprint("system call ", failed.Number), errno)
	}
}

// supervisorError explains why Linux has refused a second seccomp listener. WSL installs one for every
// process when it mirrors the network of Windows, and names itself in the kernel's release.
func supervisorError(release string) error {
	const problem = "another supervisor already receives this process's seccomp notifications (EBUSY)"
	if strings.Contains(strings.ToLower(release), "microsoft") {
		return errors.New(problem + `, as with WSL's mirrored networking; set networkingMode=nat under [wsl2] in %UserProfile%\.wslconfig, and run wsl --shutdown`)
	}
	return errors.New(problem + "; run the test in a virtual machine, or in a container without system call interception")
}

// Err returns the first failure of the real machine, or nil.
func (r *Root) Err() error { return r.err }

func (r *Root) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

func realError(call string, err error) error {
	return fmt.Errorf("%s failed on the real machine: %w; check its free memory and ulimit -a", call, err)
}

// NewSpace returns an empty address space.
func (r *Root) NewSpace() *Space {
	s := r.self.clone(0)
	s.queue(syscall.SYS_RT_SIGPROCMASK, setMask, dataAddr+unsafe.Offsetof(startData{}.mask), 0, 8)
	return s
}

// newSpace returns a space with a slot and no process.
func (r *Root) newSpace() *Space {
	if len(r.free) == 0 {
		if r.used == maxSlots {
			r.fail(fmt.Errorf("more than %d native processes are running", maxSlots))
		} else if err := syscall.Ftruncate(r.slotsFD, int64(r.used+1)*int64(slotSize)); err != nil {
			r.fail(realError("ftruncate", err))
		}
		if r.err != nil {
			return &Space{root: r, slot: make([]byte, slotSize)}
		}
		r.free = append(r.free, r.used)
		r.used++
	}
	i := r.free[len(r.free)-1]
	r.free = r.free[:len(r.free)-1]
	return &Space{root: r, index: i, slot: r.slots[uintptr(i)*slotSize:][:slotSize]}
}

// reap waits for the killed processes. Until then their IDs cannot be reused, so a signal never
// reaches a stranger.
func (r *Root) reap() {
	for _, pid := range r.killed {
		r.self.queue(syscall.SYS_WAIT4, uintptr(pid))
	}
	r.killed = r.killed[:0]
	r.self.flush()
}

// Close ends all processes.
func (r *Root) Close() {
	if r.self != nil {
		for _, s := range r.spaces {
			if s != r.self {
				s.Kill()
			}
		}
		r.reap()
		kill(r.self.pid, syscall.SIGKILL)
		for {
			if _, err := syscall.Wait4(r.self.pid, nil, 0, nil); err != syscall.EINTR {
				break
			}
		}
	}
	if r.slots != nil {
		_ = syscall.Munmap(r.slots) // the range is valid
	}
	closeFD(r.listener)
	closeFD(r.slotsFD)
	*r = Root{err: errors.New("the native processes have ended"), listener: -1, slotsFD: -1}
}

// closeFD closes a descriptor that has no unwritten data.
func closeFD(fd int) { _ = syscall.Close(fd) }

// kill signals a child that has not been reaped, which cannot fail.
func kill(pid int, sig syscall.Signal) { _ = syscall.Kill(pid, sig) }

func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }
