package hunt

import (
	"slices"

	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
)

func (r *Result) omit(o ci.Omission) {
	o.Message = printable(o.Message)
	r.Incomplete = append(r.Incomplete, o)
	if o.Reason == ci.NotBuilt {
		r.Unbuilt = append(r.Unbuilt, o.Message)
	}
}

// CI returns the result for the JUnit and SARIF renderers.
func (r *Result) CI() *ci.Run {
	run := &ci.Run{Tool: "dst hunt", Kinds: r.kinds(), Incomplete: r.Incomplete, Notices: r.Notices}
	if h := r.requests; h != nil {
		for _, q := range h.Requests {
			run.Tests = append(run.Tests, ci.Test{Package: h.pkg.ImportPath, Name: q.Title, Skipped: !q.Judged})
		}
	}
	for _, t := range r.tests {
		if t.covered == nil {
			run.Tests = append(run.Tests, ci.Test{Package: t.pkg.ImportPath, Name: t.name, Skipped: !t.checked()})
		}
		for _, c := range slices.Concat(t.failures, t.races, t.sensitive) {
			if subtest := (ci.Test{Package: c.Package, Name: c.Name()}); c.Subtest != "" && !slices.Contains(run.Tests, subtest) {
				run.Tests = append(run.Tests, subtest)
			}
		}
	}
	return run
}

// conclude sets the status, once the baseline has been applied.
func (r *Result) conclude() {
	r.Status = Clean
	for _, k := range r.kinds() {
		for _, f := range k.Findings {
			for _, w := range f.Tests {
				switch {
				case w.Known:
				case k.Level == sarif.Error:
					r.Status = Failed
				case k.Omits != "" && !r.refused(w):
					r.omit(ci.Omission{Reason: k.Omits, Package: w.Package, Test: w.Test, Subtest: w.Subtest, Message: k.Prefix + w.Failures[0].Message})
				}
			}
		}
	}
	// The few seeds of a shard may all have a known failure.
	excused := r.requests != nil || r.settings.idle() || r.settings.Shard.Divided() && len(r.Simulated) > 0
	if len(r.Incomplete) == 0 && !excused && !slices.ContainsFunc(r.tests, (*Test).checked) {
		r.omit(ci.Omission{Reason: ci.NoTests, Message: r.whyNoTests()})
	}
	if r.Status == Clean && len(r.Incomplete) > 0 {
		r.Status = Incomplete
	}
}

const (
	noMatch    = "expected a test to run, found none; check the packages and -run"
	allSkipped = "no test ran: each one was skipped or has no subtest that matches -run"
)

func (r *Result) whyNoTests() string {
	switch len(r.tests) {
	case 0:
		return noMatch
	case r.Totals.Skipped:
		return allSkipped
	}
	return "no test could be simulated: none passed under any seed"
}
