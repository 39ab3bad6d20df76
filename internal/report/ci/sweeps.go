package ci

import (
	"cmp"
	"io"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/sarif"
)

var sweepRule = sarif.Rule{
	ID: "simulation", Level: sarif.Error, Title: "A simulation test fails", URL: "https://github.com/dstkit/dst/blob/main/docs/failures.md",
	Help: "The test fails under at least one seed. The command in the message reproduces the failure.",
}

// Sweeps returns the results of dst test, given its results stream and the error of go test.
func Sweeps(stream io.Reader, root sarif.Root, status error) *Run {
	r := &Run{Tool: "dst test"}
	var findings []*Finding
	var outside []Omission
	unfinished := map[int]bool{} // by index in r.Tests
	for e, err := range report.Read(stream) {
		if err != nil {
			r.omit(ToolError, Test{}, "cannot read the results: "+err.Error())
			break
		}
		if e.Outside != nil && e.Package != report.AllPackages {
			outside = append(outside, Omission{Reason: ToolError, Package: e.Package, Test: e.Test, Message: e.Outside.Message})
		}
		if e.Outside != nil || e.Exited && e.Sweep == nil {
			continue
		}
		i := slices.IndexFunc(r.Tests, func(t Test) bool { return t.Package == e.Package && t.Name == e.Test })
		if i < 0 {
			i, r.Tests = len(r.Tests), append(r.Tests, Test{e.Package, e.Test, true})
		}
		if e.Sweep != nil {
			r.addNotices(r.Tests[i], e.Sweep.Notices)
		}
		switch unfinished[i] = e.Sweep == nil; {
		case e.Ended != nil && e.Ended.Verdict == report.Crashed && len(e.Ended.Failures) > 0: // it has no report
			r.omit(Unfinished, r.Tests[i], e.Ended.Failures[0].Message)
		case e.Ended != nil && conclusive(e.Ended):
			r.Tests[i].Skipped = false
		case e.Report != nil:
			findings = append(findings, findingOf(e.Report, root))
		case e.Sweep != nil && e.Sweep.Incomplete != "":
			r.omit(Unfinished, r.Tests[i], e.Sweep.Incomplete)
		case e.Sweep != nil && e.Sweep.OtherFailure:
			r.omit(ToolError, r.Tests[i], report.FailedOutside)
		}
	}
	for i, t := range r.Tests {
		if unfinished[i] && status != nil {
			r.omit(Unfinished, t, "the test process ended during the sweep")
		}
	}
	for _, o := range outside {
		if len(findings) > 0 && !slices.Contains(r.Incomplete, o) { // without findings, status has it
			r.Incomplete = append(r.Incomplete, o)
		}
	}
	if status != nil && len(findings) == 0 {
		r.omit(ToolError, Test{}, "go test failed; see its output: "+status.Error())
	} else if len(r.Tests) == 0 {
		r.omit(NoTests, Test{}, "no simulation test ran")
	}
	r.Kinds = []Kind{{Rule: sweepRule, Findings: findings}}
	return r
}

// addNotices adds the notices of a test, as errors if they have failed it.
func (r *Run) addNotices(test Test, notices notice.Tallies) {
	for _, n := range notices {
		switch n.Action {
		case notice.Show:
			r.Notices = append(r.Notices, test.Package+" "+test.Name+": "+n.Text())
		case notice.Fail:
			r.omit(ToolError, test, n.Text())
		case notice.Hide:
		}
	}
}

// conclusive reports whether a run has passed or failed. A test without such a run is skipped.
func conclusive(s *report.Seed) bool {
	return s.Verdict != report.Skipped && s.Verdict != report.Known && s.Replay != report.Lost
}

func (r *Run) omit(reason Reason, t Test, message string) {
	r.Incomplete = append(r.Incomplete, Omission{Reason: reason, Package: t.Package, Test: t.Name, Message: message})
}

// findingOf places a report at the innermost line of its failure in the repository, or at go.mod.
func findingOf(r *report.Report, root sarif.Root) *Finding {
	first := r.Failures[0]
	f := &Finding{
		Cause: text.Printable(text.FirstLine(r.Described()[0].Message)), Tests: []*Occurrence{{Report: *r, Failed: max(len(r.Seeds), 1)}},
		Site:     r.Test + " " + cmp.Or(first.Name, event.Shape(first.Message)),
		Artifact: root.Artifact(filepath.Join(string(root), "go.mod")), Line: 1,
	}
	f.ID = r.Package + ": " + f.Site
	for _, frame := range append([]event.Frame{first.Place}, first.Stack...) {
		if a := root.Artifact(frame.File); a.Base != "" {
			f.Artifact, f.Line = a, frame.Line
			break
		}
	}
	return f
}
