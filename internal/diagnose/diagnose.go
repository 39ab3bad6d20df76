// Package diagnose finds out why a run failed. It minimizes the run, records its events, and tests
// by further reruns which faults the failure needs. It knows nothing about any particular program,
// and calls something required only if the test passed without it.
package diagnose

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// A Case is a failure to diagnose.
type Case struct {
	Runs     trial.Rerunner
	Failed   *trial.Outcome
	Plan     *sched.Plan     // that Failed followed, or nil
	Scenario *point.Scenario // likewise
	Budget   time.Duration   // of real time; a few runs are made even without any
}

// A Result is a diagnosis with the means to repeat the run that it describes.
type Result struct {
	*report.Diagnosis
	Plan     *sched.Plan
	Scenario *point.Scenario // the steps that Plan takes, or nil
	Size     int             // see [shrink.Size]
}

// ErrNotReproduced reports that a rerun differed from the run that failed.
var ErrNotReproduced = errors.New("the same seed ran differently the second time, so the test or the program depends on " +
	"something outside the simulation; find it with -dst.check")

// manySteps take about a second. The real time of a run would make the result depend on the machine.
const manySteps = 500_000

// An inquiry is a diagnosis in progress.
type inquiry struct {
	Case
	search   shrink.Search
	deadline time.Time     // of the current phase
	patience time.Duration // for one rerun, which may never end without its fault

	failure   event.Failure   // of the minimized run
	run       *event.Run      // the minimized run
	past      []*event.Event  // its events up to the failure
	values    []string        // see findValues
	extent    trial.Extent    // of the reruns for a search
	recovered map[string]bool // see findRecovered
	needs     []need          // see testDecisions
	evidence  []report.Evidence
	explained []*event.Event // the faults of the injections that have evidence
	passing   *trial.Request // the nearest run that passes, or nil

	generators bool             // the program seeds random number generators
	suspected  report.Flakiness // what has changed the outcome of a rerun with the same draws, if anything
}

// Diagnose explains a failure.
//
//dst:ignore wallclock the budget is real time, outside of worlds
func Diagnose(c Case) (*Result, error) {
	start, slow := time.Now(), len(c.Failed.Binaries) > 0 || c.Failed.Steps() > manySteps
	first := c.Runs.Run(trial.Request{Plan: c.Plan, Scenario: c.Scenario, Decisions: true, Events: slow})
	if len(first.Failures) == 0 || first.Fingerprint() != c.Failed.Fingerprint() {
		return nil, ErrNotReproduced
	}
	if c.Plan == nil {
		c.Plan = sched.Whole()
	}
	q := &inquiry{Case: c, patience: max(10*time.Since(start), c.Budget/4)}
	target := first.Summary()
	q.extent = trial.ToFailure
	if first.Workload == 0 {
		q.extent = trial.ToEndOfBody
	}
	q.search = shrink.Search{RunAll: q.runAll, RunHere: q.once, Width: c.Runs.Width, Target: target, Plan: *c.Plan, Scenario: c.Scenario, Made: target.Decisions}

	q.deadline = start.Add(time.Hour) // this takes few runs, and decides whether a hunt fails
	var passesFrom time.Time
	v, chance, ok := q.explainCrossing()
	if !ok {
		v, passesFrom, ok = q.explainPast()
	}
	if ok {
		if _, err := q.recordMinimized(); err != nil {
			return nil, err
		}
		q.add(v)
		d := q.conclude()
		d.Chance, d.PassesFrom = chance, passesFrom
		return q.result(d), nil
	}
	q.deadline = start.Add(c.Budget * 2 / 3) // the rest is for evidence
	// A hunt needs the kind of a failure more than a smaller run.
	hunted := c.Failed.Clock != nil && q.search.Faults() == 0
	if hunted {
		q.explainDraws()
	}
	if slow {
		q.search.Coarsen(first.Events.Effects)
	}
	if q.search.Minimize(); !hunted && (!slow || q.search.Faults() == 0) {
		q.explainDraws()
	}
	q.search.Script()
	q.deadline = start.Add(c.Budget)
	shown, err := q.recordMinimized()
	if err != nil {
		return nil, err
	}
	if q.scheduleMatters() && q.narrowSchedule() || shrink.Stalled(q.search.Made) > 0 && !q.drawn() {
		q.search.ShortenStalls()
		if shown, err = q.recordMinimized(); err != nil {
			return nil, err
		}
	}
	q.gather(topics)
	d := q.conclude()
	d.Minimized = shown.Fingerprint() != first.Fingerprint()
	q.offerScenario(d)
	q.deadline = time.Now().Add(min(time.Until(q.deadline), time.Second)) // it takes hundreds of runs, and says least
	d.Inevitable = q.inevitable()
	return q.result(d), nil
}

func (q *inquiry) result(d *report.Diagnosis) *Result {
	scenario := q.search.Scenario.Taken(&q.search.Plan)
	return &Result{d, scenario.Plan(q.search.Plan), scenario, shrink.Size(q.search.Made)}
}

// once runs a variant of the minimized run in this process, even if time has run out.
func (q *inquiry) once(req trial.Request) *trial.Outcome {
	req.Scenario, req.Timeout = cmp.Or(req.Scenario, q.search.Scenario), q.patience
	return q.Runs.Run(req)
}

// hasTime reports whether another rerun may start, and notes if it may not.
func (q *inquiry) hasTime() bool {
	ok := time.Now().Before(q.deadline) //dst:ignore wallclock outside of worlds
	q.search.Expired = q.search.Expired || !ok
	return ok
}

func (q *inquiry) runAll(list []trial.Request) []trial.Summary {
	if !q.hasTime() {
		return nil
	}
	for i := range list {
		list[i].Timeout = q.patience
		list[i].Extent = q.extent
	}
	return q.Runs.RunAll(list)
}

// record returns the events of a variant of the minimized run, or nil if time has run out.
func (q *inquiry) record(req trial.Request) *event.Run {
	if !q.hasTime() {
		return nil
	}
	req.Events = true
	return q.once(req).Events
}

// recordMinimized examines the run under the search's plan.
func (q *inquiry) recordMinimized() (*trial.Outcome, error) {
	o := q.Runs.Run(trial.Request{Plan: &q.search.Plan, Scenario: q.search.Scenario, Events: true})
	summary := o.Summary()
	if !q.search.Fails(summary) {
		return nil, ErrNotReproduced
	}
	q.search.Made = summary.Decisions
	q.examine(o.Events, o.Failures[0])
	return o, nil
}

// examine makes a run the subject of all evidence.
func (q *inquiry) examine(run *event.Run, failure event.Failure) {
	q.run, q.failure = run, failure
	for i, e := range q.run.Events {
		if e.Kind == event.Check {
			q.past = q.run.Events[:i+1]
			break
		}
	}
	q.values, q.recovered = q.findValues(), q.findRecovered()
}

// insert adds an event to the minimized run, before the failure, and returns it.
func (q *inquiry) insert(e *event.Event) *event.Event {
	if !slices.Contains(q.past, e) {
		i := slices.IndexFunc(q.past, func(p *event.Event) bool { return p.At > e.At || p.Kind == event.Check })
		q.run.Events = slices.Insert(q.run.Events, i, e)
		q.past = q.run.Events[:len(q.past)+1]
	}
	return e
}

// prove runs the first of some variants of the minimized run, and returns whether that shows what
// it leaves out to be required. The others are likely to be requested next.
func (q *inquiry) prove(variants ...trial.Request) report.Proof {
	if !q.search.Run(variants[0], variants[1:]...).Passed {
		return report.Observed
	}
	if q.passing == nil {
		q.passing = &variants[0]
	}
	return report.Required
}

// changed returns the request for the minimized run with a change to its injections.
func (q *inquiry) changed(c trial.Change) trial.Request {
	return trial.Request{Plan: &q.search.Plan, Change: c}
}

// filter returns the elements for which keep is true.
func filter[T any](all []T, keep func(T) bool) (list []T) {
	for _, e := range all {
		if keep(e) {
			list = append(list, e)
		}
	}
	return list
}

// last returns the last n elements of a list, or all if there are fewer.
func last[T any](list []T, n int) []T { return list[max(0, len(list)-n):] }
