package sweep

import (
	"io"
	"path/filepath"
	"time"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/page"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// maxUnsaved bounds the run time of the seeds whose points are lost if the test process is killed.
// The points are too large to be recorded with each result of a worker, as the State is.
const maxUnsaved = 100 * time.Millisecond

// CollectPoints makes the sweep report the points of its results, even if there are none.
func (s *Sweep) CollectPoints() {
	if s.points == nil { // or an earlier process has begun
		s.add(entry{Points: &report.Points{Call: s.Test.Call}})
	}
}

// addPoints adds the points of a seed, if they were collected.
func (s *Sweep) addPoints(r *Result) {
	if s.points == nil || r.Points == nil {
		return
	}
	if r.Run.Verdict != report.Passed {
		r.Points.Passed, r.Points.Errors = 0, nil
	}
	_ = s.points.Merge(r.Points) // each seed ends once
	if len(r.Points.Code) > 0 {
		s.record.write(entry{Sweep: s.id, Code: r.Points.Code}, new(slot))
	}
	if s.unsaved += max(r.Took, 1); s.unsaved >= maxUnsaved {
		s.savePoints()
	}
}

// savePoints records the points, if they have changed.
func (s *Sweep) savePoints() {
	if s.unsaved > 0 {
		points := *s.points
		points.Code = nil // it is large and rarely changes, so it has entries of its own
		s.record.write(entry{Sweep: s.id, Points: &points}, &s.pointsSlot)
		s.unsaved = 0
	}
}

// ReportPoints writes the page of the sweep's points to the directory that dir returns, and returns
// some lines about them. It returns "" if no points were collected, or no seed ran to its end.
func (s *Sweep) ReportPoints(dir func() (string, error)) string {
	if s.points == nil || s.points.Ran() == 0 || s.Count.Skipped == s.Count.Ran {
		return ""
	}
	line, more := s.points.Line(), s.points.BlindSpots()
	if len(s.points.List)+len(s.points.Code)+len(s.points.Errors)+len(s.points.ClientLines()) == 0 {
		return line + more
	}
	path, err := dir()
	if path = filepath.Join(path, s.Test.StoredName()+"_points.html"); err == nil {
		tests := []report.Entry{{Package: testbin.Package(), Test: s.Test.Name, Points: s.points}}
		err = artifact.Write(path, 0o600, func(w io.Writer) error { return page.WritePoints(w, tests) })
	}
	if err != nil {
		return line + "; cannot write the page: " + err.Error() + more
	}
	return line + "; page: " + path + more
}
