package ci

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/sarif"
)

var sweepRule = sarif.Rule{
	ID: "simulation", Level: sarif.Error, Title: "A simulation test fails", URL: "https://github.com/dstkit/dst/blob/main/docs/failures.md",
	Help: "The test fails under at least one seed. The command in the message reproduces the failure.",
}

// OfTest returns the results of dst test, given the error of go test.
func OfTest(o *report.Overview, root sarif.Root, status error) *Run {
	r := Merged(o, root, func(*report.Row) bool { return true })
	r.Tool = "dst test"
	switch {
	case status != nil && len(r.Kinds[0].Findings)+len(r.Incomplete) == 0:
		r.omit(ToolError, Test{}, "go test failed; see its output: "+status.Error())
	case status == nil && len(r.Tests) == 0:
		r.omit(NoTests, Test{}, "no simulation test ran")
	}
	return r
}

// Merged returns the results of dst report, without the findings of hunts. Fails reports whether a cause
// fails the job.
func Merged(o *report.Overview, root sarif.Root, fails func(*report.Row) bool) *Run {
	r := &Run{Tool: "dst report"}
	for _, t := range o.Tests {
		r.AddTest(Test{t.Package, t.Test, t.IsSkipped()})
	}
	for _, gap := range o.Incomplete {
		r.omit(Unfinished, Test{gap.Package, gap.Test, true}, gap.Text())
	}
	for _, e := range o.Errors {
		r.omit(ToolError, Test{e.Package, e.Test, true}, e.Text())
	}
	for _, n := range o.AllNotices() {
		r.Notices = append(r.Notices, n.String())
	}
	rows := slices.DeleteFunc(o.Causes(), func(row *report.Row) bool { return row.Hunt != "" })
	fingerprints := fingerprintsOf(rows)
	var findings []*Finding
	for _, row := range rows {
		for _, rep := range row.Reports {
			f := findingOf(rep, root)
			f.Fingerprint = fingerprints[row]
			f.Known = row.Trend == report.Ongoing
			f.Tests[0].Known = !fails(row)
			findings = append(findings, f)
		}
	}
	r.Kinds = []Kind{{Rule: sweepRule, Findings: findings}}
	return r
}

// AddTest adds a test with a name. One that is added twice is skipped only if it was both times.
func (r *Run) AddTest(test Test) {
	i := slices.IndexFunc(r.Tests, func(t Test) bool { return t.Package == test.Package && t.Name == test.Name })
	if i >= 0 {
		r.Tests[i].Skipped = r.Tests[i].Skipped && test.Skipped
	} else if test.Name != "" {
		r.Tests = append(r.Tests, test)
	}
}

func (r *Run) omit(reason Reason, t Test, message string) {
	r.AddTest(t)
	r.Incomplete = append(r.Incomplete, Omission{Reason: reason, Package: t.Package, Test: t.Name, Message: message})
}

// fingerprintsOf returns another text for each row. Rows that would share one are numbered by their lines.
func fingerprintsOf(rows []*report.Row) map[*report.Row]string {
	line := func(row *report.Row) int { return row.Reports[0].Symptom().Place.Line }
	rows = slices.SortedStableFunc(slices.Values(rows), func(a, b *report.Row) int { return cmp.Compare(line(a), line(b)) })
	counts := map[string]int{}
	fingerprints := map[*report.Row]string{}
	for _, row := range rows {
		c := cause.Cause{Symptom: row.Reports[0].Symptom(), Requires: row.Cause}
		test := report.TestID{Package: row.Package, Test: row.Test, Call: row.Call}
		fingerprint := test.Label() + ": " + c.Fingerprint()
		counts[fingerprint]++
		fingerprints[row] = fmt.Sprintf("%s #%d", fingerprint, counts[fingerprint])
	}
	return fingerprints
}

// findingOf places a report at the innermost line of its failure in the repository, or at go.mod.
func findingOf(r *report.Report, root sarif.Root) *Finding {
	first := r.Failures[0]
	f := &Finding{
		Cause: text.Printable(r.Summary()), Tests: []*Occurrence{{Report: *r, Failed: max(len(r.Seeds), 1)}},
		Artifact: root.Artifact(filepath.Join(string(root), "go.mod")), Line: 1,
	}
	for _, frame := range append([]event.Frame{first.Place}, first.Stack...) {
		if a := root.Artifact(frame.File); a.Base != "" {
			f.Artifact, f.Line = a, frame.Line
			break
		}
	}
	return f
}
