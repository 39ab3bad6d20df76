package hunt

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/hunt/onefault"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

// A campaign is the part of a hunt that injects faults.
type campaign struct {
	subjects []*subject
	targets  []onefault.Target
	results  []verdict // of each target

	duplicates bool // see [Settings]

	mu          sync.Mutex
	totals      FaultTotals
	confirmed   map[string]bool
	unconfirmed map[suspicion]confirmation // whose experiments got no verdict
	shown       time.Time                  // progress
}

// A faultRecord holds what a campaign has observed.
type faultRecord struct {
	totals   FaultTotals
	subjects int
	planned  int // points of all shards
	findings []*ci.Finding
	doubts   []doubt
	helpers  []string // files of test helpers, whose calls got no faults
	unlisted int      // tests that fail on a duplicate, without Settings.Duplicates
}

// A suspicion is the cause of a sighting in one test.
type suspicion struct {
	subject *subject
	site    string
}

// huntFaults tries the fault points of the tests that have passed, until timed ends. The runs that have
// ended by then still get their verdicts, unless ctx ends.
func huntFaults(ctx context.Context, timed timeout, settings Settings, all []*subject) *faultRecord {
	c := &campaign{subjects: all, duplicates: settings.Duplicates, confirmed: map[string]bool{}, unconfirmed: map[suspicion]confirmation{}}
	var rules []onefault.Test
	for _, s := range c.subjects {
		rules = append(rules, s.rules)
	}
	plan := onefault.Plan(rules)
	c.targets = slices.DeleteFunc(slices.Clone(plan), func(t onefault.Target) bool { return !settings.Shard.Has(t.Chain) })
	c.results, c.totals.Points = make([]verdict, len(c.targets)), len(c.targets)
	for _, t := range c.targets {
		if t.First {
			c.totals.Chains++
		}
	}
	each(c.batches(), func(batch []int) {
		if timed.Err() == nil {
			c.showProgress(settings, timed.left())
			c.try(ctx, timed, batch)
		}
	})
	var total verdict
	for _, v := range c.results {
		total.sightings, total.doubts = append(total.sightings, v.sightings...), append(total.doubts, v.doubts...)
	}
	rec := &faultRecord{totals: c.totals, subjects: len(all), planned: len(plan), doubts: total.doubts}
	if !settings.Duplicates {
		total.sightings, rec.unlisted = withoutDuplicates(total.sightings)
	}
	rec.findings = faultFindings(ctx, total.sightings)
	rec.totals.LeftOut, rec.helpers = onefault.LeftOut(rules)
	return rec
}

// withoutDuplicates removes the sightings of tests that only fail on a duplicate, and counts those tests.
func withoutDuplicates(all []sighting) (rest []sighting, tests int) {
	failing := map[*subject]bool{}
	for _, x := range all {
		if x.Consequence == onefault.Duplicate {
			failing[x.subject] = true
		} else {
			rest = append(rest, x)
		}
	}
	return rest, len(failing)
}

// judgeFaults adds the findings and omissions of the campaign.
func (r *Result) judgeFaults() {
	rec := r.faults
	r.Totals.Faults = new(rec.totals)
	for _, f := range rec.findings { // a baseline marks the copies
		f = new(*f)
		f.Tests = slices.Clone(f.Tests)
		for i, o := range f.Tests {
			f.Tests[i] = new(*o)
		}
		r.Faults = append(r.Faults, f)
	}
	r.addDoubts(slices.Clone(rec.doubts))
	if rec.unlisted > 0 {
		r.notice("%s failed when a datagram arrived twice; add -duplicates for the list", text.Count(rec.unlisted, "test"))
	}
	if len(rec.helpers) > 0 {
		r.notice("calls by test helpers in these files got no faults:\n    %s", strings.Join(rec.helpers, "\n    "))
	}
	if t := rec.totals; t.ChainsTried < t.Chains && !r.interrupted {
		r.omit(ci.Omission{Reason: ci.Unfinished, Message: fmt.Sprintf("%s got no fault: %s", text.Count(t.Chains-t.ChainsTried, "call chain"), outOfTime)})
	} else if rec.planned == 0 && rec.subjects > 0 {
		r.omit(ci.Omission{Reason: ci.NoPoints, Message: "expected tests in which non-test code uses files or sockets, found none"})
	}
}

// batches divides the positions of the targets among processes, which are expensive to start if the
// tests have servers. A batch is of one package, and comes at the turn of its first target.
func (c *campaign) batches() (list [][]int) {
	const mostTargets, mostTime = 12, 3 * time.Second
	type group struct {
		pkg   *pkg
		first bool
	}
	latest, costs := map[group]int{}, []time.Duration(nil)
	for i, t := range c.targets {
		s := c.subjects[t.Test]
		n, ok := latest[group{s.pkg, t.First}]
		if !ok || len(list[n]) == mostTargets || costs[n]+s.perSeed > mostTime {
			n, list, costs = len(list), append(list, nil), append(costs, 0)
		}
		latest[group{s.pkg, t.First}], list[n], costs[n] = n, append(list[n], i), costs[n]+s.perSeed
	}
	return list
}

// try runs each fault of a batch's targets while timed lasts, and records the confirmed findings.
func (c *campaign) try(ctx, timed context.Context, batch []int) {
	var (
		variants []wire.Variant
		slowest  time.Duration
		s        *subject
	)
	for _, i := range batch {
		s = c.subjects[c.targets[i].Test]
		for _, f := range c.targets[i].Faults {
			variants, slowest = append(variants, s.variant(wire.Faults{Fault: f, Patience: shortPatience})), max(slowest, s.perSeed)
		}
	}
	results := s.runAll(timed, variants, slowest)
	for _, i := range batch {
		t, runs := c.targets[i], map[wire.FaultKind]*seed{}
		if len(results) < len(t.Faults) {
			return
		}
		for _, f := range t.Faults {
			runs[f.Kind], results = results[0], results[1:]
		}
		v := &c.results[i]
		for _, f := range t.Faults {
			v.judge(ctx, c.subjects[t.Test], t.Point, f, runs, func(x sighting) confirmation { return c.confirm(ctx, x) })
		}
		if ctx.Err() != nil { // the experiments were cut short
			*v = verdict{}
			return
		}
		c.count(t, v.doubts)
	}
}

func (c *campaign) count(t onefault.Target, doubts []doubt) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.totals.Tried++; t.First {
		c.totals.ChainsTried++
	}
	for _, f := range t.Faults {
		if c.totals.Runs++; slices.ContainsFunc(doubts, func(d doubt) bool { return d.fault == f && d.incomplete }) {
			c.totals.Unjudged++
		}
	}
}

// confirm is like [sighting.confirm], but skips the experiments for a cause that is already reported.
func (c *campaign) confirm(ctx context.Context, x sighting) confirmation {
	key := suspicion{x.subject, x.Site()}
	c.mu.Lock()
	confirmed, result := c.confirmed[key.site], c.unconfirmed[key]
	c.mu.Unlock()
	if confirmed || x.Consequence == onefault.Duplicate && !c.duplicates { // progress does not count those
		return confirmation{stands: true}
	} else if result.incomplete {
		return result
	}
	result = x.confirm(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	if result.stands {
		c.confirmed[key.site] = true
	} else if result.incomplete {
		c.unconfirmed[key] = result
	}
	return result
}

//dst:ignore wallclock a command, outside of worlds
func (c *campaign) showProgress(s Settings, left time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.shown) >= progressInterval && left > 0 {
		c.shown = time.Now()
		fmt.Fprintf(s.Progress, "trying %s; %d tried and %s so far; %v left\n",
			text.Count(c.totals.Points, "fault point"), c.totals.Tried, text.Count(len(c.confirmed), "finding"), left.Round(time.Second))
	}
}

// summary returns the last lines of a report.
func (t *FaultTotals) summary(findings int) string {
	parts := []string{fmt.Sprintf("tried %d of %s, on %d of %s, in %s", t.Tried, text.Count(t.Points, "fault point"),
		t.ChainsTried, text.Count(t.Chains, "call chain"), text.Count(t.Runs, "run"))}
	if t.Unjudged > 0 {
		parts = append(parts, fmt.Sprintf("%d of them without a verdict", t.Unjudged))
	}
	line := strings.Join(parts, ", ") + ": " + text.Count(findings, "finding")
	if t.LeftOut > 0 {
		return "left out " + text.Count(t.LeftOut, "fault point") + " of test code\n" + line
	}
	return line
}
