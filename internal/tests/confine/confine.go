//go:build linux && (amd64 || arm64)

package confine

import (
	"fmt"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"unsafe"
)

// Container lists the calls that Docker's default seccomp profile refuses, at least for some
// arguments, and that a supervisor of processes might want. It adds ptrace, which older ones refuse.
var Container = []uint32{
	syscall.SYS_PERSONALITY, syscall.SYS_PTRACE, syscall.SYS_UNSHARE, syscall.SYS_MOUNT, syscall.SYS_PERF_EVENT_OPEN,
	setns, kcmp, bpf, userfaultfd,
	425, 438, 440, // io_uring_setup, pidfd_getfd, process_madvise
}

// Refuse makes system calls fail with EPERM in this process and its children.
func Refuse(calls ...uint32) error {
	const allow, fail, noNewPrivs, setFilter, allThreads = 0x7fff0000, 0x50000, 38, 1, 1
	filter := []syscall.SockFilter{{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS}}
	for _, nr := range calls {
		filter = append(filter, syscall.SockFilter{Code: syscall.BPF_JMP | syscall.BPF_JEQ, K: nr, Jf: 1}, syscall.SockFilter{Code: syscall.BPF_RET, K: fail | uint32(syscall.EPERM)})
	}
	filter = append(filter, syscall.SockFilter{Code: syscall.BPF_RET, K: allow})
	program := &syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, noNewPrivs, 1, 0, 0, 0, 0)
	if errno == 0 {
		_, _, errno = syscall.RawSyscall(Seccomp, setFilter, allThreads, uintptr(unsafe.Pointer(program)))
	}
	if errno != 0 {
		return fmt.Errorf("installing a seccomp filter: %w", errno)
	}
	return nil
}

// Storm sends this process's threads the signal by which Go preempts, thousands of times a second.
// It does not return.
func Storm() {
	for pid := os.Getpid(); ; {
		threads, _ := os.ReadDir("/proc/self/task")
		for range 100 {
			for _, t := range threads { // which may have ended
				id, _ := strconv.Atoi(t.Name())
				_ = syscall.Tgkill(pid, id, syscall.SIGURG)
			}
			_ = syscall.Nanosleep(&syscall.Timespec{Nsec: 500e3}, nil)
		}
	}
}
