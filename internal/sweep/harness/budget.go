package harness

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/setting"
)

const (
	// These bound the CPU time of diagnoses, unless a flag does.
	maxDiagnosis = 6 * time.Minute
	maxDiagnoses = 20 * time.Minute // of one test

	// optionalCPU is for the diagnoses that will probably find no new cause. They also get as much
	// time as the seeds have taken.
	optionalCPU = 6 * time.Second

	// A diagnosis has about usualRuns reruns, and makes fixedRuns of them even without time. It also
	// runs the seed and its minimized run in full.
	usualRuns = 50
	fixedRuns = 4
	fullRuns  = 2

	longSweep = 5 * time.Minute // may be interrupted, so it does not leave all diagnoses to its end
)

// An account holds the times of a test's seeds and diagnoses.
type account struct {
	seeds     time.Duration // the sum of their real times
	real, cpu time.Duration // of the diagnoses
	optional  time.Duration // the part of cpu that counts against optionalCPU

	// These fields are for -dst.budget.
	base     time.Duration // the difference between Pool.CPU and the sweep's CPU time
	roundCPU time.Duration // the sweep's, when its seeds last began
	checked  time.Time     // by diagnosesAreDue
}

// rerunCost estimates the CPU time of a rerun from that of its seed. What makes a seed far slower than
// the others is mostly a wait, which reruns leave out.
func (h *harness) rerunCost(run time.Duration) time.Duration { return min(run, 2*h.meanSeed()) }

func (h *harness) meanSeed() time.Duration {
	return h.account.seeds / time.Duration(max(h.sweep.Count.Ran, 1)) //nolint:gosec // so many never run
}

// fixedCost estimates the CPU time that a diagnosis takes even without a budget.
func (h *harness) fixedCost(run time.Duration) time.Duration {
	return fullRuns*run + fixedRuns*h.rerunCost(run)
}

// expectedCost estimates the CPU time of a diagnosis.
func (h *harness) expectedCost(run time.Duration) time.Duration {
	return min(max(usualRuns*h.rerunCost(run), 2*time.Second), 90*time.Second) + fullRuns*run
}

func isOptional(p sweep.Purpose) bool { return p == sweep.Confirm }

// used returns the CPU time of the sweep. Workers that are about to exit are missing for a moment.
func (h *harness) used() time.Duration {
	h.sweep.CPU = max(h.sweep.CPU, h.pool.CPU()-h.account.base)
	return h.sweep.CPU
}

// charged calls f, and adds its times to those of the diagnoses.
//
//dst:ignore wallclock outside of worlds
func (h *harness) charged(p sweep.Purpose, f func()) {
	a := &h.account
	start := time.Now()
	before := h.used()
	f()
	cpu := h.used() - before
	a.real += time.Since(start)
	a.cpu += cpu
	if isOptional(p) {
		a.optional += cpu
	}
	if h.set.Verbose >= 1 && h.set.Shrink != 0 {
		h.say(h.t, fmt.Sprintf("the diagnosis of seed %d took %v of CPU time", h.sweep.Current.Seed, cpu.Round(time.Millisecond)))
	}
}

// budget returns the limits for the diagnosis of a run that has taken some time. Others is the expected
// cost of the diagnoses that have yet to follow. The result has no time if there is too little.
//
//dst:ignore wallclock outside of worlds
func (h *harness) budget(run, others time.Duration) diagnose.Budget {
	a := &h.account
	own := h.expectedCost(run)
	var b diagnose.Budget
	// Where the time does not suffice for all, a few complete diagnoses are better than many partial ones.
	share := func(left time.Duration) time.Duration {
		b.Tight = b.Tight || h.sweeping() && left < 3*(own+others)
		if others > 0 {
			fair := time.Duration(float64(left) * float64(own) / float64(own+others))
			left = min(max(fair, 2*own), left/3*2)
		}
		return max(left-h.fixedCost(run), 0)
	}
	left := h.timeLeft() - 2*time.Second
	if until := h.sweep.Until; !until.IsZero() && h.seeding {
		left = min(left, time.Until(until))
	}
	if h.set.Shrink != setting.Unset {
		left = min(left, h.set.Shrink-a.real)
	} else {
		b.CPU = min(share(maxDiagnoses-a.cpu), maxDiagnosis)
	}
	if h.sweep.Budget > 0 {
		b.CPU = share(h.sweep.Budget - h.used())
	}
	b.Time = share(min(left, time.Duration(1<<53))) // without a deadline, left is too large to multiply
	limitsCPU := h.set.Shrink == setting.Unset || h.sweep.Budget > 0
	switch {
	case b.Time > 0 && (b.CPU > 0 || !limitsCPU):
		return b
	case a.real == 0 && left > 0 && h.timeLeft() > h.fixedCost(run):
		return diagnose.Budget{Time: 1} // the first failure at least gets its page
	}
	return diagnose.Budget{}
}

// candidates returns those of the sweep that are worth their cost, and the sum of that.
func (h *harness) candidates() (list []sweep.Candidate, cost time.Duration) {
	if !h.sweeping() || h.set.Shrink == 0 {
		return nil, 0
	}
	spare := optionalCPU + h.account.seeds - h.account.optional
	for _, c := range h.sweep.Candidates() {
		own := h.expectedCost(c.Took)
		if isOptional(c.Purpose) {
			if own > spare {
				continue
			}
			spare -= own
		}
		list = append(list, c)
		cost += own
	}
	return list, cost
}

// nextCandidate returns the first candidate for which there is time. The optional ones get only what
// the others leave.
func (h *harness) nextCandidate() (c sweep.Candidate, b diagnose.Budget, ok bool) {
	list, _ := h.candidates()
	for i, c := range list {
		var others time.Duration
		for _, later := range list[i+1:] {
			if later.Purpose <= max(c.Purpose, sweep.Unexplained) && !isOptional(later.Purpose) {
				others += h.expectedCost(later.Took)
			}
		}
		b := h.budget(c.Took, others)
		// Only the first report of a message gains from a diagnosis that cannot finish.
		hopeless := c.Purpose != sweep.FirstOfMessage && b.CPU > 0 && b.CPU < usualRuns*h.rerunCost(c.Took)/2
		if b.Time > 0 && !hopeless {
			b.Spare = c.Spare
			return c, b, true
		}
	}
	return c, b, false
}

// reserve returns the part of go test's -timeout that is kept for diagnoseSamples.
func (h *harness) reserve() time.Duration {
	const runs, least = 200, 20 * time.Second
	if !h.sweeping() || h.sweep.Count.Failed == 0 || h.set.Shrink == 0 {
		return 0
	}
	usual := min(max(runs*h.longest, least), maxDiagnosis)
	return min(max(usual, h.set.Shrink)/3*4, h.allowed/3)
}

// hasSeedsLeft reports whether the sweep would go on after its diagnoses so far.
func (h *harness) hasSeedsLeft() bool {
	s := h.sweep
	const tenth = 10
	return len(s.Left()) > 0 && !s.TimeIsUp() && (s.Budget == 0 || s.Budget-h.used() > s.Budget/tenth)
}

// diagnosesAreDue reports whether the seeds should make way for diagnoses. Under -dst.budget, these get
// twice their expected cost, since each may lead to another, but at most two thirds of what was left
// when the seeds last began.
//
//dst:ignore wallclock outside of worlds
func (h *harness) diagnosesAreDue() bool {
	const interval = 20 * time.Millisecond // so that short seeds do not pay for the check
	s, a := h.sweep, &h.account
	if s.Budget == 0 && s.Count.Failed == 0 || time.Since(a.checked) < interval {
		return false
	}
	list, cost := h.candidates()
	a.checked = time.Now()
	if s.Budget > 0 && s.Budget-h.used() <= min(2*cost, (s.Budget-a.roundCPU)/3*2) {
		return true
	}
	// Meanwhile, a slow failure may recur in a cheaper seed.
	isReady := func(c sweep.Candidate) bool {
		cheap := h.expectedCost(c.Took) < optionalCPU
		return c.Purpose == sweep.FirstOfMessage && (cheap || time.Since(h.seedsBegan) > longSweep)
	}
	return slices.ContainsFunc(list, isReady) && h.farFromEnd()
}

// farFromEnd reports whether the sweep will take much longer than a diagnosis.
func (h *harness) farFromEnd() bool {
	const manySeeds = 100_000
	s := h.sweep
	left := s.Left().Len()
	if !s.Until.IsZero() && time.Until(s.Until) < longSweep { //dst:ignore wallclock outside of worlds
		return false
	}
	if s.Budget > 0 && s.Budget-s.CPU < maxDiagnoses {
		return false
	}
	return left > manySeeds || time.Duration(left)*h.meanSeed() > longSweep //nolint:gosec // it is at most manySeeds
}
