package harness

import (
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/shrink"
)

// An unfinished diagnosis has had to leave time for others. They may not need it.
type unfinished struct {
	sample   report.Sample
	smallest shrink.Variant
}

// noteUnfinished keeps the result of a diagnosis, which may be nil, if more time could find its cause.
func (h *harness) noteUnfinished(x report.Sample, d *diagnose.Result) {
	if d != nil && d.Cause == nil && d.Gaining {
		h.unfinished = append(h.unfinished, unfinished{x, shrink.Variant{Plan: *d.Plan, Scenario: d.Scenario}})
	}
}

// resumeDiagnosis continues one whose message still has no cause, and reports whether it did.
func (h *harness) resumeDiagnosis() bool {
	for len(h.unfinished) > 0 {
		u := h.unfinished[0]
		h.unfinished = h.unfinished[1:]
		p := h.priceOf(u.sample.Took, u.sample.Cause)
		b := h.budget(p, 0)
		if h.sweep.HasCause(u.sample.Cause) || !p.fits(b) {
			continue
		}
		h.charged(triage.Retry, func() { h.diagnoseSample(u.sample, b, &u.smallest) })
		return true
	}
	return false
}
