package life

import (
	"slices"
	"strings"
	"syscall"
)

// FailedStop reports whether a process that was stopped with sig has said that its shutdown failed.
// The ending by the signal itself is no failure, and neither is the status that a shell shows for it.
func (e Ending) FailedStop(sig syscall.Signal) bool {
	switch e.Cause {
	case Returned:
		return e.Err != nil && !acknowledges(e.Err.Error(), sig)
	case Exited:
		return e.Code != 0 && e.Code != 128+int(sig)
	}
	return false
}

// acknowledges reports whether each of the joined errors in a message only says that the process was
// asked to stop, as that of ListenAndServe does. Processes have their own error values, so only the
// texts can be compared.
func acknowledges(message string, sig syscall.Signal) bool {
	endings := []string{
		"context canceled", "server closed", "use of closed network connection",
		sig.String(), sig.String() + " signal received",
	}
	for line := range strings.SplitSeq(strings.ToLower(message), "\n") {
		if !slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(line, ending) }) {
			return false
		}
	}
	return true
}

// HadBadDisk reports whether the process's disk has ever been faulty.
func (p *Process) HadBadDisk() bool { return p.diskFailed != nil }
