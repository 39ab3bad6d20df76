package shrink

import (
	"slices"
	"sort"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// The numbers of attempts after which refocus gives up on a run with many faults.
const (
	briefly    = 100
	thoroughly = 240 // if minimization was stuck
)

// readable is the number of faults that a reader can follow.
const readable = 4

// refocusThoroughly is the last resort for a run that still has several faults, or a drawn one.
func (s *Search) refocusThoroughly() {
	s.refocus(thoroughly)
	s.countAs("script", s.script) // also, a fault may have had no effect until the steps changed the run
}

// refocus searches again, with few faults at the points of the run's own, and repeats that on each hit.
// Where each fault sets the stage for the next, removing them one by one gets nowhere.
func (s *Search) refocus(attempts int) {
	s.trimFaults()
	for s.ChaosFaults() > 0 && s.HasTime() {
		acts, visits := s.history()
		if !s.searchAgain(newSampler(s, acts, visits), attempts) {
			return
		}
		s.trimFaults()
		if s.Scenario != nil && len(s.Scenario.Steps) == 1 {
			return
		}
	}
}

// trimFaults removes the faults after the one that does the damage, which a check may see much later.
// The run stays the same up to there.
func (s *Search) trimFaults() {
	faults := Of(sched.ChooseFault, s.Made)
	plan, scenario := s.Plan, s.Scenario
	sort.Search(len(faults)-1, func(last int) bool {
		p := Only(plan, sched.ChooseFault, faults[:last+1])
		return s.tryScenario(p, scenario.Taken(&p))
	})
}

// searchAgain adopts the first of a sampler's attempts that fails, and reports whether there is one.
func (s *Search) searchAgain(from *sampler, attempts int) bool {
	const perFault = 4
	if from.size <= 1 {
		return false
	}
	if from.size <= readable {
		attempts = attempts * perFault * from.size / briefly
	}
	list, names := from.attempts(attempts)
	found := false
	for i := 0; i < len(list) && !found; i++ {
		s.countAs(names[i], func() {
			r := s.Run(list[i], list[i+1:]...)
			found = s.Fails(r) && s.tryScenario(*list[i].Plan, r.Taken)
		})
	}
	return found
}

// tryScenario adopts a plan with another scenario, which may be nil, if their run fails.
func (s *Search) tryScenario(p sched.Plan, scenario *point.Scenario) bool {
	req := trial.Input{Plan: scenario.Plan(p), Scenario: scenario}
	if scenario == nil {
		req.Scenario = new(point.Scenario) // not that of the search
	}
	return !slices.ContainsFunc(req.Scenario.Steps, isUnreadable) && s.adopt(*req.Plan, scenario, s.Run(req))
}

// isUnreadable reports whether a step cannot be saved, such as one without a duration at the very end
// of Chaos.
func isUnreadable(s point.Step) bool {
	_, err := point.ParseStep(s.String())
	return err != nil
}
