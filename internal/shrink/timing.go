package shrink

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// A run may pass without a fault only because all that follows has shifted. Other timings of the seed
// tell such a fault from a cause.

// timings returns how many other timings are worth a try.
func (s *Search) timings() uint64 {
	const slow, cheap = 4, 12
	if s.opts.Slow {
		return slow
	}
	return cheap
}

// retimed returns p with its nth other schedule, and with random latencies.
func retimed(p trial.Plan, n uint64) trial.Plan {
	p.Salt += n
	p.Calm = nil
	p.Deviations = nil
	p = withAll(p, sched.ChooseLatency)
	return withAll(p, sched.ChooseTime)
}

// RemoveShifter looks for a fault of Chaos without which the run fails with the same draws, perhaps under
// another timing. It adopts that run, and reports whether there is one. The faults share the attempts.
func (s *Search) RemoveShifter() (found bool) {
	faults := Of(sched.ChooseFault, s.made)
	s.countAs("timings", func() {
		for i := 0; i < len(faults) && !found; i++ {
			var without trial.Plan
			without, found = s.removeFaults(slices.Delete(slices.Clone(faults), i, i+1), held, latestFirst)
			attempts := max(s.timings()/uint64(len(faults)), 2)
			for n := uint64(1); n <= attempts && !found; n++ {
				found = s.tryScenario(retimed(without, n), s.scenario.Taken(without.Keep))
			}
		}
	})
	return found
}

// NeedsTiming reports whether the smallest run passes in all random continuations after its faults, and
// under all other timings from its start. Those faults have ended by a given time. If time runs out, the
// result is false, and the search does not count as expired.
func (s *Search) NeedsTiming(ended time.Duration) bool {
	found := false
	s.countAs("timings", func() {
		for n := uint64(1); n <= s.timings() && !found; n++ {
			future := trial.Input{Plan: &s.plan, From: ended, Future: n}
			other := trial.Input{Plan: new(retimed(s.plan, n))}
			found = s.Fails(s.Run(future, other)) || s.Fails(s.Run(other))
		}
	})
	tested := !s.expired
	s.expired = false
	return tested && !found
}
