package testbin

import (
	"io"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// Start starts a process of a test binary, such as [Self], which is killed when this one ends. It
// starts in the same directory as this one did.
func Start(binary string, args, env []string, files ...*os.File) (*os.Process, error) {
	attr := &os.ProcAttr{Env: env, Files: files, Sys: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}}
	if moved() {
		attr.Dir = Dir
	}
	return os.StartProcess(binary, args, attr) //dst:ignore escape outside of worlds
}

// IsTerminal reports whether f is a terminal.
func IsTerminal(f *os.File) bool {
	var settings syscall.Termios
	_, _, err := syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), syscall.TCGETS, uintptr(unsafe.Pointer(&settings)))
	return err == 0
}

// changeTime returns when a file last changed. Unlike its modification time, programs cannot set it.
func changeTime(info os.FileInfo) time.Time {
	return time.Unix(info.Sys().(*syscall.Stat_t).Ctim.Unix())
}

// Duplicate returns another descriptor for f. Unlike with the standard output, a broken pipe is then an
// error, and does not end the process.
func Duplicate(f *os.File) *os.File {
	fd, _, errno := syscall.Syscall(syscall.SYS_FCNTL, f.Fd(), syscall.F_DUPFD_CLOEXEC, 3)
	if errno != 0 {
		return nil // its methods fail
	}
	return os.NewFile(fd, f.Name())
}

// CopyBuffered copies what a pipe holds, and does not wait for more.
func CopyBuffered(w io.Writer, pipe *os.File) {
	const maxPipe = 1 << 20
	data := make([]byte, maxPipe)
	if conn, err := pipe.SyscallConn(); err == nil {
		_ = conn.Control(func(fd uintptr) {
			n, _ := syscall.Read(int(fd), data) //nolint:gosec // a descriptor
			_, _ = w.Write(data[:max(n, 0)])
		})
	}
}
