package hunt

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/sarif"
)

const manual = "https://" + gocmd.Module + "/blob/main/docs/hunting.md"

// rules has the kinds of findings that are faults of the code under test. The other kinds make the
// run incomplete.
var rules = []sarif.Rule{
	{ID: "flaky", Level: sarif.Error, URL: manual, Title: "A test fails under some schedules",
		Help: "The test passes under some seeds and fails reproducibly under others, so the test or the code depends on " +
			"goroutine order, random numbers, map order or the time. The command in the message reproduces the failure."},
	{ID: "order", Level: sarif.Error, URL: manual, Title: "A test fails after other tests",
		Help: "The test passes alone and fails in one process with other tests of its package. Look for state that they share, " +
			"such as package variables or files. The command in the message reproduces the failure."},
	{ID: "left", Level: sarif.Warning, URL: manual, Title: "Goroutines leak under some schedules",
		Help: "Under some seeds, a goroutine was still blocked on this line ten seconds after the test. " +
			"Check that it can exit when its peer has gone."},
}

// SARIF writes the result for code scanning.
func (r *Result) SARIF(w io.Writer) error {
	run := sarif.Run{Tool: "dst hunt", URL: manual, Rules: rules}
	for _, o := range r.Incomplete {
		run.Incomplete = append(run.Incomplete, "incomplete: "+o.String())
	}
	for _, k := range r.kinds() {
		i := slices.IndexFunc(rules, func(rule sarif.Rule) bool { return rule.ID == k.name })
		if i < 0 {
			continue
		}
		for _, f := range k.findings {
			var message strings.Builder
			fmt.Fprintf(&message, "%s: %.500s", rules[i].Title, f.Cause) // leave room for the commands
			for _, t := range f.Tests {
				fmt.Fprintf(&message, "\n%s: %d of %d seeds; %s", t.Test, t.Failed, t.Ran, t.Rerun)
			}
			run.Results = append(run.Results, sarif.Result{
				Rule: k.name, Message: message.String(), Known: &f.Known,
				Fingerprints: map[string]string{"cause/v1": f.ID, "cause/v2": f.pkg.ImportPath + " " + f.site},
				Location: sarif.Location{
					Artifact: f.pkg.root.Artifact(filepath.Join(f.pkg.Module.Dir, f.File)),
					Region:   sarif.Region{StartLine: f.Line},
				},
			})
		}
	}
	return run.Write(w)
}
