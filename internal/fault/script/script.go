// Package script runs the scenarios of dst.World.At, each of which injects one fault at a point.
package script

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A World is the world of some [Scenarios]. Its methods are called in kernel context, unless they block.
type World interface {
	chaos.World

	Go(func()) // starts a goroutine of the test's body

	// Interrupt crashes, stops or pauses a host, or cuts its power, as the test's own call would. The
	// result blocks until a stop has ended, or is nil.
	Interrupt(chaos.Host, point.Kind) (await func())
	Restore(chaos.Host, point.Kind) // ends such a fault
	AwaitRecovery()                 // blocks until all hosts have come back

}

// Scenarios are those of one world. Their methods are called in kernel context, except for Missed.
type Scenarios struct {
	World
	sw      *sched.World
	net     *simnet.Network
	out     *trial.Outcome
	request *trial.Request
	points  *track.Tracker // nil before the first scenario
	list    []*Scenario
}

// New returns an empty list, for a world that has yet to run.
func New(w World, net *simnet.Network, request *trial.Request, out *trial.Outcome) *Scenarios {
	return &Scenarios{World: w, sw: out.World, net: net, out: out, request: request}
}

// Add adds a scenario that the test has started at a place. It waits for the point of step, from the
// moment that the fault of previous begins if that is not nil.
func (w *Scenarios) Add(points *track.Tracker, step point.Step, place event.Frame, previous *Scenario) *Scenario {
	s := &Scenario{w: w, place: place, previous: previous, trigger: point.Trigger{Step: step}, over: make(chan struct{})}
	w.points, w.list = points, append(w.list, s)
	points.Identify = true // for pointsOf
	return s
}

// Visit starts the faults of the scenarios that wait for v.
func (w *Scenarios) Visit(v *track.Visit, verdict *point.Verdict) {
	for _, s := range w.list {
		s.visited(v, verdict)
	}
}

// NeedLines reports whether a scenario has its point at a line.
func (w *Scenarios) NeedLines() bool {
	return slices.ContainsFunc(w.list, func(s *Scenario) bool { return s.trigger.Op == point.Run })
}

// Missed returns the failure of the first scenario whose fault has not happened, or nil.
func (w *Scenarios) Missed() *event.Failure {
	sched.Enter()
	list := w.list
	sched.Leave()
	for _, s := range list {
		if f, _ := s.verdict(); f != nil {
			return f
		}
	}
	return nil
}

// Repeatable returns the scenarios whose faults have happened and need no help to end, and the number
// of the others.
func (w *Scenarios) Repeatable() (list []*Scenario, others int) {
	for _, s := range w.list {
		if a := s.trigger.Action; s.phase == begun && (a.Kind.OnCall() || a.Kind.OnConnection() || a.For > 0) {
			list = append(list, s)
		}
	}
	return list, len(w.list) - len(list)
}

// Repeat adds a copy of each scenario that ends the process of no spared host. The result removes them.
func (w *Scenarios) Repeat(list []*Scenario, spared []chaos.Host) (remove func()) {
	own, copies := w.list, map[*Scenario]*Scenario{}
	for _, s := range list {
		step := s.trigger.Step
		if slices.Contains([]point.Kind{point.Crash, point.PowerLoss, point.LoseDisk, point.Stop}, step.Kind) && slices.ContainsFunc(spared, s.hits) {
			continue
		}
		again := *s
		again.trigger, again.phase, again.previous, again.over = point.Trigger{Step: step}, awaiting, copies[s.previous], make(chan struct{})
		copies[s], w.list = &again, append(w.list, &again)
	}
	return func() { w.list = own }
}

// pointsOf lists the points that a host has reached, for a failure.
func (w *Scenarios) pointsOf(host string) string {
	const most = 40
	tallies := slices.DeleteFunc(w.points.Tallies(), func(t point.Tally) bool { return t.Host != host })
	if len(tallies) == 0 {
		return host + " has sent no message to another host and used no file since the first call of At or Chaos"
	}
	slices.SortFunc(tallies, func(a, b point.Tally) int { return a.Compare(b.Name) })
	lines := []string{"since the first call of At or Chaos, these points were reached:"}
	for _, t := range tallies[:min(most, len(tallies))] {
		lines = append(lines, fmt.Sprintf("    %v%s (%s)", t.Name, point.Within(t.Functions), text.Count(t.Visits, "time")))
	}
	if len(tallies) > most {
		lines = append(lines, fmt.Sprintf("    and %d more, which -dst.points lists", len(tallies)-most))
	}
	return strings.Join(lines, "\n")
}
