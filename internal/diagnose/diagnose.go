// Package diagnose finds out why a run failed. [Observe] reads the facts off one recorded run. [Diagnose]
// minimizes the run, and tests by further reruns which faults the failure needs. The package knows nothing
// about any particular program, and calls something required only if the test passed without it.
package diagnose

import (
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

// A Case is a failure to diagnose.
type Case struct {
	Runs     trial.Rerunner
	Failed   *trial.Outcome
	Plan     *trial.Plan     // that Failed followed, or nil
	Scenario *point.Scenario // likewise
	Budget   Budget
	Suspects []string                 // the kinds of faults that most seeds with this failure have, the most telling first
	Waited   time.Duration            // that the checks of passing seeds usually need at most, or 0
	Progress func(reruns, faults int) // is called between runs, or is nil
	Minimal  bool                     // Failed is the run of a saved failure, and is not minimized again
}

// A Result is a diagnosis with the means to repeat the run that it describes.
type Result struct {
	*report.Diagnosis
	Plan     *trial.Plan
	Scenario *point.Scenario // the steps that Plan takes, or nil
	Size     int             // see [shrink.Size]
	Outcome  *trial.Outcome  // of that run
	Brief    shrink.Variant  // a run with the same failure and a short plan, or else that run
	Slow     bool            // see [shrink.Search]
	Faults   int             // of Chaos in that run
	Passes   string          // see [shrink.Search.Statistics]
	Reruns   []cause.Symptom // see [shrink.Search.Symptoms]
}

// ErrNotReproduced reports that a rerun differed from the run that failed.
var ErrNotReproduced = errors.New("the same seed ran differently the second time, so the test or the program depends on " +
	"something outside the simulation")

// ErrNearLimit takes the place of [ErrNotReproduced] if one of the two runs has exceeded a limit.
var ErrNearLimit = errors.New("only one of two runs of the seed stayed within the limit; memory and spins are measured " +
	"in real time, so a run near their limits may pass or fail")

// ErrNeedsNoFault ends a diagnosis whose [Budget] says to screen the run.
var ErrNeedsNoFault = errors.New("the run also fails without its faults")

// NotReproduced returns the error for a failure that a rerun did not have.
func NotReproduced(kind event.FailureKind, rerun *trial.Outcome) error {
	if kind == event.Runaway || rerun.RanAway() {
		return ErrNearLimit
	}
	return ErrNotReproduced
}

// ManySteps of a real service take a few tenths of a second. The time of a run would make the result
// depend on the machine.
const ManySteps = 25_000

// cheapSearch is the CPU time up to which any saved failure gets the whole search, which makes it last best.
const cheapSearch = 2 * time.Second

// isSlow reports whether there is time for few reruns, given the CPU time of one.
func (c *Case) isSlow(cost time.Duration) bool {
	many := uint64(ManySteps)
	if c.Budget.Tight {
		many /= 2
	}
	costly := len(c.Failed.Binaries) > 0 || c.Failed.Steps() > many || c.Failed.RanAway()
	lacksTime := c.Budget.Saving > 0 && searchRuns*cost > max(c.Budget.CPU, cheapSearch)
	return costly || lacksTime
}

// An inquiry is a diagnosis in progress.
type inquiry struct {
	Case
	search *shrink.Search
	start  time.Time
	cost   time.Duration // the CPU time of the failing run

	scene                    // of the minimized run
	shown     *trial.Outcome // likewise
	chatter   map[route]bool
	needs     []need // see testDecisions
	inputs    shrink.Inputs
	unaided   bool          // it needs none of the faults that the test injects itself
	seen      []report.Fact // of the scene, once the evidence is complete
	evidence  []report.Evidence
	explained []*event.Event // the faults of the injections that have evidence
	passing   *trial.Input   // the nearest run that passes, or nil
	other     *trial.Summary // of that run, if it has another failure instead

	shrink.Reduction
	mayBeTiming bool // the failure needs the faults only together with its exact timing

	generators bool             // the program seeds random number generators
	suspected  report.Flakiness // what has changed the outcome of a rerun with the same draws, if anything
}

// Diagnose explains a failure.
//
//dst:ignore wallclock outside of worlds
func Diagnose(c Case) (*Result, error) {
	start := time.Now()
	first, patience, err := c.repeat()
	if err != nil {
		return nil, err
	}
	if c.Plan == nil {
		c.Plan = trial.WholePlan()
	}
	q := &inquiry{Case: c, start: start, cost: first.CPU}
	timeout := c.Budget.Time / 4
	if c.Budget.CPU > 0 {
		timeout = min(timeout, min(q.ownAllowance(), shrink.MaxAllowance)/4)
	}
	extent := trial.ToFailure
	if first.BodySteps == 0 {
		extent = trial.ToEndOfBody
	}
	q.search = shrink.New(shrink.Options{
		Rerunner: c.Runs, Progress: c.Progress, Extent: extent, Timeout: max(timeout, 10*time.Since(start)),
		Patience: patience, Spin: c.spinLimit(), Suspects: c.Suspects, Frugal: c.Budget.Tight,
		Slow: c.isSlow(first.CPU), Minimal: c.Minimal,
		Target: first.Summary(), Start: shrink.Variant{Plan: *c.Plan, Scenario: c.Scenario},
		Draws: first.InputsToFailure(), Calls: first.CallsToFailure(),
	})

	if c.Budget.Screen && q.search.FailsWithoutFaults() {
		return nil, ErrNeedsNoFault
	}

	if c.Failed.Failures[0].Kind == event.WrongAnswer {
		return q.diagnoseAnswer()
	}

	// This has no limit, since it takes few runs, and decides whether a hunt fails.
	var passesFrom time.Time
	v, chance, ok := q.explainCrossing()
	if !ok {
		v, passesFrom, ok = q.explainPast()
	}
	if ok {
		if err := q.recordMinimized(); err != nil {
			return nil, err
		}
		q.add(v)
		d := q.conclude()
		q.compare(d)
		d.Chance, d.PassesFrom = chance, passesFrom
		return q.result(d), nil
	}
	if err := q.reduce(); err != nil {
		return nil, err
	}
	q.recordAttempt()
	q.gather(topics)
	d := q.conclude()
	d.Minimized = q.shown.Fingerprint() != c.Failed.Fingerprint()
	d.Later = q.shown.Failures[1:]
	d.Cause = q.requirements(d)
	q.allow(1, q.search.Runs()+closingRuns)
	q.compare(d)
	if d.Brief {
		return q.result(d), nil
	}
	q.offerScenario(d)
	brief := q.limit(1, 0)
	brief.CPU = q.search.CPU() + time.Second // it takes hundreds of runs, and says least
	q.search.Allow(brief)
	affordable := !q.search.Options().Slow || !q.Budget.Tight
	if affordable && d.Topic() != report.Input {
		d.Inevitable = q.inevitable()
	}
	return q.result(d), nil
}

func (q *inquiry) result(d *report.Diagnosis) *Result {
	s := q.search
	scenario := s.Steps()
	return &Result{
		Diagnosis: d, Plan: s.Plan().Taking(scenario), Scenario: scenario, Outcome: q.shown, Brief: q.brief(),
		Size: shrink.Size(s.Made()), Faults: s.ChaosFaults(), Slow: q.search.Options().Slow, Passes: s.Statistics(),
		Reruns: s.Symptoms(),
	}
}

// brief returns a run with the failure whose plan is short, or else the minimized run.
func (q *inquiry) brief() shrink.Variant {
	s := q.search
	smallest := shrink.Variant{Plan: s.Plan(), Scenario: s.Scenario()}
	v, ok := s.Brief()
	if !ok || v.Input().Key() == smallest.Input().Key() || q.shown.Livelock {
		return smallest
	}
	unconfirmed := q.failure.Kind == event.TimedOut && s.Patience() > 0
	if unconfirmed && !s.Fails(q.Runs.Run(trial.Request{Input: v.Input()}).Summary()) {
		return smallest
	}
	return v
}

// record returns the events of a variant of the minimized run, or nil if time has run out.
func (q *inquiry) record(in trial.Input) *event.Run { return q.recordAccesses(in, nil) }

// recordAccesses is like record, and includes the accesses in a window, which may be nil.
func (q *inquiry) recordAccesses(in trial.Input, window *event.Window) *event.Run {
	if !q.search.HasTime() {
		return nil
	}
	return q.search.RunHere(trial.Request{Input: in, Record: trial.Record{Events: true, Accesses: window}}).Events
}

// recordMinimized examines the run under the search's plan, with the full waits of its checks.
func (q *inquiry) recordMinimized() error {
	in := trial.Input{Plan: new(q.search.Plan()), Scenario: q.search.Scenario()}
	q.shown = q.Runs.Run(trial.Request{Input: in, Record: trial.Record{Events: true, Inputs: len(q.inputs.Keys) > 0}})
	summary := q.shown.Summary()
	if !q.search.Fails(summary) {
		return NotReproduced(q.search.Options().Target.Kind, q.shown)
	}
	q.search.Accept(q.search.Plan(), summary.Decisions)
	q.examine(q.shown.Events, q.shown.Failures[0])
	return nil
}

// recordAttempt adds to the minimized run the goroutines during its failing attempt, whose time was unknown before.
func (q *inquiry) recordAttempt() {
	mayHaveWaited := q.failure.Kind == event.TimedOut || q.failure.Kind == event.FailedCheck
	if !mayHaveWaited || q.final().find(q.failure.Goroutine) != nil {
		return
	}
	in := trial.Input{Plan: new(q.search.Plan()), Scenario: q.search.Scenario()}
	again := q.Runs.Run(trial.Request{Input: in, Record: trial.Record{Events: true, Attempt: q.failure.LastAttempt()}})
	q.run.Attempt, q.run.Attempter = again.Events.Attempt, again.Events.Attempter
}

// examine makes a run the subject of all evidence.
func (q *inquiry) examine(run *event.Run, failure event.Failure) {
	q.scene = newScene(run, failure)
	q.chatter = q.findChatter()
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
func (q *inquiry) prove(variants ...trial.Input) report.Proof {
	if !q.search.Run(variants[0], variants[1:]...).Passed {
		return report.Observed
	}
	if q.passing == nil {
		q.passing = &variants[0]
	}
	return report.Required
}

// changed returns the request for the minimized run with a change to its injections.
func (q *inquiry) changed(c trial.Change) trial.Input {
	return trial.Input{Plan: new(q.search.Plan()), Change: c}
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
