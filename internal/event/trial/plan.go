package trial

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Plan says how a run differs from that of its seed: in the decisions of the scheduler, and in its workload.
type Plan struct {
	sched.Plan
	LoadEnd time.Duration // if not 0, when Chaos and the clients end; in whole milliseconds
	Inputs  []draw.Input  // that replace those of the seed
	Script  *calls.Script // that replaces its generated calls, or nil
}

// WholePlan returns a plan that makes nothing calm.
func WholePlan() *Plan {
	p := new(Plan)
	for c := range sched.NumChoices {
		p.KeepAll(c, true)
	}
	return p
}

// Taking returns p with a decision for each step of s, which may be nil, and for no other steps.
func (p Plan) Taking(s *point.Scenario) *Plan {
	p.Keep = slices.DeleteFunc(slices.Clone(p.Keep), point.IsStepDecision)
	for i := 0; s != nil && i < len(s.Steps)+len(s.Cues); i++ {
		p.Keep = append(p.Keep, sched.Decision{Choice: sched.ChooseFault, Key: point.StepSubject.Key(), Nth: uint64(i)}) //nolint:gosec // not negative
	}
	return &p
}
