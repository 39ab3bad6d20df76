package sweep

import (
	"fmt"
	"testing"

	"github.com/dstkit/dst/internal/text"
)

// excuse moves the failures of a run to w.expected if the test expects them. Failures that are
// added afterwards, such as a difference from a second run, still fail the seed.
func (r *runner) excuse(w *Outcome) {
	if r.expects(w) {
		w.expected, w.Failures = w.Failures, nil
	}
}

// expects reports whether the run failed in the way that the test expects.
func (r *runner) expects(w *Outcome) bool {
	return r.c.Expect != nil && len(w.Failures) > 0 && r.c.Expect.MatchString(message(w.Failures[0]))
}

// foundExpected counts an expected failure, and reports the first one.
func (r *runner) foundExpected(t *testing.T, w *Outcome) {
	t.Helper()
	r.matched++
	if r.matched > 1 || !r.requested && !testing.Verbose() {
		return
	}
	w.Failures = w.expected
	seeds := seedFlag(w.Seed())
	r.say(fmt.Sprintf("seed %d failed as expected: %s\nrerun: %s", w.Seed(), text.FirstLine(message(w.Failures[0])), r.rerun(seeds)), t.Log)
	if r.reruns && !w.Runaway {
		r.explain(t, w, r.foundAs(w), seeds, nil, expectedLines)
	}
}

// expectedLines limits the explanation of an expected failure.
const expectedLines = 10

// checkExpected ends a sweep that has to find a failure.
func (r *runner) checkExpected(t *testing.T) {
	t.Helper()
	switch {
	case r.matched == 0:
		t.Errorf("dst: expected a failure matching %#q, found none in %s; run more seeds, or remove dst.ExpectFailure if the bug is fixed",
			r.c.Expect, plural(r.ran, "seed"))
	case r.exhaustive && r.ran > 1:
		r.say(fmt.Sprintf("%d of %d seeds failed as expected", r.matched, r.ran), t.Log)
	}
}
