package diagnose

import (
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

// In a program with several bugs, no rerun may pass: without the fault, a later check finds another
// failure. The fault is then not required, but it is decisive. A failure that comes earlier shows nothing,
// since it may hide the one that is diagnosed.

// exposesOther reports whether a run without a fault fails at another check, and remembers that failure.
func (q *inquiry) exposesOther(without trial.Input) bool {
	r := q.search.Run(without)
	if r.Symptom.Kind == "" || r.Symptom.Check() == q.search.Options().Target.Symptom.Check() || r.At < q.failure.At {
		return false
	}
	if q.passing == nil {
		q.passing = &without
		q.other = &r
	}
	return q.clears(r)
}

// clears reports whether a rerun ends as the run does without its last fault: it passes, or has only
// the other failure.
func (q *inquiry) clears(r trial.Summary) bool {
	return r.Passed || q.other != nil && r.Symptom.Same(q.other.Symptom)
}

// markDecisive notes that the run has the other failure without some evidence.
func (q *inquiry) markDecisive(v *report.Evidence) {
	v.Proof = report.Observed
	v.Decisive = true
	v.Details = append(v.Details, "without that, the run has another failure instead: "+text.Shorten(q.other.Message, 100))
}

func isDecisive(v *report.Evidence) bool { return v.Proof == report.Required || v.Decisive }
