package selfcheck

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A value may vary so rarely that the references do not show it. So a wrong answer counts only if it recurs
// in each repetition of its trial, and in none of many runs of the nearest references. Whatever the odds of
// such a value, it passes that test less than once in 10,000 times.
const (
	repetitions = 5
	fewRuns     = 2
	manyRuns    = 10
)

// Race holds each disturbed call of a plan at its spots, while the others run.
func (l *Lab) Race(p Plan) { l.race(p, race, lastingRace) }

// race is Race with some of its kinds. A restart can show nothing new unless the call changes a file.
func (l *Lab) race(p Plan, kinds ...*kind) {
	e := l.newExperiment(p)
	var trials []*trial
	for i, c := range p.Disturbed {
		if slices.Index(p.Disturbed, c) < i {
			continue
		}
		spots, ok := e.survey(e.from+i, race.ops)
		if !ok {
			return
		}
		suitable := kinds
		if lastChange(spots).op == 0 {
			suitable = []*kind{race}
		}
		for _, k := range suitable {
			trials = append(trials, trialsOf(k, e.from+i, spots)...)
		}
	}
	e.search(trials)
}

// Fail injects faults into the one disturbed call of a plan.
func (l *Lab) Fail(p Plan) {
	e, call := l.newExperiment(p), p.Disturbed[0]
	spots, ok := e.survey(e.from, point.Changes|point.Read|point.Send)
	if !ok || l.world.FaultFree {
		return
	}
	var trials []*trial
	if l.Durable && !call.IsRead {
		trials = append(trials, &trial{spot: lastChange(spots), kind: powerLoss, step: e.from})
	}
	if !call.NotAtomic {
		for _, k := range []*kind{diskError, lastingDiskError, outage, lostResponse} {
			trials = append(trials, trialsOf(k, e.from, spots)...)
		}
		crashes := trialsOf(crash, e.from, spots)
		trials = append(trials, crashes[min(1, len(crashes)):]...) // before the first, the call has had no effect
	}
	e.search(trials)
}

// A group holds the trials of one kind and call whose places are in one function.
type group struct {
	trials   []*trial
	subject  string // the kind and the call
	function string // or "" for libraries and shared code, which have most spots and fewest bugs
}

func (e *experiment) groupsOf(trials []*trial) (groups []*group) {
	for _, t := range trials {
		g := &group{subject: fmt.Sprintf("%s for %q, series", t.kind.name, e.calls[t.step].Name)}
		if !t.isShared && t.place() == event.Innermost(t.fork) && t.kind != powerLoss {
			g.function = "in " + t.place().Declaration()
		}
		i := slices.IndexFunc(groups, func(other *group) bool { return other.subject == g.subject && other.function == g.function })
		if i < 0 {
			i = len(groups)
			groups = append(groups, g)
		}
		groups[i].trials = append(groups[i].trials, t)
	}
	return groups
}

// search runs a sample of some trials. Minimization removes the other kinds, and also the limit. So a saved
// failure tries all of the service's own lines, wherever an edit has moved its bug.
func (e *experiment) search(trials []*trial) {
	left, perRest := e.Trials, e.Trials/8
	if !e.keeps("limit on the trials of "+text.Count(e.to-e.from, "call")+", plan", 1) {
		left, perRest = len(trials), e.Trials
	}
	isKept := map[string]bool{}
	groups := filter(e.groupsOf(trials), func(g *group) bool {
		if _, known := isKept[g.subject]; !known {
			isKept[g.subject] = e.keeps(g.subject, 1)
		}
		return isKept[g.subject]
	})
	rank := func(g *group) uint64 { return e.hash(g.subject, g.function) >> 32 * uint64(len(g.trials)) } // a large group would take all
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Compare(rank(a), rank(b)) })
	for _, g := range groups {
		if g.function != "" && left > 0 {
			left -= len(g.trials)
			e.try(g.trials)
		}
	}
	for _, g := range filter(groups, func(g *group) bool { return g.function == "" }) {
		draws := rand.New(sched.NewStream(e.hash(g.subject))) //nolint:gosec // it follows from the seed
		draws.Shuffle(len(g.trials), func(i, j int) { g.trials[i], g.trials[j] = g.trials[j], g.trials[i] })
		e.try(g.trials[:min(len(g.trials), perRest)])
	}
	if !e.isOver() {
		e.world.Run.Calls = nil
	}
}

func (e *experiment) try(trials []*trial) {
	for _, t := range trials {
		if e.isWrong(t) && !slices.ContainsFunc(e.confirmed, func(c *trial) bool { return e.looksAlike(t, c) }) {
			e.confirm(e.locate(t))
		}
	}
}

// looksAlike reports whether a trial has the wrong answer of an earlier one, and so probably its cause.
func (e *experiment) looksAlike(t, earlier *trial) bool {
	step := earlier.wrong[0]
	sameBugs := t.kind.isAfterAnswer() == earlier.kind.isAfterAnswer()
	return sameBugs && slices.Contains(t.wrong, step) && e.text(t.run.outcomes[step]) == e.text(earlier.run.outcomes[step])
}

// isWrong runs a trial, unless it has run, and reports whether it has a wrong answer.
func (e *experiment) isWrong(t *trial) bool {
	if t.run == nil && !e.isOver() {
		e.Tried++
		t.run = e.disturb(t)
		t.wrong = e.judge(t.run, fewRuns)
	}
	return t.wrong != nil
}

// confirm repeats a trial, and reports it if one answer is wrong each time.
func (e *experiment) confirm(t *trial) {
	if slices.Contains(e.reported, t.origin()) {
		e.confirmed = append(e.confirmed, t)
		return
	}
	e.sampleSlowly(t)
	runs := fewRuns
	for range repetitions {
		t.run = e.disturb(t)
		again := e.judge(t.run, runs)
		t.wrong = slices.DeleteFunc(t.wrong, func(step int) bool { return !slices.Contains(again, step) })
		if len(t.wrong) == 0 {
			t.wrong = nil
			return
		}
		runs = manyRuns
	}
	e.confirmed = append(e.confirmed, t)
	e.reported = append(e.reported, t.origin())
	e.Found(e.finding(t))
}
