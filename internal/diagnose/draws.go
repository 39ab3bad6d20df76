package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

const (
	controlSchedules = 8  // the default one and random ones, under all of which draws must decide
	redraws          = 30 // tried in search of one that passes
)

// explainDraws looks for the map iterations and random numbers that decide the failure. A rerun
// that passes with other draws is not enough, since those may only shift a race. So the failing
// draws must fail, and the changed ones must not, under several schedules without faults or stalls.
func (q *inquiry) explainDraws() {
	if q.Failed.Opaque {
		return
	}
	log, failing := new(drawLog), trial.Input{Plan: new(q.search.Plan())}
	if !q.search.Fails(q.observed(failing, log.record)) || len(log.sites) == 0 && q.search.Faults() > 0 {
		return
	}
	q.generators = slices.ContainsFunc(log.sites, func(s drawSite) bool { return s.source == sched.Generator })
	controls := q.controls()
	for _, req := range controls {
		if r := q.replayed(req, log, redraw{}); !q.search.Fails(r) {
			if r.Passed {
				q.suspected = report.BySchedule
			}
			return
		}
	}
	for _, d := range q.otherStarts() {
		if q.replayed(trial.Input{Plan: controls[0].Plan, Change: trial.Change{Shift: d}}, log, redraw{}).Passed {
			q.suspected = report.ByClock
			return
		}
	}
	passes := func(r redraw) bool { return q.replayed(controls[0], log, r).Passed }
	fix, ok := findRedraw(q.varying(log), passes)
	if !ok {
		return
	}
	fix.sites = shrink.Needed(fix.sites, func(sites []drawSite) bool { return passes(redraw{sites, fix.salt}) })
	for _, req := range controls[1:] {
		if q.search.Fails(q.replayed(req, log, fix)) {
			q.suspected = report.BySchedule
			return
		}
	}
	v := q.drawEvidence(fix.sites)
	if q.isJitter(*controls[0].Plan, log, fix) {
		q.suspected = report.BySchedule
		v.Clause = "goroutines ran in a particular order, after delays that they drew in " + fix.sites[0].place
	}
	q.add(v)
}

// isJitter reports whether a change is to a line at which several goroutines draw how long they wait.
// Such draws only choose an order of goroutines, which a real machine could choose without them.
func (q *inquiry) isJitter(p trial.Plan, log *drawLog, fix redraw) bool {
	draws := log.drawn[fix.sites[0]]
	if len(fix.sites) > 1 || fix.sites[0].source != sched.Number ||
		!slices.ContainsFunc(draws, func(d sched.Draw) bool { return d.Goroutine != draws[0].Goroutine }) || !q.search.HasTime() {
		return false
	}
	p.Focus.Log = true
	operations := func(r redraw) []sched.Operation {
		hooks := trial.Hooks{Draws: func() sched.DrawObserver { return log.replay(r) }}
		return q.search.Observe(trial.Request{Input: trial.Input{Plan: &p}, Hooks: hooks}).Operations()
	}
	// The first effect of another delay is that a goroutine wakes up at another time.
	const slack = 2 * time.Microsecond // for computing with other values
	failing, passing := operations(redraw{}), operations(fix)
	for i := range min(len(failing), len(passing)) {
		a, b := failing[i], passing[i]
		if shifted := time.Duration(a.When-b.When).Abs() > slack; shifted || a.At != b.At {
			return shifted && a.At.Wake != 0 && b.At.Wake != 0
		}
	}
	return false
}

// drawn reports whether draws are known to decide the failure. The minimized run may then have kept
// faults, stalls or a random schedule, but only because removing them changes its draws.
func (q *inquiry) drawn() bool {
	return slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.MapOrder || v.Topic == report.Random })
}

// observed runs a request in this process with an observer of its draws. The summary is zero if
// time has run out.
func (q *inquiry) observed(req trial.Input, observer func() sched.DrawObserver) trial.Summary {
	if !q.search.HasTime() {
		return trial.Summary{}
	}
	return q.search.Observe(trial.Request{Input: req, Hooks: trial.Hooks{Draws: observer}}).Summary()
}

func (q *inquiry) replayed(req trial.Input, log *drawLog, r redraw) trial.Summary {
	return q.observed(req, func() sched.DrawObserver { return log.replay(r) })
}

// controls returns the search's run without faults and stalls, under several schedules. The first
// has the default one.
func (q *inquiry) controls() (list []trial.Input) {
	plain := q.search.Plan()
	for c := range sched.ChooseStall + 1 {
		if !shrink.Timing(c) && c != sched.ChooseOperation {
			plain = shrink.Only(plain, c, nil)
		}
	}
	for n := range uint64(controlSchedules) {
		p := plain
		if p.Calm, p.Deviations, p.Salt = nil, nil, p.Salt+n; n == 0 {
			p.Calm = shrink.DefaultSchedule()
		}
		list = append(list, trial.Input{Plan: &p})
	}
	return list
}

// varying returns the sites of a log, without the generators that get the same seed in a run with
// other random numbers and another time.
func (q *inquiry) varying(log *drawLog) []drawSite {
	other := new(drawLog)
	if q.generators {
		req := q.controls()[0]
		req.Plan.Focus.Noise, req.Change.Shift = 1, append(q.otherStarts(), 0)[0]
		q.observed(req, other.record)
	}
	return filter(log.sites, func(s drawSite) bool {
		// A run that ends sooner or later than the logged one seeds fewer or more generators.
		lacks := func(a, b *drawLog) bool {
			seeds := map[uint64]bool{}
			for _, d := range a.drawn[s] {
				seeds[d.Value] = true
			}
			return slices.ContainsFunc(b.drawn[s], func(d sched.Draw) bool { return !seeds[d.Value] })
		}
		return s.source != sched.Generator || lacks(log, other) && lacks(other, log)
	})
}

// findRedraw returns a change under which the run passes. It tries maps and numbers apart first, so
// that the kind of the cause is known even if there is no time to find its site.
func findRedraw(sites []drawSite, passes func(redraw) bool) (redraw, bool) {
	groups := [][]drawSite{
		filter(sites, func(s drawSite) bool { return s.source == sched.MapOrder }),
		filter(sites, func(s drawSite) bool { return s.source != sched.MapOrder }),
	}
	if groups = filter(groups, func(g []drawSite) bool { return len(g) > 0 }); len(groups) > 1 {
		groups = append(groups, sites)
	}
	for n := 0; n < redraws && len(groups) > 0; n++ {
		if r := (redraw{groups[n%len(groups)], firstSalt + uint64(n/len(groups))}); passes(r) {
			return r, true
		}
	}
	// Other draws at some sites may make every run fail in another way.
	for n := 0; n < redraws/2 && len(sites) > 1; n++ {
		i := len(sites) - 1 - n%len(sites)
		if r := (redraw{sites[i : i+1], firstSalt + uint64(n/len(sites))}); passes(r) {
			return r, true
		}
	}
	return redraw{}, false
}

// drawEvidence says that the test passes with other draws at some sites.
func (q *inquiry) drawEvidence(sites []drawSite) report.Evidence {
	const most = 3
	v := report.Evidence{Topic: report.MapOrder, Proof: report.Required}
	var clauses []string
	for _, s := range sites {
		if s.source != sched.MapOrder {
			v.Topic = report.Random
		}
		v.Places = append(v.Places, s.line)
		clauses = append(clauses, map[sched.DrawSource]string{
			sched.MapOrder:  "a map was iterated in a particular order in ",
			sched.Number:    "a particular random number was drawn in ",
			sched.Generator: "a random number generator got a particular seed in ",
		}[s.source]+s.place)
	}
	if v.Clause = strings.Join(last(clauses, most), ", and "); len(sites) > most {
		v.Clause += ", and likewise in " + text.Count(len(sites)-most, "more place")
	}
	if q.search.Expired() && len(sites) > 1 {
		v.Clause += " (time ran out, so some of these may not matter)"
	}
	v.Details = []string{
		"the test passes if only that changes",
		fmt.Sprintf("otherwise it fails under %d of %[1]d schedules, without random faults or stalls", controlSchedules),
	}
	return v
}

// flakiness returns the kind of a failure that needs no random fault, from its sorted evidence.
func (q *inquiry) flakiness() report.Flakiness {
	if q.search.Faults() > 0 && !q.drawn() {
		return ""
	}
	for _, v := range q.evidence {
		switch {
		case v.Proof != report.Required:
		case v.Topic == report.MapOrder:
			return report.ByMapOrder
		case v.Topic == report.Random:
			return cmp.Or(q.suspected, report.ByRandom)
		case v.Topic == report.Clock:
			return report.ByClock
		case v.Topic == report.Quirk:
			return report.ByQuirk
		case v.Select:
			return report.BySelect
		case v.Topic == report.Schedule, v.Topic == report.Stall:
			return report.BySchedule
		}
	}
	return q.suspected // evidence about timing proves nothing here, since its reruns have other draws too
}
