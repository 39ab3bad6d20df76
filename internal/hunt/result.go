package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/rerun"
)

// A Result is the judgement of a record.
type Result struct {
	Report
	record

	origins   map[*ci.Occurrence]*tally // of the findings, except those with faults
	shortened shortened
	warnings  []string
	purpose   string // of the command Next
}

// judge returns the result of a record, given the baseline, which may be nil. It runs nothing and
// changes neither argument, and reads only the source lines by which findings are named.
func judge(rec record, known *baseline) *Result {
	r := &Result{record: rec, origins: map[*ci.Occurrence]*tally{}}
	r.Version, r.Seeds, r.Tests = reportVersion, rec.settings.Seeds.String(), []TestResult{}
	for _, name := range []string{"run", "skip"} {
		if pattern := rec.settings.Flags.Value(name); strings.Contains(pattern, "/") {
			r.Subtests += " " + rerun.Word("-"+name+"="+pattern)
		}
	}
	if p := rec.settings.Shard; p.Divided() {
		r.Shard = fmt.Sprintf("%d/%d", p.N, p.Of)
		r.ShardNotice = rec.settings.ShardNotice
	}
	r.Incomplete, r.Totals = []ci.Omission{}, Totals{Packages: len(rec.packages), Seconds: rec.took.Seconds()}
	for _, o := range rec.omissions {
		r.omit(o)
	}
	if rec.faults != nil {
		r.judgeFaults()
	}
	if rec.requests != nil {
		r.judgeRequests()
	}
	if rec.interrupted {
		r.omit(ci.Omission{Reason: ci.Interrupted, Message: "the hunt was interrupted"})
	}
	r.judgeTests()
	if known != nil {
		r.warnings = append(r.warnings, known.mark(r)...)
	}
	r.reportNotes()
	r.reportUnchecked()
	r.reportInitExits()
	r.listTests()
	r.conclude()
	return r
}

// judgeTests classifies the tests and their failures.
func (r *Result) judgeTests() {
	shared := sharedKindsOf(r.tests)
	for _, t := range r.tests {
		r.Totals.Seeds += int(t.ran)
		if r.addFindings(t, shared); t.covered == nil {
			r.Totals.Tests++
		}
		switch complete := r.checkComplete(t); {
		case len(t.failures)+len(t.races) > 0 || t.covered != nil:
		case !complete:
			r.Totals.Unfinished++
		case t.passed == 0 && len(t.sensitive) == 0:
			r.Totals.Skipped++
		case len(t.inGroup) == 0:
			r.Totals.Clean++
			if slices.ContainsFunc(t.sensitive, (*tally).needsLongStall) {
				r.Totals.TimingSensitive++
			} else if len(t.sensitive) > 0 {
				r.Totals.ClockSensitive++
			}
		}
	}
	for _, g := range r.groups {
		r.checkShuffled(g)
	}
	if s := r.shortened; len(s.tests) > 0 {
		r.Totals.Shortened, r.Totals.FewestSeeds, r.Totals.SecondsForAll = len(s.tests), s.fewest, r.timeForAll().Seconds()
	}
	r.Messages = map[string][]cause.Example{}
	for _, k := range r.kinds() {
		if k.ID == faultRule || r.requests != nil { // those have their order and their entries
			continue
		}
		if rank(k.Findings); k.ID == timingRule { // baselines do not list these
			continue
		}
		for _, f := range k.Findings {
			for _, o := range f.Tests {
				if o.Entry = entry(k.ID, o, f); k.ID == clockRule { // only earlier releases have listed these
					o.Entry = entry("flaky", o, f)
				}
				r.Messages[messagesKey(o)] = r.origins[o].otherMessages()
			}
		}
	}
}

// listTests gives each top-level test its verdict.
func (r *Result) listTests() {
	type name struct{ pkg, test string }
	verdicts := map[name]Verdict{}
	add := func(n name, v Verdict) { verdicts[n] = cmp.Or(verdicts[n], v) }
	for _, k := range r.kinds() {
		for _, f := range k.Findings {
			for _, o := range f.Tests {
				if k.Level != sarif.Warning {
					add(name{o.Package, o.Test}, Verdict(k.ID))
				}
			}
		}
	}
	for _, o := range r.Incomplete {
		switch o.Reason {
		case ci.Unsupported:
			add(name{o.Package, o.Test}, Unsupported)
		case ci.Unfinished:
			add(name{o.Package, o.Test}, Unfinished)
		}
	}
	for _, t := range r.tests {
		if t.covered != nil {
			continue
		}
		v := Passed
		if t.passed == 0 && len(t.sensitive) == 0 {
			v = Skipped
		}
		r.Tests = append(r.Tests, TestResult{t.pkg.ImportPath, t.name, cmp.Or(verdicts[name{t.pkg.ImportPath, t.name}], v), t.ran, t.passed})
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
	o := ci.Omission{Reason: ci.Unfinished, Package: t.pkg.ImportPath, Test: t.name, Message: cmp.Or(t.lost, r.whyStopped()) + ", after " + text.Count(t.ran, "seed")}
	if t.lost == "" && t.stuck() {
		next, _ := r.settings.Seeds.At(t.ran)
		o.Message += fmt.Sprintf("; seed %d was still running after %v, much longer than the others, and may never end\nrerun: %s",
			next, t.overrun.Round(time.Second), t.pkg.rerun(t.request(), next))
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

func (r *Result) whyStopped() string {
	if r.interrupted {
		return errInterrupted.Error()
	}
	return outOfTime
}

// addFindings adds each of a test's tallies to the finding of its kind and cause.
func (r *Result) addFindings(t *Test, shared sharedKinds) {
	add := func(list *[]*ci.Finding, c *tally, ran uint64) {
		var kind report.Flakiness
		if list == &r.Flaky || list == &r.ClockSensitive {
			kind = shared.of(c)
		}
		i := slices.IndexFunc(*list, func(f *ci.Finding) bool { return key(f.Tests[0]) == key(&c.Occurrence) && f.Kind == kind })
		if i < 0 {
			i, *list = len(*list), append(*list, t.pkg.finding(t.name, &c.Failures[0]))
		}
		f, o := (*list)[i], new(c.Occurrence)
		o.Ran, f.Tests, f.Gaps, r.origins[o] = ran, append(f.Tests, o), merge(f.Gaps, c.Gaps), c
		if f.Kind, f.Share = kind, max(f.Share, float64(c.Failed)/float64(max(ran, 1))); kind == report.ByClock {
			f.Chance = max(f.Chance, c.chance())
		}
	}
	ran := t.ran + t.extra
	for _, c := range t.failures {
		switch {
		case c.Needs != nil:
			add(&r.Ordered, c, ran)
		case c.always:
			add(&r.Simulated, c, ran)
		case c.reproduced:
			add(&r.Flaky, c, ran)
		default:
			add(&r.Undecided, c, ran)
		}
	}
	for _, c := range t.races {
		add(&r.Races, c, ran)
	}
	for _, c := range t.sensitive {
		if c.needsLongStall() {
			add(&r.TimingSensitive, c, ran)
		} else {
			add(&r.ClockSensitive, c, ran)
		}
	}
	for _, c := range t.inGroup {
		switch {
		case !c.reproduced:
			add(&r.Undecided, c, c.Ran)
		case c.doubtful:
			add(&r.Flaky, c, c.Ran)
		default:
			add(&r.Ordered, c, c.Ran)
		}
	}
	for _, c := range t.leaks {
		if uint64(c.Failed) < t.leaksChecked && t.passed > 0 {
			add(&r.Left, c, t.leaksChecked)
		}
	}
}

// key is equal for the occurrences of one finding.
func key(o *ci.Occurrence) string { return o.Package + " " + siteOf(&o.Failures[0]) }
