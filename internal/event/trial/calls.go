package trial

import (
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

// WithScript returns a plan under which a generated workload makes only the calls of a script, unless that
// is nil.
func WithScript(p sched.Plan, script *calls.Script) sched.Plan {
	hook.Of(&p).Script = script
	return p
}

// ScriptOf returns the script of a plan, or nil. The plan may be nil.
func ScriptOf(p *sched.Plan) *calls.Script {
	if p == nil {
		return nil
	}
	return hook.Of(p).Script
}

// CallsToFailure returns the generated calls, without those that began after the first failure.
func (o *Outcome) CallsToFailure() []calls.Made {
	late := func(m calls.Made) bool { return o.Failed() && m.At > o.Failures[0].At }
	return slices.DeleteFunc(slices.Clone(o.Calls.Made), late)
}
