package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// Options say what a search looks for, and how.
type Options struct {
	Rerunner trial.Rerunner
	Target   trial.Summary            // of the run that failed
	Start    Variant                  // that it has followed
	Draws    []draw.Draw              // that the test has made in it
	Calls    []calls.Made             // that were generated in it
	Slow     bool                     // there is time for few reruns
	Frugal   bool                     // other diagnoses need the time more than a slow run needs fewer operations
	Extent   trial.Extent             // of the reruns that Run makes
	Timeout  time.Duration            // for one rerun, which may never end without its fault
	Patience time.Duration            // of the checks in reruns at first, or 0
	Spin     time.Duration            // the SpinLimit of reruns that have a Patience
	Suspects []string                 // kinds of faults that the failure probably needs, the likeliest first
	Progress func(reruns, faults int) // is called between runs, or is nil
	Minimal  bool                     // an earlier search has found the run, so Minimize leaves it as it is
}

// A Search reruns a failing seed. It runs each request once, and uses spare cores for the requests
// that may come next, so a search that finishes has the same result on any number of cores.
type Search struct {
	opts     Options
	limit    Limit
	patience time.Duration // grows with what passing reruns need

	plan      trial.Plan
	scenario  *point.Scenario
	made      []sched.Decision
	runs      int
	cpu       time.Duration
	expired   bool
	settled   bool // a slow run has been reduced to a few faults
	lasts     bool // it would outlast edits as a saved failure
	minimized bool // see [Reduction]

	exact    bool           // the values in the message must stay the same too
	smallest *trial.Summary // of the run under Plan, or nil while that is the target
	horizon  time.Duration  // of the requests that have none, or 0
	effort   effort
	lessons  lessons
	results  map[uint64]*result
	adopted  []Variant // in their order
	tallies  []tally
	current  tally // of the pass that is running

	knownDraws []draw.Draw // see draws
	drawsKey   uint64      // of their run

	hasFewestCalls bool
	symptoms       []cause.Symptom
}

// New returns a search without a limit.
func New(opts Options) *Search {
	return &Search{
		opts: opts, patience: opts.Patience,
		plan: opts.Start.Plan, scenario: opts.Start.Scenario, made: opts.Target.Decisions,
	}
}

// Options returns those of [New].
func (s *Search) Options() Options { return s.opts }

// Plan returns the smallest plan so far that fails like the target.
func (s *Search) Plan() trial.Plan { return s.plan }

// Scenario returns the one that the plan's steps belong to, or nil. It applies to requests without one.
func (s *Search) Scenario() *point.Scenario { return s.scenario }

// Steps returns the part of the scenario that the plan takes, or nil.
func (s *Search) Steps() *point.Scenario { return s.scenario.Taken(s.plan.Keep) }

// Made returns the decisions under the plan, up to the failure.
func (s *Search) Made() []sched.Decision { return s.made }

// Runs returns the number of reruns that were looked at.
func (s *Search) Runs() int { return s.runs }

// CPU returns the time that the reruns have taken.
func (s *Search) CPU() time.Duration { return s.cpu }

// Patience returns that of the checks in reruns, or 0.
func (s *Search) Patience() time.Duration { return s.patience }

// Expired reports whether some request was not run for lack of time.
func (s *Search) Expired() bool { return s.expired }

// Allow replaces the limit, which applies to all reruns so far.
func (s *Search) Allow(l Limit) { s.limit = l }

// Accept takes a plan that the caller has seen fail, with the decisions of that run.
func (s *Search) Accept(p trial.Plan, made []sched.Decision) {
	s.plan = p
	s.made = made
}

// WithFullWaits calls f, whose reruns get no patience.
func (s *Search) WithFullWaits(f func()) {
	patience := s.patience
	s.patience = 0
	f()
	s.patience = patience
}

// A Limit says when a search stops making reruns. The zero Limit has no end.
type Limit struct {
	Deadline  time.Time
	Allowance time.Duration // of CPU time
	Runs      int           // that may exceed the allowance
	CPU       time.Duration // in any case; if 0, Allowance and Runs do not count either
	Saving    time.Duration // if larger, takes the place of CPU until the run would last as a saved failure

	// Fruitless, if not 0, is how many reruns a slow run with many faults gets after each fault that it
	// has lost, in place of Allowance and Runs.
	Fruitless int
}

// A Variant is a run of the search's seed.
type Variant struct {
	Plan     trial.Plan
	Scenario *point.Scenario // or nil
}

type result struct {
	trial.Summary
	used bool
}

// HasTime reports whether another rerun may start, and notes if it may not.
func (s *Search) HasTime() bool {
	if s.opts.Progress != nil {
		s.opts.Progress(s.runs, s.ChaosFaults())
	}
	l := s.limit
	late := !l.Deadline.IsZero() && !time.Now().Before(l.Deadline) //dst:ignore wallclock outside of worlds
	spent := l.CPU > 0 && s.cpu >= l.Allowance && s.runs >= l.Runs
	if l.Fruitless > 0 && s.opts.Slow && !s.settled {
		spent = s.effort.fruitless >= float64(l.Fruitless)
	}
	overdrawn := s.isOverdrawn() && (s.lasts || s.cpu >= l.Saving)
	if late || spent || overdrawn {
		s.expired = true
		return false
	}
	return true
}

func (s *Search) isOverdrawn() bool { return s.limit.CPU > 0 && s.cpu >= s.limit.CPU }

// Fails reports whether a run failed like the target.
func (s *Search) Fails(r trial.Summary) bool {
	want := &s.opts.Target
	return r.FailsLike(want) && (!s.exact || r.Message == want.Message || r.SharesLoop(want))
}

// Symptoms returns those of some reruns that have failed like the target, but with other values.
func (s *Search) Symptoms() []cause.Symptom { return s.symptoms }

func (s *Search) noteSymptom(r trial.Summary) {
	target := s.opts.Target.Symptom
	hasOtherValues := r.Symptom != target && r.Symptom.Check() == target.Check() && cause.Alike(r.Symptom.Text, target.Text)
	if hasOtherValues && len(s.symptoms) < cause.ManyForms && !slices.Contains(s.symptoms, r.Symptom) {
		s.symptoms = append(s.symptoms, r.Symptom)
	}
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
		for i := 0; i < len(next) && len(batch) < s.opts.Rerunner.Width(); i++ {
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
			batch[i].Timeout = s.nextTimeout()
			batch[i].Extent = s.opts.Extent
			batch[i].FinishWaits = s.opts.Target.Kind == event.TimedOut
		}
		for i, r := range s.opts.Rerunner.RunAll(batch) {
			s.results[keys[i]] = &result{Summary: r}
		}
	}
	r := s.results[key]
	r.used = true
	s.runs++
	s.current.reruns++
	s.cpu += r.CPU
	s.effort.add(r.Summary, s.opts.Target.Steps)
	if s.patience > 0 {
		s.patience = max(s.patience, PatienceFactor*r.Waited)
	}
	if r.Abandoned && req.Horizon > 0 { // its oracles have judged an incomplete history
		r.Summary = trial.Summary{}
	} else {
		s.results[verdictKey] = r
	}
	if r.Hurried && !s.Fails(r.Summary) { // with more time, it may pass
		r.Summary = trial.Summary{}
	}
	s.noteSymptom(r.Summary)
	if !r.FailsLike(&s.opts.Target) { // it is never adopted, and its decisions take megabytes
		r.Decisions = nil
	}
	return r.Summary
}

// complete gives a request the search's scenario and horizon, unless it has its own.
func (s *Search) complete(in trial.Input) trial.Input {
	in.Scenario = cmp.Or(in.Scenario, s.scenario)
	in.Horizon = cmp.Or(in.Horizon, s.horizon)
	return in
}

// hurry makes a rerun fail before the usual limits, unless the search has no Patience.
func (s *Search) hurry(in *trial.Input) {
	if s.patience > 0 {
		in.Patience = s.patience
		in.SpinLimit = s.opts.Spin
	}
}

// nextTimeout returns the real time for the next rerun, which ends soon after the deadline.
func (s *Search) nextTimeout() time.Duration {
	if s.limit.Deadline.IsZero() {
		return s.opts.Timeout
	}
	left := max(time.Until(s.limit.Deadline), 0) //dst:ignore wallclock outside of worlds
	return min(s.opts.Timeout, left+s.opts.Timeout/10)
}

// RunHere runs a request in this process, even if time has run out.
func (s *Search) RunHere(req trial.Request) *trial.Outcome {
	req.Scenario = cmp.Or(req.Scenario, s.scenario)
	req.Timeout = s.opts.Timeout
	s.hurry(&req.Input)
	o := s.opts.Rerunner.Run(req)
	s.current.reruns++
	s.cpu += o.CPU
	return o
}

// Observe is like RunHere, but counts toward [Limit.Runs].
func (s *Search) Observe(req trial.Request) *trial.Outcome {
	s.runs++
	return s.RunHere(req)
}

// RunApart is like Observe, for a request to which the search's scenario and patience do not apply.
func (s *Search) RunApart(req trial.Request) *trial.Outcome {
	req.Timeout = s.opts.Timeout
	o := s.opts.Rerunner.Run(req)
	s.runs++
	s.cpu += o.CPU
	return o
}

// adopt makes a run the smallest so far, if it has failed like the target.
func (s *Search) adopt(p trial.Plan, scenario *point.Scenario, r trial.Summary) bool {
	if !s.Fails(r) {
		return false
	}
	old := trial.Input{Plan: &s.plan, Scenario: s.scenario}
	if old.Key() != (trial.Input{Plan: &p, Scenario: scenario}).Key() {
		s.current.successes++
		s.adopted = append(s.adopted, Variant{p, scenario})
	}
	if len(Of(sched.ChooseFault, r.Decisions)) < s.ChaosFaults() {
		s.effort.fruitless = 0
	}
	s.smallest = &r
	s.plan = p
	s.scenario = scenario
	s.made = r.Decisions
	return true
}

// failure returns the summary of the smallest run so far.
func (s *Search) failure() *trial.Summary { return cmp.Or(s.smallest, &s.opts.Target) }

// try adopts p if its run fails like the target. Next holds the plans that may be tried after it.
func (s *Search) try(p trial.Plan, next ...trial.Plan) bool {
	var others []trial.Input
	for i := range next {
		others = append(others, trial.Input{Plan: &next[i]})
	}
	return s.adopt(p, s.scenario, s.Run(trial.Input{Plan: &p}, others...))
}
