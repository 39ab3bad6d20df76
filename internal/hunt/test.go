package hunt

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/rerun"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report"
)

// A Test holds the results of a top-level test.
type Test struct {
	pkg     *pkg
	name    string
	pattern string // of -run, for this test and its selected subtests
	skip    string // the pattern of -skip

	// If a subtest always ends the process, another Test skips it and runs the remaining ones.
	covered map[string]bool // in such a remainder: the cases that earlier Tests report

	ran, passed, leaksChecked       uint64 // seeds
	extra                           uint64 // further seeds, in search of a failure that a group had
	ordinary                        uint64 // seeds that have passed in an ordinary executable
	callsC                          bool
	countsAllocs                    bool
	cases                           map[string]caseCount
	failed, raced                   []sample
	failures, races, leaks, inGroup []*tally
	sensitive                       []*tally // failures and races that need long stalls, a rare moment or a past date
	suspect                         bool     // it has failed alone, under ordinary stalls
	unset                           []string // see wire.Facts
	notes                           wire.Notes
	initExit                        string          // see wire.Facts; "" unless all seeds have one
	clean                           *wire.Aftermath // of its run without a fault, or nil
	guess                           guess           // for which pkg is a variant, or nil
	search                          *search         // for what it lacks, or nil

	connections []protocol.Transcript // of its latest seed, under Settings.Record

	cost
	lost     string // why it did not run under all seeds
	over     bool
	hopeless bool // so far it has failed under every seed, and so have all its subtests
	survived bool // some seed did not crash the test binary or exhaust a resource
}

// A caseCount counts the seeds of a [wire.Case].
type caseCount struct{ ran, passed, skipped, fatal uint64 }

func (t *Test) request() wire.Request {
	req := wire.Request{Test: t.name, Pattern: t.pattern, Skip: t.skip, Stalls: t.pkg.settings.Stalls, Record: t.pkg.settings.Record != ""}
	if t.pkg.settings.Faults {
		req.Faults = &wire.Faults{Patience: shortPatience}
	}
	return req
}

// add records the result of the next seed.
func (t *Test) add(s *seed) {
	if t.ran++; t.cases == nil {
		t.cases = map[string]caseCount{}
	}
	if s.verdict == report.Passed {
		if t.passed++; s.Ordinary {
			t.ordinary++
		}
	}
	t.callsC = t.callsC || s.Ordinary
	t.countsAllocs = t.countsAllocs || s.CountsAllocs
	t.survived = t.survived || s.failure == nil || s.verdict != report.Crashed && s.failure.Kind != event.Runaway && s.InitExit == ""
	before := len(t.failed) + len(t.raced)
	t.unset = merge(t.unset, s.Unset)
	t.note(s)
	t.clean, t.connections = s.Aftermath, s.Connections
	if t.ran == 1 || s.InitExit == "" {
		t.initExit = s.InitExit
	}
	results := s.results(t.name)
	ended := !slices.ContainsFunc(results, func(c wire.Case) bool { return c.Fatal })
	for _, c := range results {
		if c.Failure != nil {
			s.failedCases++
		}
		if !t.covered[c.Name] {
			t.addCase(s, c, ended)
		}
	}
	for _, c := range s.Races {
		if !t.covered[c.Name] {
			t.raced = append(t.raced, sample{s, c})
		}
	}
	t.suspect = t.suspect || len(t.failed)+len(t.raced) > before && !s.long()
	if s.LeaksChecked && s.verdict != report.Failed { // t.Fatal skips the rest of the test
		t.leaksChecked++
		for _, leak := range s.Leaks {
			t.count(&t.leaks, t.name, sample{s, wire.Case{Name: t.name, Failure: &leak}})
		}
	}
	s.Cases = nil // samples keep the seed, and a suite may have thousands of cases
}

// addCase counts a case. Unless all cases of the seed have ended, one without a result may not have
// been skipped.
func (t *Test) addCase(s *seed, c wire.Case, ended bool) {
	n := t.cases[c.Name]
	if n.ran++; c.Passed {
		n.passed++
	} else if c.Failure == nil && ended {
		n.skipped++
	}
	if c.Fatal {
		n.fatal++
	}
	if t.cases[c.Name] = n; c.Failure != nil {
		t.failed = append(t.failed, sample{s, c})
	}
}

// checked reports whether the test, or one of the subtests of a failing test, has passed. A
// failure that other seeds skip is a result too.
func (t *Test) checked() bool {
	for name, n := range t.cases {
		if name != t.name && n.passed > 0 && len(t.failed) > 0 {
			return true
		}
	}
	return t.passed > 0 || len(t.raced)+len(t.sensitive) > 0 ||
		slices.ContainsFunc(t.failed, func(s sample) bool { return t.cases[s.Name].skipped > 0 })
}

// remainder returns a Test for the subtests after one that has ended the process under every seed
// that reached it, or nil.
func (t *Test) remainder() *Test {
	rest := &Test{pkg: t.pkg, guess: t.guess, search: t.search, name: t.name, pattern: t.pattern, covered: map[string]bool{}}
	maps.Copy(rest.covered, t.covered)
	for _, name := range slices.Sorted(maps.Keys(t.cases)) {
		n := t.cases[name]
		if name != t.name && n.fatal == n.ran && 2*n.ran > t.ran {
			rest.skip = strings.TrimPrefix(t.skip+"|"+rerun.RunPattern(name), "|")
		}
		rest.covered[name] = rest.covered[name] || n.passed > 0
	}
	for _, s := range t.failed {
		rest.covered[s.Name] = true
	}
	if rest.skip == "" {
		return nil
	}
	return rest
}

// merge returns the sorted union of two lists.
func merge[T cmp.Ordered](a, b []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}
