package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A Search reruns a failing seed. It runs each request once, and uses spare cores for the requests
// that may come next, so a search that finishes has the same result on any number of cores.
type Search struct {
	RunAll  func([]trial.Input) []trial.Summary
	HasTime func() bool                        // for another run
	Width   func() int                         // how many requests RunAll takes
	RunHere func(trial.Request) *trial.Outcome // runs even if time has run out
	Target  trial.Summary                      // of the run that failed

	Plan     sched.Plan       // the smallest so far that fails like Target
	Scenario *point.Scenario  // that Plan's steps belong to, or nil; it applies to requests without one
	Made     []sched.Decision // under Plan, up to the failure
	Runs     int              // that were looked at
	CPU      time.Duration    // that they have taken
	Expired  bool             // some request was not run for lack of time

	exact     bool // the values in the message must stay the same too
	coarsened bool // Coarsen has given up on that
	redraws   uint64
	results   map[uint64]*result
}

type result struct {
	trial.Summary
	used bool
}

// Fails reports whether a run failed like the target.
func (s *Search) Fails(r trial.Summary) bool {
	return r.Key == s.Target.Key && r.Expected == s.Target.Expected &&
		(r.Message == s.Target.Message || !s.exact && event.Gist(r.Message) == event.Gist(s.Target.Message))
}

// Run returns the summary of a request, which must have a plan. If it has to be run, requests from
// next run beside it. The summary is zero if time has run out.
func (s *Search) Run(req trial.Input, next ...trial.Input) trial.Summary {
	req.Scenario = cmp.Or(req.Scenario, s.Scenario)
	key := req.Key()
	if r := s.results[key]; r != nil && r.used {
		return r.Summary
	}
	if !s.HasTime() {
		s.Expired = true
		return trial.Summary{}
	}
	if s.results[key] == nil {
		batch, keys := []trial.Input{req}, []uint64{key}
		for i := 0; i < len(next) && len(batch) < s.Width(); i++ {
			other := next[i]
			other.Scenario = cmp.Or(other.Scenario, s.Scenario)
			if h := other.Key(); s.results[h] == nil && !slices.Contains(keys, h) {
				batch, keys = append(batch, other), append(keys, h)
			}
		}
		if s.results == nil {
			s.results = map[uint64]*result{}
		}
		for i, r := range s.RunAll(batch) {
			s.results[keys[i]] = &result{Summary: r}
		}
	}
	r := s.results[key]
	r.used = true
	s.Runs++
	s.CPU += r.CPU
	return r.Summary
}

// try adopts p if its run fails like the target. Next holds the plans that may be tried after it.
func (s *Search) try(p sched.Plan, next ...sched.Plan) bool {
	var list []trial.Input
	for n := range s.redraws + 1 {
		redrawn := p
		redrawn.Salt += n
		list = append(list, trial.Input{Plan: &redrawn})
	}
	own := len(list)
	for i := range next {
		list = append(list, trial.Input{Plan: &next[i]})
	}
	for i, req := range list[:own] {
		if r := s.Run(req, list[i+1:]...); s.Fails(r) && (i == 0 || Size(r.Decisions) < Size(s.Made)) {
			s.Plan, s.Made = *req.Plan, r.Decisions
			return true
		}
	}
	return false
}
