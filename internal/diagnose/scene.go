package diagnose

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
)

// longWait separates a wait that has come to nothing from an ordinary one.
const longWait = 900 * time.Millisecond

// A scene is a recorded run with its failure. Its methods need no rerun.
type scene struct {
	failure   event.Failure
	run       *event.Run
	past      []*event.Event  // the events up to the failure
	recovered map[string]bool // see findRecovered
	trails    []*trail        // of the values that the failure names
}

func newScene(run *event.Run, failure event.Failure) scene {
	s := scene{run: run, failure: failure}
	for i, e := range run.Events {
		if e.Kind == event.Check && e.At >= failure.At {
			s.past = run.Events[:i+1]
			break
		}
	}
	s.recovered = s.findRecovered()
	s.trails = s.findTrails()
	return s
}

// Observe returns what a recorded run shows of its failure. The run should have been recorded with the
// failure's [event.Failure.LastAttempt].
func Observe(run *event.Run, failure event.Failure) *report.Account {
	s := newScene(run, failure)
	a := s.account(s.facts())
	return &a
}

// facts returns the state at the failure, and the way of its values. Those that are linked to it come first.
func (s *scene) facts() []report.Fact {
	if s.failure.Kind == event.WrongAnswer { // its own detail says more
		return nil
	}
	hosts, exits := s.hostFacts()
	list := slices.Concat(s.fileFacts(exits), hosts, s.stuckFacts(), s.valueFacts())
	rank := func(f report.Fact) int {
		leadsNowhere := f.Subject == report.StuckGoroutines && len(f.Events) == 1
		return 2*unless(f.Linked) + unless(!leadsNowhere)
	}
	slices.SortStableFunc(list, func(a, b report.Fact) int { return rank(a) - rank(b) })
	return list
}

func (s *scene) account(facts []report.Fact) report.Account {
	a := report.Account{Facts: facts, Run: s.run, Timeline: slices.Clone(last(s.past, 1))}
	for _, f := range facts {
		if !f.IsAside() {
			a.Show(f.Events...)
		}
	}
	for _, t := range s.trails {
		a.Values = append(a.Values, t.text)
	}
	return a
}

// waitedInVain reports whether the failure is that something did not happen, or did not respond.
func (s *scene) waitedInVain() bool { return s.waiting() || cause.ShowsOutage(&s.failure) }

// waiting reports whether the failure is that something did not happen in time.
func (s *scene) waiting() bool {
	return s.failure.Kind == event.TimedOut || s.failure.Kind == event.Hang
}

// hasArrived reports whether a message was delivered by the time of the failure.
func (s *scene) hasArrived(e *event.Event) bool {
	return e.Fate == event.Delivered && e.End <= s.failure.At
}

// hasValue reports whether an event has carried a value that the failure names.
func (s *scene) hasValue(e *event.Event) bool {
	return slices.ContainsFunc(s.trails, func(t *trail) bool { return slices.Contains(t.carriers, e) })
}

// frames is how many of a stack a fact shows.
const frames = 5

// callers formats a stack as a line of details.
func callers(stack []event.Frame) string { return "    " + report.CallChain(stack, frames) }

// in names the innermost function of a stack with its line, or is "".
func in(stack []event.Frame) string {
	if len(stack) == 0 {
		return ""
	}
	return " in " + report.CallChain(stack, 1)
}
