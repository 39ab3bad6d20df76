package trial

import (
	"slices"

	"github.com/dstkit/dst/internal/event/draw"
)

// WithInputs returns a plan under which only some of the test's draws differ from those of the seed.
func WithInputs(p Plan, inputs []draw.Input) Plan {
	p.Inputs = inputs
	return p
}

// InputsOf returns the draws that a plan replaces. The plan may be nil.
func InputsOf(p *Plan) []draw.Input {
	if p == nil {
		return nil
	}
	return p.Inputs
}

// InputsToFailure returns the recorded draws, without those after the first failure.
func (o *Outcome) InputsToFailure() []draw.Draw {
	late := func(d draw.Draw) bool { return o.Failed() && d.At > o.Failures[0].At }
	return slices.DeleteFunc(slices.Clone(o.Inputs), late)
}
