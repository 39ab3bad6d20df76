package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

// A Result is what a hunt has found.
type Result struct {
	settings  Settings
	tests     []*Test
	groups    []*group
	shortened shortened
	warnings  []string

	Status     Status        `json:"status"`
	Incomplete []ci.Omission `json:"incomplete"`

	Flaky     []*ci.Finding `json:"flaky"`     // fail under some seeds, and again when those are run again
	Races     []*ci.Finding `json:"races"`     // reports of the race detector
	Ordered   []*ci.Finding `json:"ordered"`   // fail only after other tests
	Left      []*ci.Finding `json:"left"`      // goroutines that still wait for others after the test, under some seeds
	Undecided []*ci.Finding `json:"undecided"` // fail, but not again under the same seed
	Simulated []*ci.Finding `json:"simulated"` // fail under every seed
	Unbuilt   []string      `json:"unbuilt"`   // packages whose tests do not build or start
	Unended   []string      `json:"unended"`   // tests that did not run under all seeds, and why
	Totals    Totals        `json:"totals"`

	TimingSensitive []*ci.Finding       `json:"timingSensitive"`  // fail only under stalls beyond the default bound
	Faults          []*ci.Finding       `json:"faults,omitempty"` // bugs in the handling of errors, with Settings.Faults
	Substitutions   []wire.Substitution `json:"substitutions,omitempty"`
	Notices         []string            `json:"notices,omitempty"` // the notices, warnings and advice of the text report
}

// Totals count tests by what became of them.
type Totals struct {
	Packages   int     `json:"packages"`
	Tests      int     `json:"tests"`
	Clean      int     `json:"clean"`
	Forced     int     `json:"forced"` // always 0; kept for programs that read it
	Skipped    int     `json:"skipped"`
	Unfinished int     `json:"unfinished"`
	Seeds      int     `json:"seeds"`
	Seconds    float64 `json:"seconds"`

	TimingSensitive int `json:"timingSensitive,omitempty"` // among the clean ones

	Faults *FaultTotals `json:"faults,omitempty"`

	// These describe the tests that ran out of time.
	Shortened     int     `json:"shortened,omitempty"`
	FewestSeeds   uint64  `json:"fewestSeeds,omitempty"`   // of one of them
	SecondsForAll float64 `json:"secondsForAll,omitempty"` // about the -time that gives them all their seeds
}

// judge classifies the tests and their failures.
func (r *Result) judge() {
	for _, t := range r.tests {
		t.setAsideSensitive()
	}
	for _, g := range r.groups {
		g.attribute()
	}
	for _, t := range r.tests {
		r.Totals.Seeds += int(t.ran)
		if r.addFindings(t); t.covered == nil {
			r.Totals.Tests++
		}
		switch complete := r.checkComplete(t); {
		case len(t.failures)+len(t.races) > 0 || t.covered != nil:
		case !complete:
			r.Totals.Unfinished++
		case t.passed == 0:
			r.Totals.Skipped++
		case len(t.inGroup) == 0:
			r.Totals.Clean++
			r.Totals.TimingSensitive += min(len(t.sensitive), 1)
		}
	}
	for _, g := range r.groups {
		r.checkShuffled(g)
	}
	if s := r.shortened; len(s.tests) > 0 {
		r.Totals.Shortened, r.Totals.FewestSeeds, r.Totals.SecondsForAll = len(s.tests), s.fewest, r.timeForAll().Seconds()
	}
	for _, k := range r.kinds() {
		if k.ID == faultRule { // those have their order and their entries
			continue
		}
		if rank(k.Findings); k.ID == timingRule { // baselines do not list these
			continue
		}
		for _, f := range k.Findings {
			for _, o := range f.Tests {
				o.Entry = entry(k.ID, o, f)
			}
		}
	}
}

// rank sorts findings and their tests by the stall that they need, since a real machine has short
// stalls more often than long ones. Unknown stalls come last.
func rank(findings []*ci.Finding) {
	unknown := new(time.Duration(math.MaxInt64))
	byStall := func(a, b *ci.Occurrence) int {
		return cmp.Compare(*cmp.Or(a.Stall, unknown), *cmp.Or(b.Stall, unknown))
	}
	for _, f := range findings {
		slices.SortStableFunc(f.Tests, byStall)
		f.Stall = f.Tests[0].Stall
	}
	slices.SortStableFunc(findings, func(a, b *ci.Finding) int {
		return cmp.Or(byStall(a.Tests[0], b.Tests[0]), cmp.Compare(len(b.Tests), len(a.Tests)), cmp.Compare(key(a.Tests[0]), key(b.Tests[0])))
	})
}

// checkComplete reports whether a test ran as requested, and records an omission if not.
func (r *Result) checkComplete(t *Test) bool {
	if t.over && t.lost == "" {
		return true
	}
	o := ci.Omission{Reason: ci.Unfinished, Package: t.pkg.ImportPath, Test: t.name, Message: cmp.Or(t.lost, outOfTime) + ", after " + text.Count(t.ran, "seed")}
	if t.lost == "" && t.stuck() {
		o.Message += fmt.Sprintf("; seed %d was still running after %v, much longer than the others, and may never end\nrerun: %s",
			t.ran+1, t.overrun.Round(time.Second), t.pkg.rerun(t.request(), t.ran+1))
	}
	r.Unended = append(r.Unended, o.String())
	if t.lost == "" && !t.stuck() {
		if r.shortened.add(t); r.settings.enough(t) {
			return true
		}
		r.shortened.omissions[o] = true
	}
	r.omit(o)
	return false
}

// addFindings adds each of a test's tallies to the finding of its kind and cause.
func (r *Result) addFindings(t *Test) {
	add := func(list *[]*ci.Finding, c *tally, ran uint64) {
		i := slices.IndexFunc(*list, func(f *ci.Finding) bool { return key(f.Tests[0]) == key(&c.Occurrence) })
		if i < 0 {
			i, *list = len(*list), append(*list, t.pkg.finding(t.name, &c.Failures[0]))
		}
		f := (*list)[i]
		c.Ran, f.Tests, f.Gaps = ran, append(f.Tests, &c.Occurrence), merge(f.Gaps, c.Gaps)
	}
	for _, c := range t.failures {
		switch {
		case c.always:
			add(&r.Simulated, c, t.ran)
		case c.reproduced:
			add(&r.Flaky, c, t.ran)
		default:
			add(&r.Undecided, c, t.ran)
		}
	}
	for _, c := range t.races {
		add(&r.Races, c, t.ran)
	}
	for _, c := range t.sensitive {
		add(&r.TimingSensitive, c, t.ran)
	}
	for _, c := range t.inGroup {
		if c.reproduced {
			add(&r.Ordered, c, c.Ran)
		} else {
			add(&r.Undecided, c, c.Ran)
		}
	}
	for _, c := range t.leaks {
		if uint64(c.Failed) < t.leaksChecked && t.passed > 0 {
			add(&r.Left, c, t.leaksChecked)
		}
	}
}

// key is equal for the occurrences of one finding.
func key(o *ci.Occurrence) string { return o.Package + " " + cause(&o.Failures[0]) }

func (r *Result) findings() []*ci.Finding {
	return slices.Concat(r.Flaky, r.Races, r.Ordered, r.Left, r.Undecided, r.Simulated, r.Faults)
}
