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
	s.apply(pass{"script", always, (*Search).script}) // also, a fault may have had no effect until the steps changed the run
}

// refocus searches again, with few faults at the points of the run's own, and repeats that on each hit.
// Where each fault sets the stage for the next, removing them one by one gets nowhere.
func (s *Search) refocus(attempts int) {
	defer func() { s.horizon = 0 }()
	s.trimFaults()
	if s.opts.Slow && s.ChaosFaults() > Clear {
		s.countAs("load", s.shortenLoad)
	}
	first := faithfulSamples
	for s.ChaosFaults() > 0 && s.HasTime() {
		acts, visits := s.history()
		if len(acts) == 0 {
			return
		}
		s.expectFailure()
		m := newSampler(s, acts, visits)
		if m.size <= 1 {
			return
		}
		hit := s.searchAgain(m.faithfulAttempts(first))
		for left := s.attemptsFor(m.size, attempts); left > 0 && hit == nil && s.HasTime(); left -= batchSize {
			hit = s.searchAgain(m.attempts(s.lessons.clone(), min(left, batchSize)))
		}
		if hit == nil {
			return
		}
		if len(hit.Scenario.Cues) > 1 && s.isScripted() { // the first round may suffice
			s.trimFaults()
		}
		if s.isScripted() && s.ChaosFaults() == 1 {
			return
		}
		first = nil
		if s.ChaosFaults() <= readable {
			first = faithfulSamples
		}
	}
}

// attemptsFor adjusts a number of attempts to the size of a run.
func (s *Search) attemptsFor(size, attempts int) int {
	if s.ChaosFaults() <= Clear && size <= readable {
		return attempts * size * size * 5 / 4 / briefly
	}
	return attempts
}

// trimFaults removes the faults after the one that does the damage, which a check may see much later.
// The run stays the same up to there.
func (s *Search) trimFaults() {
	faults := Of(sched.ChooseFault, s.made)
	plan, scenario := s.plan, s.scenario
	s.expectFailure()
	sort.Search(len(faults)-1, func(last int) bool {
		p := Only(plan, sched.ChooseFault, faults[:last+1])
		return s.tryScenario(p, scenario.Taken(p.Keep))
	})
}

// searchAgain adopts the first attempt that fails, and returns it, or nil.
func (s *Search) searchAgain(list []attempt) *attempt {
	var inputs []trial.Input
	for _, a := range list {
		inputs = append(inputs, a.Input)
	}
	for i, a := range list {
		before := s.ChaosFaults()
		work := s.effort.steps
		found := false
		s.countAs(a.sample.name, func() {
			r := s.Run(a.Input, inputs[i+1:]...)
			if s.Fails(r) {
				s.effort.fruitless = 0                // so that there is time to confirm it
				s.horizon = max(s.horizon, a.Horizon) // likewise
				found = s.tryScenario(*a.Plan, r.Taken)
			}
		})
		switch {
		case found:
			s.lessons.noteHit(&a, before, s.ChaosFaults())
			return &a
		case s.effort.steps == work && !s.HasTime(): // it has not run
			return nil
		}
		s.lessons.noteMiss(&a, float64(s.effort.steps-work+1)/float64(s.opts.Target.Steps+1))
	}
	return nil
}

// tryScenario adopts a plan with another scenario, which may be nil, if their run fails.
func (s *Search) tryScenario(p trial.Plan, scenario *point.Scenario) bool {
	req := trial.Input{Plan: p.Taking(scenario), Scenario: scenario}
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
