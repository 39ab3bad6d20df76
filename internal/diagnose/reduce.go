package diagnose

import (
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// repeat runs the failure again and records its decisions. It returns the patience that reruns get, or
// 0 if the failure shows only after the full wait.
func (c *Case) repeat() (*trial.Outcome, time.Duration, error) {
	const leastWait = 5 * time.Second
	const leastSaving = 6             // the factor that is worth the risk of minimizing to a run that is only slow
	const fullWait = 1000 * time.Hour // it still saves the experiments on a livelock
	usual := shrink.PatienceFactor * max(c.Waited, c.Failed.LongestWait, leastWait)
	if own := c.Failed.Failures[0].Waited; own <= leastSaving*usual {
		usual = max(usual, own+time.Second)
	}
	original := shrink.New(shrink.Options{Target: c.Failed.Summary()})
	var o *trial.Outcome
	for _, patience := range []time.Duration{usual, shrink.PatienceFactor * usual, fullWait, 0} {
		in := trial.Input{Plan: c.Plan, Scenario: c.Scenario, Patience: patience}
		if patience > 0 {
			in.SpinLimit = c.spinLimit()
		}
		o = c.Runs.Run(trial.Request{Input: in, Record: trial.Record{Decisions: true, Inputs: true}})
		same := len(o.Failures) > 0 && o.Fingerprint() == c.Failed.Fingerprint()
		mayDiffer := o.Hurried || c.Failed.RanAway()
		if same || mayDiffer && original.Fails(o.Summary()) {
			return o, patience, nil
		}
		if !o.Hurried {
			break
		}
	}
	return nil, 0, NotReproduced(c.Failed.Failures[0].Kind, o)
}

// SpinLimit is the time after which a rerun of a spin is stopped.
const SpinLimit = time.Second

// spinLimit returns the value of [trial.Input.SpinLimit] for the search. A failure of another kind may
// follow a long computation.
func (c *Case) spinLimit() time.Duration {
	if c.Failed.Failures[0].IsSpin() {
		return SpinLimit
	}
	return 0
}

// reduce minimizes the run, and records the result with the full waits of its checks.
func (q *inquiry) reduce() error {
	s := q.search
	for {
		q.minimize()
		err := q.recordMinimized()
		if err == nil {
			break
		}
		if s.Patience() == 0 {
			return err
		}
		needed := 2 * q.shown.LongestWait
		if needed <= s.Patience() { // the run has another failure in the end, or was only busy
			needed = 0
		}
		s.Reopen()
		q.allow(scheduleShare, s.Runs()+timingRuns)
		s.Retreat(shrink.Variant{Plan: *q.Plan, Scenario: q.Scenario}, needed)
	}
	q.testTiming()
	q.allow(1, s.Runs()+evidenceRuns)
	return q.reduceSchedule()
}

// minimize makes the search's run as small as its part of the budget allows.
func (q *inquiry) minimize() {
	s := q.search
	s.Reopen()
	s.Allow(q.searchLimit())
	// A hunt needs the kind of a failure more than a smaller run.
	hunted := q.Failed.Clock != nil && s.Faults() == 0
	if hunted {
		q.explainDraws()
	}
	q.Reduction = s.Minimize()
	for q.hasFewFaults() && !q.Minimal {
		q.allow(scheduleShare, s.Runs()+timingRuns)
		if !s.RemoveShifter() {
			break
		}
		s.Refine()
	}
	q.reduceCalls()
	q.findInputs()
	affordsDraws := !q.search.Options().Slow || s.Faults() == 0 && !q.Budget.Tight
	if !hunted && affordsDraws {
		q.explainDraws()
	}
	s.Conclude()
}

func (q *inquiry) searchLimit() shrink.Limit {
	limit := q.limit(searchShare, searchRuns)
	limit.Fruitless = q.Budget.Fruitless
	limit.Saving = q.Budget.Saving
	return limit
}

// hasFewFaults reports whether minimization has left some faults of Chaos that can be tested singly.
func (q *inquiry) hasFewFaults() bool {
	n := q.search.ChaosFaults()
	few := 0 < n && n < shrink.Few
	return q.Minimized && few && !q.Failed.Opaque
}

// testTiming finds out whether the failure follows from its faults, or needs their exact timing too.
func (q *inquiry) testTiming() {
	s := q.search
	if !q.hasFewFaults() {
		return
	}
	var ended time.Duration
	for _, d := range shrink.Of(sched.ChooseFault, s.Made()) {
		if e := q.run.Effects[d]; e != nil {
			ended = max(ended, e.At, e.End)
		}
	}
	q.allow(scheduleShare, s.Runs()+timingRuns)
	q.mayBeTiming = s.NeedsTiming(ended)
}

// reduceSchedule narrows the schedule and shortens the stalls, where the failure needs them.
func (q *inquiry) reduceSchedule() error {
	const manyOperations = 50
	s := q.search
	// These searches end next to a run that passes, so a shorter wait would mislead them. A slow run
	// cannot afford the full one.
	hurried := s.Patience() > 0 && q.failure.Kind == event.TimedOut && q.failure.Waited > s.Patience()
	// The schedule of a long run takes more reruns than all the rest.
	tooLong := q.Budget.Tight && len(shrink.Of(sched.ChooseOperation, s.Made())) > manyOperations
	if q.search.Options().Slow && (hurried || tooLong) || q.shown.RanAway() {
		return nil
	}
	changed := false
	s.WithFullWaits(func() {
		narrowed := q.scheduleMatters() && q.narrowSchedule()
		changed = narrowed || shrink.Stalled(s.Made()) > 0 && !q.drawn()
		if changed {
			s.ShortenStalls()
		}
	})
	if !changed {
		return nil
	}
	return q.recordMinimized()
}
