package image

import (
	"os"
	"syscall"
)

// lock waits for exclusive use of a file, until it is closed. Where that is not possible, processes
// may write it at once, which at worst damages it.
func lock(f *os.File) {
	for {
		if syscall.Flock(int(f.Fd()), syscall.LOCK_EX) != syscall.EINTR {
			return
		}
	}
}
