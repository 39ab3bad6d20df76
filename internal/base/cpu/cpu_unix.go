//go:build unix

package cpu

import (
	"syscall"
	"time"
)

// Own returns the CPU time that the process has used.
func Own() time.Duration { return used(syscall.RUSAGE_SELF) }

// Total is like Own, but includes the child processes that have been waited for.
func Total() time.Duration { return Own() + used(syscall.RUSAGE_CHILDREN) }

func used(who int) time.Duration {
	var ru syscall.Rusage
	if err := syscall.Getrusage(who, &ru); err != nil {
		return 0
	}
	return time.Duration(ru.Utime.Nano() + ru.Stime.Nano())
}
