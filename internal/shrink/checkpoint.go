package shrink

import (
	"maps"
	"time"
)

// A Checkpoint lets a search continue after others have had their turns.
type Checkpoint struct {
	Faults    int // of Chaos, in the smallest run
	Fruitless int // the reruns since that run was found

	runs     int
	smallest Variant
	adopted  []Variant
	patience time.Duration
	results  map[uint64]*result // of the runs that have not failed like the target
	lessons  lessons
	tallies  []tally
}

// Postponed reports whether a provisional search has reached its limit with too many faults.
func (s *Search) Postponed() bool { return s.provisional && s.expired && s.ChaosFaults() > Clear }

// AllRuns returns the number of reruns, including those of earlier turns.
func (s *Search) AllRuns() int { return s.earlierRuns + s.runs }

// GiveUp uses up the reruns of [Limit.Fruitless].
func (s *Search) GiveUp() { s.effort.fruitless = float64(s.limit.Fruitless) }

// Checkpoint returns the state of the search, which must not be used afterwards.
func (s *Search) Checkpoint() *Checkpoint {
	maps.DeleteFunc(s.results, func(_ uint64, r *result) bool { return s.Fails(r.Summary) })
	return &Checkpoint{
		Faults: s.ChaosFaults(), Fruitless: int(s.effort.earlier + s.effort.fruitless),
		runs: s.AllRuns(), smallest: Variant{s.plan, s.scenario}, adopted: s.adopted, patience: s.patience,
		results: s.results, lessons: s.lessons, tallies: s.tallies,
	}
}

// Resume continues an earlier search of the same failure.
func (s *Search) Resume(c *Checkpoint) {
	s.earlierRuns = c.runs
	s.adopted = c.adopted
	s.patience = c.patience
	s.results = c.results
	s.lessons = c.lessons
	s.tallies = c.tallies
	s.countAs("resume", func() { s.tryScenario(c.smallest.Plan, c.smallest.Scenario) })
	s.effort.earlier = float64(c.Fruitless)
}
