package shrink

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// FewCalls is the number of generated calls that a reader can follow.
const FewCalls = 2 * Few

// listCalls makes the plan list the generated calls of the run. Otherwise they would change with the
// results of earlier calls, and with the calibration file.
func (s *Search) listCalls() {
	s.try(trial.WithScript(s.plan, calls.ScriptOf(s.opts.Calls)))
}

func generatesCalls(s *Search) bool { return len(s.opts.Calls) > 0 && s.plan.Script == nil }

func listsCallsWithoutFaults(s *Search) bool {
	return s.plan.Script != nil && s.ChaosFaults() == 0
}

// ReduceCalls removes the generated calls that the failure does not need, and simplifies the others. It
// reports whether the plan has changed.
func (s *Search) ReduceCalls() bool {
	script := s.plan.Script
	if script == nil {
		return false
	}
	s.countAs("calls", func() { FewestCalls(script.Calls, s.tryCalls) })
	s.hasFewestCalls = s.hasFewestCalls || !s.expired
	return s.plan.Script.String() != script.String()
}

// tryCalls adopts other calls if their run fails. With fewer calls a point has fewer visits, so it moves
// each step of the scenario to the visit at which the step's time has come.
func (s *Search) tryCalls(list []calls.Call) bool {
	p := trial.WithScript(s.plan, &calls.Script{Calls: list})
	scenario := s.Steps()
	taken := slices.DeleteFunc(slices.Clone(s.made), func(d sched.Decision) bool { return !point.IsStepDecision(d) })
	isLate := func(step point.Step) bool { return step.Nth > 1 && step.Op != point.Run }
	if scenario == nil || len(taken) != len(scenario.Steps) || !slices.ContainsFunc(scenario.Steps, isLate) {
		return s.try(p)
	}
	for range len(taken) + 1 {
		if !s.HasTime() {
			return false
		}
		in := trial.Input{Plan: p.Taking(scenario), Scenario: scenario, Extent: s.opts.Extent}
		o := s.Observe(trial.Request{Input: in, Record: trial.Record{History: true}})
		if s.adopt(*in.Plan, scenario, o.Summary()) {
			return true
		}
		scenario = onTime(scenario, taken, o.History.Visits)
		if scenario == nil {
			return false
		}
	}
	return false
}

// onTime returns a scenario whose first step that has missed its time gets an earlier visit, or nil if there
// is no such step.
func onTime(s *point.Scenario, times []sched.Decision, visits []track.Visit) *point.Scenario {
	from := time.Duration(-1)
	for i, step := range s.Steps {
		until := timeOf(times[i])
		nth := 0
		for _, v := range visits {
			if from < v.At && v.At <= until && step.Matches(&v.Visit) {
				nth++
			}
		}
		if nth = max(nth, 1); nth < step.Nth && step.Op != point.Run {
			moved := &point.Scenario{Chaos: s.Chaos, Steps: slices.Clone(s.Steps)}
			moved.Steps[i].Nth = nth
			return moved
		}
		from = until
	}
	return nil
}

// HasFewestCalls reports whether [Search.ReduceCalls] has finished.
func (s *Search) HasFewestCalls() bool { return s.hasFewestCalls }
