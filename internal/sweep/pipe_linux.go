package sweep

import (
	"os"
	"syscall"
)

// blockingPipe is like [os.Pipe], but the runtime's poller does not watch the pipe, so a write wakes
// no thread unless one is reading. Closing an end does not interrupt a call on that end.
func blockingPipe() (r, w *os.File, err error) {
	var fd [2]int
	if err := syscall.Pipe2(fd[:], syscall.O_CLOEXEC); err != nil {
		return nil, nil, os.NewSyscallError("pipe2", err)
	}
	return os.NewFile(uintptr(fd[0]), "pipe"), os.NewFile(uintptr(fd[1]), "pipe"), nil
}
