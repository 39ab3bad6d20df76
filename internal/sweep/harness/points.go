package harness

import (
	"testing"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/coverage"
)

// collectsPoints reports whether the seeds' first runs tally their fault points.
func (h *harness) collectsPoints() bool {
	return h.set.Points && h.opts.Expect == nil && h.opts.Tool == nil && !h.fuzzing
}

// beginPoints prepares the sweep for -dst.points.
func (h *harness) beginPoints() {
	if h.collectsPoints() {
		h.sweep.CollectPoints()
	} else if h.set.Points && h.opts.Expect != nil {
		// Such a sweep ends at its first failure, and shards do not divide its seeds.
		h.noticeOnce(notice.PointsLeftOut.With())
	}
}

// tally calls run, and returns what the run adds to the report of points, or nil if that was not requested.
func (h *harness) tally(seed uint64, req trial.Request, run func() *trial.Outcome) *report.Points {
	if !req.Points {
		run()
		return nil
	}
	var o *trial.Outcome
	code := h.meter.Measure(func() { o = run() })
	for _, n := range coverage.Problems() {
		h.noticeOnce(n)
	}
	p := report.PointsOf(seed, o.Points)
	p.Code, p.Passed, p.Errors = code, 1, report.ErrorsOf(seed, o.Errors.List)
	if testing.CoverMode() != "" {
		p.Covered = 1
	}
	return p
}

// showPoints writes the page of the sweep's fault points, and shows their summary.
func (h *harness) showPoints() {
	if line := h.sweep.ReportPoints(h.pageDir); line != "" {
		h.show(line)
	}
}
