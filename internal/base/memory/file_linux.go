package memory

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

// sysMemfdCreate is missing from package syscall on amd64.
var sysMemfdCreate = map[string]uintptr{"amd64": 319, "arm64": 279}

// NewFile returns an empty file that needs no disk, and ends with its last descriptor. It is open for reading
// and appending. Until it is closed, its name is a path by which other processes can open it.
func NewFile() (*os.File, error) {
	const closeOnExec = 1
	call, ok := sysMemfdCreate[runtime.GOARCH]
	if !ok {
		return nil, syscall.ENOSYS
	}
	pid, err := os.Readlink("/proc/self") // /proc may belong to an outer PID namespace
	if err != nil {
		return nil, err
	}
	label := []byte("dst\x00")
	fd, _, errno := syscall.Syscall(call, uintptr(unsafe.Pointer(&label[0])), closeOnExec, 0) //nolint:gosec // a system call
	if errno != 0 {
		return nil, os.NewSyscallError("memfd_create", errno)
	}
	_, _, _ = syscall.Syscall(syscall.SYS_FCNTL, fd, syscall.F_SETFL, syscall.O_APPEND) // fails only for a bad descriptor
	return os.NewFile(fd, fmt.Sprintf("/proc/%s/fd/%d", pid, fd)), nil
}
