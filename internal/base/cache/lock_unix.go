//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package cache

import (
	"os"
	"syscall"
)

const canLock = true

// lock locks an open file or directory until it is closed.
func lock(f *os.File, mode lockMode) error {
	how := [...]int{shared: syscall.LOCK_SH, exclusive: syscall.LOCK_EX, exclusiveNow: syscall.LOCK_EX | syscall.LOCK_NB}[mode]
	for {
		switch err := syscall.Flock(int(f.Fd()), how); err {
		case syscall.EINTR:
		case syscall.EWOULDBLOCK:
			return errInUse
		default:
			return os.NewSyscallError("flock", err)
		}
	}
}
