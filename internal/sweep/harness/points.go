package harness

import (
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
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
		testbin.Notice("-dst.points: tests with dst.ExpectFailure are left out")
	}
}

// showPoints writes the page of the sweep's fault points, and shows their line.
func (h *harness) showPoints() {
	dir := artifact.ReportDir
	if testbin.Flag("artifacts") == "true" {
		dir = func() (string, error) { return h.t.ArtifactDir(), nil }
	}
	if line := h.sweep.ReportPoints(dir); line != "" {
		h.notice(line)
	}
}
