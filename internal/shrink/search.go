package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Search reruns a failing seed. It runs each request once, and uses spare cores for the requests
// that may come next, so a search that finishes has the same result on any number of cores.
type Search struct {
	Rerunner trial.Rerunner
	Target   trial.Summary            // of the run that failed
	Slow     bool                     // there is time for few reruns
	Frugal   bool                     // other diagnoses need the time more than a slow run needs fewer operations
	Extent   trial.Extent             // of the reruns that Run makes
	Timeout  time.Duration            // for one rerun, which may never end without its fault
	Patience time.Duration            // of the checks in reruns, or 0; it grows with what passing reruns need
	Spin     time.Duration            // the SpinLimit of reruns that have a Patience
	Suspects []string                 // kinds of faults that the failure probably needs, the likeliest first
	Limit    Limit                    // for all reruns so far
	Progress func(reruns, faults int) // is called between runs, or is nil

	Provisional bool // it can continue later, so it stops at its limit if many faults are left

	Plan     sched.Plan       // the smallest so far that fails like Target
	Scenario *point.Scenario  // that Plan's steps belong to, or nil; it applies to requests without one
	Made     []sched.Decision // under Plan, up to the failure
	Runs     int              // that were looked at
	CPU      time.Duration    // that they have taken
	Expired  bool             // some request was not run for lack of time
	Settled  bool             // a slow run has been reduced to a few faults

	exact    bool           // the values in the message must stay the same too
	smallest *trial.Summary // of the run under Plan, or nil while that is the target
	horizon  time.Duration  // of the requests that have none, or 0
	effort   effort
	lessons  lessons
	results  map[uint64]*result
	adopted  []Variant // in their order
	tallies  []tally
	current  tally // of the pass that is running

	earlierRuns int // see AllRuns
}

// A Limit says when a search stops making reruns. The zero Limit has no end.
type Limit struct {
	Deadline  time.Time
	Allowance time.Duration // of CPU time
	Runs      int           // that may exceed the allowance
	CPU       time.Duration // in any case; if 0, Allowance and Runs do not count either

	// Fruitless, if not 0, is how many reruns a slow run with many faults gets after each fault that it
	// has lost, in place of Allowance and Runs.
	Fruitless int
}

// A Variant is a run of the search's seed.
type Variant struct {
	Plan     sched.Plan
	Scenario *point.Scenario // or nil
}

type result struct {
	trial.Summary
	used bool
}

// HasTime reports whether another rerun may start, and notes if it may not.
func (s *Search) HasTime() bool {
	if s.Progress != nil {
		s.Progress(s.AllRuns(), s.ChaosFaults())
	}
	l := s.Limit
	late := !l.Deadline.IsZero() && !time.Now().Before(l.Deadline) //dst:ignore wallclock outside of worlds
	spent := l.CPU > 0 && s.CPU >= l.Allowance && s.Runs >= l.Runs
	if l.Fruitless > 0 && s.Slow && !s.Settled {
		spent = s.effort.fruitless >= float64(l.Fruitless)
	}
	overdrawn := l.CPU > 0 && s.CPU >= l.CPU
	if late || spent || overdrawn {
		s.Expired = true
		return false
	}
	return true
}

// Fails reports whether a run failed like the target.
func (s *Search) Fails(r trial.Summary) bool {
	got, want := r.Cause(), s.Target.Cause()
	if r.Expected != s.Target.Expected || cause.Compare(got, want, cause.Rerun) != cause.Same {
		return false
	}
	return !s.exact || got.Message == want.Message || got.SharesLoop(want)
}

// Run returns the summary of a request, which must have a plan. If it has to be run, requests from
// next run beside it. The summary is zero if time has run out.
func (s *Search) Run(req trial.Input, next ...trial.Input) trial.Summary {
	req = s.complete(req)
	key := req.Key()
	verdictKey := key // of the same request without a horizon
	if req.Horizon > 0 {
		unbounded := req
		unbounded.Horizon = 0
		verdictKey = unbounded.Key()
	}
	for _, known := range []uint64{key, verdictKey} {
		if r := s.results[known]; r != nil && r.used {
			return r.Summary
		}
	}
	if !s.HasTime() {
		return trial.Summary{}
	}
	if s.results[key] == nil {
		batch, keys := []trial.Input{req}, []uint64{key}
		for i := 0; i < len(next) && len(batch) < s.Rerunner.Width(); i++ {
			other := s.complete(next[i])
			if h := other.Key(); s.results[h] == nil && !slices.Contains(keys, h) {
				batch, keys = append(batch, other), append(keys, h)
			}
		}
		if s.results == nil {
			s.results = map[uint64]*result{}
		}
		for i := range batch {
			s.hurry(&batch[i])
			batch[i].Timeout = s.timeout()
			batch[i].Extent = s.Extent
			batch[i].FinishWaits = s.Target.Key.Kind == event.TimedOut
		}
		for i, r := range s.Rerunner.RunAll(batch) {
			s.results[keys[i]] = &result{Summary: r}
		}
	}
	r := s.results[key]
	r.used = true
	s.Runs++
	s.current.reruns++
	s.CPU += r.CPU
	s.effort.add(r.Summary, s.Target.Steps)
	if s.Patience > 0 {
		s.Patience = max(s.Patience, PatienceFactor*r.Waited)
	}
	if r.Abandoned && req.Horizon > 0 { // its oracles have judged an incomplete history
		r.Summary = trial.Summary{}
	} else {
		s.results[verdictKey] = r
	}
	if r.Hurried && !s.Fails(r.Summary) { // with more time, it may pass
		r.Summary = trial.Summary{}
	}
	isUnrelated := r.Key != s.Target.Key && !s.Fails(r.Summary)
	if isUnrelated { // it is never adopted, and its decisions take megabytes
		r.Decisions = nil
	}
	return r.Summary
}

// complete gives a request the search's scenario and horizon, unless it has its own.
func (s *Search) complete(in trial.Input) trial.Input {
	in.Scenario = cmp.Or(in.Scenario, s.Scenario)
	in.Horizon = cmp.Or(in.Horizon, s.horizon)
	return in
}

// hurry makes a rerun fail before the usual limits, unless the search has no Patience.
func (s *Search) hurry(in *trial.Input) {
	if s.Patience > 0 {
		in.Patience = s.Patience
		in.SpinLimit = s.Spin
	}
}

// timeout returns the real time for the next rerun, which ends soon after the deadline.
func (s *Search) timeout() time.Duration {
	if s.Limit.Deadline.IsZero() {
		return s.Timeout
	}
	left := max(time.Until(s.Limit.Deadline), 0) //dst:ignore wallclock outside of worlds
	return min(s.Timeout, left+s.Timeout/10)
}

// RunHere runs a request in this process, even if time has run out.
func (s *Search) RunHere(req trial.Request) *trial.Outcome {
	req.Scenario = cmp.Or(req.Scenario, s.Scenario)
	req.Timeout = s.Timeout
	s.hurry(&req.Input)
	o := s.Rerunner.Run(req)
	s.current.reruns++
	s.CPU += o.CPU
	return o
}

// adopt makes a run the smallest so far, if it has failed like the target.
func (s *Search) adopt(p sched.Plan, scenario *point.Scenario, r trial.Summary) bool {
	if !s.Fails(r) {
		return false
	}
	old := trial.Input{Plan: &s.Plan, Scenario: s.Scenario}
	if old.Key() != (trial.Input{Plan: &p, Scenario: scenario}).Key() {
		s.current.successes++
		s.adopted = append(s.adopted, Variant{p, scenario})
	}
	if len(Of(sched.ChooseFault, r.Decisions)) < s.ChaosFaults() {
		s.effort.noteProgress()
	}
	s.smallest = &r
	s.Plan = p
	s.Scenario = scenario
	s.Made = r.Decisions
	return true
}

// failure returns the summary of the smallest run so far.
func (s *Search) failure() *trial.Summary { return cmp.Or(s.smallest, &s.Target) }

// try adopts p if its run fails like the target. Next holds the plans that may be tried after it.
func (s *Search) try(p sched.Plan, next ...sched.Plan) bool {
	var others []trial.Input
	for i := range next {
		others = append(others, trial.Input{Plan: &next[i]})
	}
	return s.adopt(p, s.Scenario, s.Run(trial.Input{Plan: &p}, others...))
}
