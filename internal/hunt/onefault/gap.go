package onefault

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// A Gap is why a run without a finding does not show that the program handles its fault.
type Gap string

// The gaps.
const (
	Stopped  Gap = "the run was stopped"
	Spinning Gap = "non-test code never blocks after the test"

	Missed   Gap = "the fault did not happen"
	Exited   Gap = "the process exited"
	Panicked Gap = "a panic was deliberate, or the test may have caused it"
	Hung     Gap = "the test hung, and may have caused that itself"
	TimedOut Gap = "the test failed only after a wait, so its own timeout may have ended a hang"
	Resent   Gap = "the test failed after a request was sent again outside of its call, so it may be applied twice"
	Retrying Gap = "the test did not end, but kept sending datagrams, which counts as retrying"
	Busy     Gap = "a goroutine never blocks after the test, so leaks were not checked"
	Cut      Gap = "the process exits early without a fault, so leaks were not checked"
)

// Suspicious reports whether a correct program is unlikely to have the gap.
func (g Gap) Suspicious() bool { return g == Stopped || g == Spinning }

// stops holds the kinds of failures that leave a run without a verdict.
var stops = []event.FailureKind{event.Runaway, event.Escape, event.Race, event.Divergence, event.ToolError}

// Gap returns the gap of a run, or "" if every rule could be applied to it.
func (t Test) Gap(r Run) Gap {
	spins := func(g wire.Goroutine) bool { return isRunnable(g) && t.Code.isOwn(g.Frames) }
	switch {
	case r.Aftermath == nil || r.Ending == "" || slices.Contains(stops, r.Failure.Kind):
		return Stopped
	case r.Hit == nil:
		return Missed
	case r.Ending == wire.Exited:
		return Exited
	case r.Ending == wire.Panicked || r.Failure.Kind == event.Panic:
		return Panicked
	case r.Ending == wire.Hung && r.keepsSending():
		return Retrying
	case r.Ending == wire.Hung || r.Failure.Kind == event.Hang:
		return Hung
	case r.Busy && !t.Clean.Busy && slices.ContainsFunc(r.Goroutines, spins):
		return Spinning
	case r.Busy:
		return Busy
	case t.Clean.Ending != wire.Returned:
		return Cut
	case len(t.trial(r).newlyRecovered()) > 0:
		return Panicked
	case r.timedOut() && r.Hit.FailedAt > t.Clean.At+shortestTimeout: // a test may also just sleep
		return TimedOut
	}
	return ""
}

func isRunnable(g wire.Goroutine) bool { return g.State == "runnable" }

// Blocked returns the goroutines of a hung test that are in test code, or in what that has called.
func (t Test) Blocked(r Run) (list []Exhibit) {
	if r.Aftermath == nil || r.Ending != wire.Hung {
		return nil
	}
	for _, g := range r.Goroutines {
		if _, test := t.Code.split(g.Frames); len(test) > 0 {
			list = append(list, Exhibit{fmt.Sprintf("goroutine %d (%s)", g.Number, g.State), g.Frames})
		}
	}
	return list
}
