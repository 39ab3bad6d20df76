// Package life decides what follows when a host's process ends. A [Supervisor] tracks what each
// process lives through, and the pure function [Judge] gives the verdict.
package life

import (
	"strconv"
	"syscall"

	"github.com/dstkit/dst/internal/event"
)

// A Cause is the reason why a process ended.
type Cause uint8

// The causes. The first three come from the process itself.
const (
	Returned  Cause = iota + 1 // from main
	Exited                     // by os.Exit, or by a signal from its own host
	Panicked                   // or had a fatal error
	Signaled                   // by a signal from outside the host
	Crashed                    // killed by the test or by Chaos
	PowerLost                  // with its machine
	Overdue                    // killed when it outlasted the grace period after SIGTERM
	Replaced                   // by another boot, before it ran
)

// An Ending says how a process ended.
type Ending struct {
	Cause  Cause
	Code   int            // the exit status, as a shell shows it
	Signal syscall.Signal // that ended the process, or 0
	Err    error          // that a function main returned
	Text   string         // a past-tense predicate, such as "exited with status 1"

	RuntimeError bool // the runtime raised the panic, so the program did not choose to stop

	Failure *event.Failure // that a panic, a returned error or a failed stop would be; or nil
}

// Status describes an exit status, or the signal that ended a process, as package os does.
func Status(code int, sig syscall.Signal) string {
	if sig != 0 {
		return "signal: " + sig.String()
	}
	return "exit status " + strconv.Itoa(code)
}

// Failed reports whether the process ended with an error or a nonzero status.
func (e Ending) Failed() bool { return e.Code != 0 || e.Err != nil }

// ByItself reports whether the process brought about its own end.
func (e Ending) ByItself() bool { return e.Cause <= Panicked }

// Abrupt reports whether a process that had received the request r ended without an orderly shutdown.
// A process that does not handle the request has passed up the chance of one.
func (e Ending) Abrupt(r Request) bool {
	switch e.Cause {
	case Panicked, Crashed, PowerLost, Overdue:
		return true
	default:
		return e.Signal == syscall.SIGKILL || e.Failed() && r == Nothing
	}
}

// Event returns the exit event of a process that had received the request r.
func (e Ending) Event(r Request) event.Event {
	exit := event.Event{Kind: event.Exit, Fate: event.Exited, Text: e.Text, Overdue: e.Cause == Overdue}
	switch {
	case e.Cause == Panicked:
		exit.Fate = event.Panicked
	case e.Cause == Crashed:
		exit.Fate = event.Crashed
	case e.Cause == PowerLost:
		exit.Fate = event.PowerLost
	case e.Cause == Signaled || e.Cause == Overdue:
		exit.Fate = event.Stopped
	case r == Stop:
		exit.Fate, exit.Text = event.Stopped, "was stopped"
	case e.Failed():
		exit.Fate = event.Aborted
	}
	return exit
}
