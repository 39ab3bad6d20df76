package life

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
)

// SignalName returns the name of a signal that asks a process to terminate.
func SignalName(sig syscall.Signal) string {
	return map[syscall.Signal]string{syscall.SIGTERM: "SIGTERM", syscall.SIGINT: "SIGINT", syscall.SIGQUIT: "SIGQUIT"}[sig]
}

// FailedStop reports whether a process that was stopped with sig has said that its shutdown failed.
// The ending by the signal itself is no failure, and neither is the status that a shell shows for it.
func (e Ending) FailedStop(sig syscall.Signal) bool {
	switch e.Cause {
	case Returned:
		return e.Err != nil && !acknowledges(e.Err.Error())
	case Exited:
		return e.Code != 0 && e.Code != 128+int(sig)
	}
	return false
}

// acknowledgment matches an error that only says that the process was asked to stop, as that of
// ListenAndServe does. Processes have their own error values, so only the texts can be compared.
var acknowledgment = regexp.MustCompile(`(?i)(context canceled|server closed|(accept|read|close) .*use of closed network connection|` +
	`signal.* terminated|terminated signal received|^terminated)$`)

// acknowledges reports whether each of the joined errors in a message is an acknowledgment.
func acknowledges(message string) bool {
	return !slices.ContainsFunc(strings.Split(message, "\n"), func(line string) bool { return !acknowledgment.MatchString(line) })
}
