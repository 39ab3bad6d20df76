package harness

import (
	"testing"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/coverage"
)

// beginPoints prepares the sweep for -dst.points.
func (h *harness) beginPoints() {
	if h.collectsPoints() {
		h.sweep.CollectPoints()
	}
}

// tally calls run, and returns what the run adds to the report of points, or nil if that was not requested.
func (rn *runner) tally(seed uint64, req trial.Request, run func() *trial.Outcome) *report.Points {
	if !req.Points {
		run()
		return nil
	}
	var o *trial.Outcome
	code := rn.meter.Measure(func() { o = run() })
	for _, n := range coverage.Problems() {
		rn.console.noticeOnce(n)
	}
	p := report.PointsOf(seed, o.Points)
	p.Code, p.Passed, p.Errors = code, 1, report.ErrorsOf(seed, o.Errors.List)
	p.Clients = rn.meter.Clients()
	if coverage.OnlyForClients() {
		p.Code = nil
	} else if testing.CoverMode() != "" {
		p.Covered = 1
	}
	return p
}

// showPoints writes the page of the sweep's fault points, and shows their summary.
func (co *console) showPoints() {
	if line := co.sweep.ReportPoints(co.pageDir); line != "" {
		co.show(line)
	}
}
