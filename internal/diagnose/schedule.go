package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/trial"
)

// narrowSchedule reduces the part of the run in which the schedule is not the default one. It
// reports whether it changed the search's plan.
func (q *inquiry) narrowSchedule() bool { return false }

// explainSchedule adds evidence about the order of goroutines.
func (q *inquiry) explainSchedule() {
	p := q.search.Plan
	if slices.Equal(p.Calm, shrink.DefaultSchedule()) {
		return
	}
	if p.Calm = shrink.DefaultSchedule(); q.prove(trial.Request{Plan: &p}) == report.Required {
		q.add(report.Evidence{Topic: report.Schedule, Proof: report.Required, Clause: "goroutines ran in a particular order"})
	}
}
