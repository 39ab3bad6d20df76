package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
)

// A Scenario scripts one fault at a point.
type Scenario struct {
	w     *World
	state *script.Scenario
}

func (w *World) At(h *Host, step point.Step) *Scenario { return w.newScenario(h, step, nil) }

func (s *Scenario) Then(h *Host, step point.Step) *Scenario {
	return s.w.newScenario(h, step, s.state)
}

func (w *World) newScenario(h *Host, step point.Step, previous *script.Scenario) *Scenario {
	w.in()
	if h == nil || h.w != w {
		panic(`dst: At: expected a point of a host of this world, such as w.Host("kv").AfterResponse("PUT /{key}")`)
	}
	place := event.Innermost(event.Callers())
	sched.Enter()
	defer sched.Leave()
	points := w.faults.trackPoints(step.Op)
	if step.Op == point.Run {
		chaosHost{h.m, h}.WatchLines(true)
	}
	return &Scenario{w, w.faults.scenarios.Add(points, step, place, previous)}
}

// edit changes the scenario's step for a method.
func (s *Scenario) edit(method string, change func(*point.Step)) *Scenario {
	s.w.in()
	sched.Enter()
	defer sched.Leave()
	if err := s.state.Edit(method, change); err != nil {
		panic(fmt.Sprintf("dst: %s: %v", method, err))
	}
	return s
}

// Choose sets the scenario's fault.
func (s *Scenario) Choose(method string, kind point.Kind, change func(*point.Step)) *Scenario {
	return s.edit(method, func(step *point.Step) {
		if s.state.Fault != "" {
			panic(fmt.Sprintf("dst: %s: the scenario already has the fault %s; add another with Then, or combine several in Do", method, s.state.Fault))
		}
		if !kind.OnCall() && !kind.OnConnection() { // it cannot wait for a stall under a lock to end
			s.w.sw.StallUnderLocks(false)
		}
		if s.state.Fault, step.Kind = method, kind; change != nil {
			change(step)
		}
	})
}

func (s *Scenario) Partition(from ...string) *Scenario {
	return s.Choose("Partition", point.Partition, func(*point.Step) { s.state.Others = s.w.mustExist("Partition", from) })
}

func (s *Scenario) Delay(d time.Duration) *Scenario {
	return s.Choose("Delay", point.Delay, func(step *point.Step) { step.For = d })
}

func (s *Scenario) Do(f func()) *Scenario {
	if f == nil {
		panic("dst: Do: expected a function, found nil")
	}
	return s.Choose("Do", point.Custom, func(*point.Step) {
		s.state.Do = func() {
			defer s.w.checks.begin()()
			f()
		}
	})
}

func (s *Scenario) For(d time.Duration) *Scenario {
	if d <= 0 {
		panic(fmt.Sprintf("dst: For(%v): expected a positive duration", d))
	}
	return s.edit("For", func(step *point.Step) { step.For = d })
}

func (s *Scenario) On(hosts ...string) *Scenario {
	return s.edit("On", func(step *point.Step) { step.Hosts = s.w.mustExist("On", hosts) })
}

func (s *Scenario) Later(d time.Duration) *Scenario {
	return s.edit("Later", func(step *point.Step) { step.Later = d })
}

func (s *Scenario) Stall(d time.Duration) *Scenario {
	if d <= 0 {
		panic(fmt.Sprintf("dst: Stall(%v): expected a positive duration", d))
	}
	return s.edit("Stall", func(step *point.Step) { step.Stall = d })
}

// mustExist returns a copy of some names, and panics unless they are those of hosts.
func (w *World) mustExist(method string, names []string) []string {
	for _, name := range names {
		if w.hosts.lookup(name) == nil {
			panic(fmt.Sprintf("dst: %s: there is no host %q; declare it first", method, name))
		}
	}
	return slices.Clone(names)
}

func (s *Scenario) Wait() {
	s.w.in()
	if f := s.state.Wait(); f != nil {
		s.w.status.fatal(*f)
	}
}

// checkScenarios runs when the body has returned, and reports the first scenario that has not happened.
func (fs *faults) checkScenarios() {
	sched.Enter()
	failed := fs.w.status.failed
	sched.Leave()
	if f := fs.scenarios.Missed(); f != nil && !failed {
		fs.w.status.report(true, *f)
	}
}
