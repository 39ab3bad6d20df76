package conformance

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/tests/child"
)

// An Outcome is what became of a test.
type Outcome string

// The outcomes. A test that never ended has the last.
const (
	Pass Outcome = "pass"
	Fail Outcome = "fail"
	Skip Outcome = "skip"
	None Outcome = "none"
)

// ended is a line in which package testing tells the end of a test; with
// -test.v=test2json a control character marks it, wherever in a line it is.
var ended = regexp.MustCompile("\x16(?: {4})*--- (PASS|FAIL|SKIP): (\\S+)")

// outcomes reads the output of tests: top-level tests and examples in the order of their end,
// and the subtests that passed.
func outcomes(output string) (names []string, of map[string]Outcome, subtests map[string]bool) {
	of, subtests = map[string]Outcome{}, map[string]bool{}
	for _, m := range ended.FindAllStringSubmatch(output, -1) {
		o, name := Outcome(strings.ToLower(m[1])), m[2]
		switch {
		case !strings.Contains(name, "/"):
			names = append(names, name)
			of[name] = o
		case o == Pass:
			subtests[name] = true
		}
	}
	return names, of, subtests
}

// A run is one test in a simulated host.
type run struct {
	outcome     Outcome
	subtests    []string // that passed
	why         string   // it did not pass, in a line
	fingerprint string
	steps       int
	virtual     time.Duration
	real        time.Duration
	interrupted bool // what is outside of the world cut it short: another run may differ
	output      string
}

// Messages of the Go runtime, and those of t.Error, t.Skip and the like.
var (
	panicLine = regexp.MustCompile(`(?m)\b(panic|fatal error|SIGQUIT): .*$`)
	said      = regexp.MustCompile(`(?m) {4}(\w+_test\.go:\d+: .*)$`)
)

// read returns the run of the named test, given the output and the results stream of its process.
func read(name, output string, stream io.Reader, failed bool) *run {
	seed := new(report.Seed)
	for e := range child.Entries(stream) { // a process that crashed has no result
		seed = cmp.Or(e.Ended, seed)
	}
	r := &run{outcome: None, output: output, fingerprint: fmt.Sprintf("%#x", seed.Fingerprint), steps: int(seed.Steps), virtual: seed.Elapsed}
	r.interrupted = slices.ContainsFunc(seed.Failures, func(f event.Failure) bool { return f.Kind == event.Escape && f.Host == "" })
	if _, of, subtests := outcomes(output); of[name] != "" {
		r.outcome, r.subtests = of[name], slices.Sorted(maps.Keys(subtests))
	}
	if failed {
		r.outcome = Fail
	}
	if r.outcome != Pass {
		r.why = reason(output, seed)
	}
	return r
}

// reason returns a line that explains why a test did not pass.
func reason(output string, seed *report.Seed) string {
	var parts []string
	for _, m := range said.FindAllStringSubmatch(output, 2) {
		parts = append(parts, m[1])
	}
	if m := panicLine.FindString(output); m != "" {
		parts = append(parts, m)
	} else if len(seed.Failures) > 0 {
		parts = append(parts, text.FirstLine(seed.Failures[0].Message))
	}
	for _, gap := range seed.Gaps {
		parts = append(parts, "not simulated: "+gap)
	}
	return text.Shorten(strings.Join(slices.Compact(parts), "; "), 400)
}
