package trial

import (
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
)

// WithScript returns a plan under which a generated workload makes only the calls of a script, unless that
// is nil.
func WithScript(p Plan, script *calls.Script) Plan {
	p.Script = script
	return p
}

// ScriptOf returns the script of a plan, or nil. The plan may be nil.
func ScriptOf(p *Plan) *calls.Script {
	if p == nil {
		return nil
	}
	return p.Script
}

// CallsToFailure returns the generated calls, without those that began after the first failure.
func (o *Outcome) CallsToFailure() []calls.Made {
	late := func(m calls.Made) bool { return o.Failed() && m.At > o.Failures[0].At }
	return slices.DeleteFunc(slices.Clone(o.Calls.Made), late)
}
