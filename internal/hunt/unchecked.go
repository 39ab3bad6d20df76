package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// notice reports something that was not checked or not counted, and does not affect the status.
func (r *Result) notice(format string, args ...any) {
	r.warnings = append(r.warnings, printable("notice: "+fmt.Sprintf(format, args...)))
}

// noticeTests adds a notice that names the matching tests, if there are any.
func (r *Result) noticeTests(clause string, match func(*Test) bool) {
	var names []string
	for _, t := range r.tests {
		if match(t) && !slices.Contains(names, t.name) { // a test runs again without a subtest that panics
			names = append(names, t.name)
		}
	}
	if len(names) > 0 {
		r.notice("%s: %s", clause, listTests(names))
	}
}

// listTests returns the first few names, and the number of the others.
func listTests(names []string) string {
	if len(names) > listed {
		names = append(names[:listed:listed], text.Count(len(names)-listed, "more test"))
	}
	return text.List(names)
}

// hidesSpecs reports whether the process has ended in a Ginkgo suite under every seed. Unlike a
// subtest, a spec has no name until it has ended, so the hunt cannot skip it.
func (t *Test) hidesSpecs() bool {
	isGinkgo := func(path string) bool { return strings.Contains(path, "/ginkgo") }
	imports := slices.Concat(t.pkg.TestImports, t.pkg.XTestImports)
	return t.ran > 0 && t.cases[t.name].fatal == t.ran && slices.ContainsFunc(imports, isGinkgo)
}

// reportUnchecked names the tests to which a part of the hunt did not apply.
func (r *Result) reportUnchecked() {
	r.reportOrdinary()
	r.noticeTests("allocation counts are always zero, so checks of them fail or mean nothing", func(t *Test) bool { return t.countsAllocs })
	r.noticeTests("if a Ginkgo spec has hung or exited, later specs did not run; exclude it with -ginkgo.skip", (*Test).hidesSpecs)
	if r.settings.Faults {
		r.noticeTests("tests that fail without a fault get none", func(t *Test) bool { return t.passed == 0 && len(t.failed)+len(t.raced) > 0 })
		r.noticeTests("too many fault points, so the later ones were left out", func(t *Test) bool { return t.clean != nil && t.clean.MorePoints })
		return
	}
	r.noticeTests("remaining goroutines were not checked, because of a TestMain or a goroutine that never blocks",
		func(t *Test) bool { return t.leaksChecked+t.ordinary < t.passed })
	r.noticeTests("tests fail with the guesses of other tests, so they ran only alone", func(t *Test) bool {
		return slices.ContainsFunc(r.groups, func(g *group) bool { return slices.Contains(g.misfits, t) })
	})
	r.noticeTests("goroutines that always remain after a test are not listed", func(t *Test) bool {
		return t.passed > 0 && slices.ContainsFunc(t.leaks, func(c *tally) bool { return uint64(c.Failed) == t.leaksChecked })
	})
}
