package testbin

import (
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
