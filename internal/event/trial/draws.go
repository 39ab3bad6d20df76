package trial

import (
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/sched"
)

// WithInputs returns a plan under which only some of the test's draws differ from those of the seed.
func WithInputs(p sched.Plan, inputs []hook.Input) sched.Plan {
	hook.Of(&p).Inputs = inputs
	return p
}

// InputsOf returns the draws that a plan replaces. The plan may be nil.
func InputsOf(p *sched.Plan) []hook.Input {
	if p == nil {
		return nil
	}
	return hook.Of(p).Inputs
}

// InputsToFailure returns the recorded draws, without those after the first failure.
func (o *Outcome) InputsToFailure() []draw.Draw {
	late := func(d draw.Draw) bool { return o.Failed() && d.At > o.Failures[0].At }
	return slices.DeleteFunc(slices.Clone(o.Inputs), late)
}
