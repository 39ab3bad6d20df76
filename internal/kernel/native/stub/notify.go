//go:build linux && (amd64 || arm64)

package stub

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

// These are the structures and requests of seccomp_unotify(2).
type (
	request struct {
		id  uint64
		pid uint32
		_   [68]byte
	}
	response struct {
		id uint64
		_  [16]byte
	}
	lending struct {
		id                       uint64
		flags, from, to, toFlags uint32
	}
	pollFD struct {
		fd              int32
		events, revents int16
	}
)

const (
	receiveRequest = 0xc0502100
	sendResponse   = 0xc0182101
	addDescriptor  = 0x40182103
)

// SpinLimit is the CPU time after which a program that makes no system call is interrupted.
const SpinLimit = 10 * time.Second

// checkInterval is how often a wait checks that the process is alive and not spinning.
const checkInterval = 250 * time.Millisecond

func (r *Root) ioctl(request uintptr, arg unsafe.Pointer) syscall.Errno {
	for {
		if _, _, errno := syscall.RawSyscall(syscall.SYS_IOCTL, uintptr(r.listener), request, uintptr(arg)); errno != syscall.EINTR {
			return errno
		}
	}
}

// exchange lets the stub make the calls in its mailbox, and waits until it stops again.
//
// Stopping or freezing a process cancels its notification, and it then sends another. So only the
// mailbox shows whether the stub has run.
func (r *Root) exchange(s *Space) {
	for s.box().running = 1; s.box().running != 0 && r.err == nil; {
		r.response.id = s.notification
		if errno := r.ioctl(sendResponse, unsafe.Pointer(&r.response)); errno != 0 && errno != syscall.ENOENT {
			r.fail(realError("a seccomp response", errno))
		}
		r.await(s)
	}
}

// await waits for a notification from s. The root repeats its own at each checkInterval, so the
// wait needs no timer.
func (r *Root) await(s *Space) {
	var began time.Duration // the CPU time at the first check
	for r.err == nil {
		if (!r.polls || r.pending()) && r.receive() == s {
			return
		}
		if s.move(sysProcessVMRead, make([]byte, 1), codeAddr) == syscall.ESRCH {
			r.fail(errKilled)
		} else if now := s.cpuTime(); began == 0 {
			began = now
		} else if now-began > SpinLimit && !s.spinning {
			s.spinning = true
			kill(s.pid, syscall.SIGTRAP)
		}
	}
}

// receiveEnds reports whether a wait for a notification ends when all processes have been killed,
// as it does from Linux 6.11 on.
func receiveEnds() bool {
	var major, minor int
	_, _ = fmt.Sscanf(kernelRelease(), "%d.%d", &major, &minor) // if it fails, the version is 0
	return major > 6 || major == 6 && minor >= 11
}

// kernelRelease returns the result of uname -r, or "".
func kernelRelease() string {
	var name syscall.Utsname
	_ = syscall.Uname(&name)
	return strings.TrimRight(string(bytesOf(&name.Release)), "\x00")
}

// pending waits up to checkInterval for a notification, and reports whether there is one.
func (r *Root) pending() bool {
	const in = 1
	r.poll, r.timeout = pollFD{fd: int32(r.listener), events: in}, syscall.NsecToTimespec(int64(checkInterval))
	for {
		_, _, errno := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&r.poll)), 1, uintptr(unsafe.Pointer(&r.timeout)), 0, 0, 0)
		if errno == syscall.EINTR {
			continue
		} else if errno != 0 {
			r.fail(realError("ppoll", errno))
		}
		return r.poll.revents&in != 0
	}
}

var errKilled = errors.New("a native process was killed on the real machine, which may be out of memory; use fewer workers (-dst.workers)")

// receive returns the space whose notification was pending, or nil.
func (r *Root) receive() *Space {
	r.request = request{}
	if errno := r.ioctl(receiveRequest, unsafe.Pointer(&r.request)); errno != 0 {
		if errno != syscall.ENOENT {
			r.fail(realError("a seccomp request", errno))
		}
		return nil
	}
	s := r.spaces[int(r.request.pid)]
	if s == nil {
		// A new process may stop before its parent has reported its ID.
		r.early = r.request
		return nil
	}
	s.notification = r.request.id
	return s
}

// lend makes the simulator's descriptor from the descriptor to of all stubs.
func (r *Root) lend(s *Space, from, to int) {
	const setFD = 1
	for r.err == nil {
		r.lending = lending{id: s.notification, flags: setFD, from: uint32(from), to: uint32(to)}
		switch errno := r.ioctl(addDescriptor, unsafe.Pointer(&r.lending)); errno {
		case 0:
			return
		case syscall.ENOENT, syscall.ESRCH:
			r.await(s)
		default:
			r.fail(realError("passing a descriptor", errno))
		}
	}
}

func (s *Space) cpuTime() time.Duration {
	const schedClock = 2
	ts := &s.root.timeout
	_, _, _ = syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, uintptr(^s.pid<<3|schedClock), uintptr(unsafe.Pointer(ts)), 0) // the process exists
	return time.Duration(ts.Nano())
}
