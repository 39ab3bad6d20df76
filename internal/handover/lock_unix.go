//go:build linux || darwin

package handover

import (
	"os"
	"syscall"
)

// lock waits for an exclusive lock, which ends when the file is closed. Some file systems have none.
func lock(f *os.File) {
	_ = syscall.Flock(int(f.Fd()), syscall.LOCK_EX) //nolint:gosec // a descriptor fits
}
