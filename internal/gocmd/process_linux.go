package gocmd

import (
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// The numbers of two system calls, which are the same on amd64 and arm64.
const (
	sysPidfdOpen  = 434
	sysPidfdGetfd = 438
)

// duplicate returns a descriptor of p as dup does. That needs the permission to trace p.
func (p Process) duplicate(fd uintptr) (*os.File, error) {
	pid, err := strconv.ParseUint(filepath.Base(string(p)), 10, 31)
	if err != nil {
		return nil, err
	}
	// An ID from the /proc of an outer PID namespace would mean another process here.
	if self, _ := os.Readlink(string(ownProcess)); self != strconv.Itoa(os.Getpid()) {
		return nil, syscall.ESRCH
	}
	pidfd, _, errno := syscall.Syscall(sysPidfdOpen, uintptr(pid), 0, 0)
	if errno != 0 {
		return nil, errno
	}
	defer os.NewFile(pidfd, "pidfd").Close() //nolint:errcheck // nothing was written
	own, _, errno := syscall.Syscall(sysPidfdGetfd, pidfd, fd, 0)
	if errno != 0 {
		return nil, errno
	}
	return os.NewFile(own, "stderr"), nil
}
