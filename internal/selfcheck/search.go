package selfcheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

// A value may vary so rarely that the references do not show it. So a wrong answer counts only if it recurs
// in each repetition of its trial, and in none of many runs of the nearest reference. Whatever the odds of
// such a value, it passes that test less than once in 10,000 times.
const (
	repetitions = 5
	fewRuns     = 2
	manyRuns    = 10
)

// Race holds each disturbed call of a plan at its spots, while the others run.
func (l *Lab) Race(p Plan) {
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
		trials = append(trials, trialsOf(race, e.from+i, spots)...)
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

// search runs a sample of some trials. It takes those of one function together, so that a saved failure, which
// names the function, still has its trial when lines have moved.
func (e *experiment) search(trials []*trial) {
	const ownWeight = 8 // the service's own code is likelier to be wrong than its libraries
	groups := map[string][]*trial{}
	ranks := map[string]uint64{}
	for _, t := range trials {
		frame := event.Innermost(t.fork)
		subject := fmt.Sprintf("%s of %q in %s, call", t.kind.name, e.calls[t.step].Name, frame.Declaration())
		if t.kind == powerLoss { // its fix may change the function
			subject = fmt.Sprintf("power loss after %q, call", e.calls[t.step].Name)
		}
		groups[subject] = append(groups[subject], t)
		ranks[subject] = e.hash(subject)
		if frame.InMainModule() || t.kind == powerLoss {
			ranks[subject] /= ownWeight
		}
	}
	byRank := func(a, b string) int { return cmp.Or(cmp.Compare(ranks[a], ranks[b]), cmp.Compare(a, b)) }
	left := e.Trials
	for _, subject := range slices.SortedFunc(maps.Keys(groups), byRank) {
		if left <= 0 || !e.keeps(subject, 1) {
			continue
		}
		for _, t := range groups[subject] {
			left--
			if e.isWrong(t) {
				e.confirm(e.locate(t))
			}
		}
	}
	if !e.isOver() {
		e.doing = nil
	}
}

// isWrong runs a trial, unless it has run.
func (e *experiment) isWrong(t *trial) bool {
	if t.run == nil && !e.isOver() {
		t.run = e.disturb(t)
		t.wrong = e.judge(t.run, fewRuns)
	}
	return t.wrong != nil
}

// locate returns the trial that stands for a wrong one. A bug leaves a window between two operations, and a
// disturbance anywhere in it shows the bug. Whichever calls have led there, the window has the same last spot
// with the shortest fork.
func (e *experiment) locate(t *trial) *trial {
	i := slices.Index(t.series, t)
	if i < 0 {
		return t
	}
	later := t.series[i+1:]
	earlier := slices.Clone(t.series[:i])
	slices.Reverse(earlier)
	isShorter := func(u *trial) bool { return len(u.fork) < len(t.fork) }
	isNoLonger := func(u *trial) bool { return len(u.fork) <= len(t.fork) && u.place() != t.place() }
	for _, next := range []*trial{first(later, isShorter), first(earlier, isShorter), first(later, isNoLonger)} {
		if next != nil && e.isWrong(next) {
			return e.locate(next)
		}
	}
	return t
}

func first(list []*trial, wanted func(*trial) bool) *trial {
	i := slices.IndexFunc(list, wanted)
	if i < 0 {
		return nil
	}
	return list[i]
}

// confirm repeats a trial, and reports it if one answer is wrong each time.
func (e *experiment) confirm(t *trial) {
	if slices.Contains(e.reported, t.origin()) {
		return
	}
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
	e.reported = append(e.reported, t.origin())
	e.Found(e.finding(t))
}
