package ci

import (
	"slices"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/sarif"
)

// Merged returns the results of dst report. Fails reports whether a cause fails the job.
func Merged(o *report.Overview, root sarif.Root, fails func(*report.Row) bool) *Run {
	r := &Run{Tool: "dst report"}
	addTest := func(id report.TestID, skipped bool) Test {
		test := Test{id.Package, id.Test, skipped}
		i := slices.IndexFunc(r.Tests, func(t Test) bool { return t.Package == test.Package && t.Name == test.Name })
		if i >= 0 {
			r.Tests[i].Skipped = r.Tests[i].Skipped && skipped
		} else if test.Name != "" {
			r.Tests = append(r.Tests, test)
		}
		return test
	}
	for _, t := range o.Tests {
		addTest(t.TestID, t.Count.Ran == t.Count.Skipped+t.Count.Known)
	}
	for _, gap := range o.Incomplete {
		r.omit(Unfinished, addTest(gap.TestID, true), gap.Text())
	}
	for _, e := range o.Errors {
		r.omit(ToolError, addTest(e.TestID, true), e.Text())
	}
	for _, n := range o.AllNotices() {
		r.Notices = append(r.Notices, n.String())
	}
	var findings []*Finding
	for _, row := range o.Causes() {
		for _, rep := range row.Reports {
			f := findingOf(rep, root)
			f.Known = row.Trend == report.Ongoing
			f.Tests[0].Known = !fails(row)
			findings = append(findings, f)
		}
	}
	r.Kinds = []Kind{{Rule: sweepRule, Findings: findings}}
	return r
}
