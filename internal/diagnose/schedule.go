package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

const (
	maxRaces       = 3  // reported: the latest of those with most lines in the program
	otherSchedules = 12 // tried in search of one that passes
	confirmations  = 4  // needed under other random numbers, in three times as many attempts
)

// narrowSchedule reduces the failing schedule to a few deviations from the default one. It reports
// whether the search's plan may have changed.
func (q *inquiry) narrowSchedule() bool {
	if hasDefaultSchedule(q.search.Plan()) && len(q.search.Plan().Deviations) == 0 {
		return false
	}
	q.allow(scheduleShare, q.search.Runs()+evidenceRuns)
	n := narrowing{q, q.search.Plan(), q.search.Fails}
	n.narrow()
	if r := q.search.Run(trial.Input{Plan: new(n.plan)}); q.search.Fails(r) {
		q.search.Accept(n.plan, r.Decisions)
		q.search.Refine() // some decisions were needed only to keep the random schedule in place
		n.plan = q.search.Plan()
	}
	n.sharpen()
	q.search.Accept(n.plan, q.search.Made())
	q.allow(1, q.search.Runs()+evidenceRuns)
	return true
}

// explainSchedule adds evidence about the order of goroutines.
func (q *inquiry) explainSchedule() {
	if !q.scheduleMatters() {
		return
	}
	n := narrowing{q, q.search.Plan(), q.search.Fails}
	if hasDefaultSchedule(n.plan) && len(n.plan.Deviations) == 0 {
		q.explainDefaultSchedule()
		return
	}
	before := len(q.evidence)
	races := filter(n.races(), q.concerns)
	slices.SortStableFunc(races, func(a, b race) int { return cmp.Compare(a.lines(), b.lines()) })
	if q.onlySetTiming(n.plan, races) {
		races = nil
	}
	for _, r := range slices.Backward(last(races, maxRaces)) {
		if q.independentOfNoise(n.plan, r.other, r.At) && q.prove(trial.Input{Plan: &r.other}) == report.Required {
			q.addRace(r)
		}
	}
	p := n.defaultFrom(0)
	if len(q.evidence) == before {
		p.Deviations = nil
	}
	if q.prove(trial.Input{Plan: &p}) == report.Required {
		q.add(report.Evidence{
			Topic: report.Timing, Proof: report.Required, Vague: true,
			Clause: "the run had a particular schedule, which also affects timing, map order and random numbers",
		})
	}
}

// explainDefaultSchedule looks for a schedule that passes, if nothing else explains the failure.
func (q *inquiry) explainDefaultSchedule() {
	if slices.ContainsFunc(q.evidence, func(e report.Evidence) bool {
		return e.Proof == report.Required && e.Topic != report.Timing && e.Topic != report.Workload
	}) {
		return
	}
	var others []trial.Input
	for salt := range uint64(otherSchedules) {
		p := q.search.Plan()
		p.Calm, p.Salt = nil, p.Salt+salt
		others = append(others, trial.Input{Plan: &p})
	}
	if len(q.inputs.Keys) > 0 && q.failsUnderMost(others) {
		return
	}
	for len(others) > 0 && !q.search.Run(others[0], others[1:]...).Passed {
		others = others[1:]
	}
	if len(others) == 0 {
		return
	}
	n := narrowing{q, *others[0].Plan, func(s trial.Summary) bool { return s.Passed }}
	n.narrow()
	if n.plan.Calm, n.plan.Salt = shrink.DefaultSchedule(), q.search.Plan().Salt; !n.try(n.plan) {
		return
	}
	n.sharpen()
	// Only the earliest deviation departs from the failing run itself.
	races := n.races()
	isDescribed := len(races) > 0 && len(races) == len(n.plan.Deviations)
	if !isDescribed || !q.concerns(races[0]) || q.onlySetTiming(q.search.Plan(), races) {
		return
	}
	if q.independentOfNoise(q.search.Plan(), n.plan, races[0].At) {
		q.prove(trial.Input{Plan: &n.plan})
		q.addDefaultRace(races[0], len(races)-1)
	}
}

// failsUnderMost reports whether at most one of the first few other schedules passes. That one only happens
// to avoid a bug which the test's inputs explain.
func (q *inquiry) failsUnderMost(schedules []trial.Input) bool {
	const tried = 4
	passed := 0
	for i := range tried {
		if q.search.Run(schedules[i], schedules[i+1:]...).Passed {
			passed++
		}
	}
	return passed <= 1
}

// A race is what a deviation changes: the order of two operations, or the case of a select.
type race struct {
	sched.Deviation
	contested operation  // of the goroutine that deviates
	rival     operation  // that has to overtake contested; for a select, the select itself
	until     *operation // that ends the delay, or nil
	began     int64      // virtual time
	other     trial.Plan // the nearest plan with another outcome
}

func (r race) lines() int { return min(len(r.contested.stack), 1) + min(len(r.rival.stack), 1) }

// concerns reports whether a race can help to understand the failure. Many orderings in a library only lead a
// request to the line that panics.
func (q *inquiry) concerns(r race) bool {
	isNear := func(o operation) bool {
		line := event.Innermost(o.stack)
		return line.InMainModule() || line.SharesModule(q.failure.Place)
	}
	return q.failure.Kind != event.Panic || isNear(r.contested) || isNear(r.rival)
}

// races describes the deviations in chronological order, omitting those that it cannot.
func (n *narrowing) races() (list []race) {
	for i, d := range n.plan.Deviations {
		contested, ok := n.contested(i, false)
		run := n.focused(n.plan, sched.Focus{At: d.At, Log: true})
		ops := run.Operations()
		if j := indexAt(ops, d.At); d.Case != 0 {
			ops = ops[max(j, 0) : j+1]
		} else if j >= 0 {
			ops = ops[:j]
		}
		if !ok || len(ops) == 0 {
			continue
		}
		// The rival is the operation before which the delay must not end.
		until := func(j int) trial.Plan { return replace(n.plan, i, sched.Deviation{At: d.At, Until: ops[j].At}) }
		j := n.boundary(len(ops)-1, -1, until)
		if d.Case == 0 && !n.wanted(n.search.Run(trial.Input{Plan: new(until(j))})) {
			continue // it lies beyond the log, or only the time that passes matters
		}
		r := race{d, operationOf(run, contested), operationOf(run, ops[j]), nil, ops[0].When, replace(n.plan, i)}
		if k := indexAt(ops, d.Until); k >= 0 {
			r.until = new(operationOf(run, ops[k]))
		}
		if j > 0 && n.search.Run(trial.Input{Plan: new(until(j - 1))}).Passed {
			r.other = until(j - 1)
		}
		list = append(list, r)
	}
	slices.SortStableFunc(list, func(a, b race) int { return cmp.Compare(a.began, b.began) })
	return list
}

// onlySetTiming reports whether races long before the failure have merely made later events coincide.
// The damage of a real race lasts under other timings of the rest of the run.
func (q *inquiry) onlySetTiming(failing trial.Plan, races []race) bool {
	const distant = 5 * time.Second
	const attempts, enough = 5, 2
	var ended time.Duration
	for _, r := range races {
		ended = max(ended, time.Duration(r.rival.When-sched.Epoch)+longWait)
	}
	isDistant := q.failure.At-q.failure.Waited-ended >= distant
	if len(races) == 0 || !isDistant || !q.search.HasTime() {
		return false
	}
	steps := q.search.Observe(trial.Request{Input: trial.Input{Plan: &failing, Horizon: ended}}).Steps()
	randomLater := failing
	randomLater.Calm = nil
	for _, span := range failing.Calm {
		if span[0] < steps {
			randomLater.Calm = append(randomLater.Calm, [2]uint64{span[0], min(span[1], steps)})
		}
	}
	recurred := 0
	for n := uint64(1); n <= attempts && recurred < enough; n++ {
		if q.search.Fails(q.search.Run(trial.Input{Plan: &randomLater, From: ended, Future: n})) {
			recurred++
		}
	}
	return recurred < enough
}

// independentOfNoise reports whether two plans, which differ from a position on, still fail and pass
// when the program gets other random numbers from there. Reordering goroutines changes those too.
// It returns false once time has run out, so the result of an unfinished search is never reported.
func (q *inquiry) independentOfNoise(failing, passing trial.Plan, at sched.Position) bool {
	confirmed := 0
	for noise := uint64(1); noise <= 3*confirmations && confirmed < confirmations; noise++ {
		f := sched.Focus{At: at, Noise: noise}
		if q.search.Fails(q.focused(passing, f).Summary()) {
			return false
		}
		if q.search.Fails(q.focused(failing, f).Summary()) {
			confirmed++
		}
	}
	return confirmed == confirmations
}
