package harness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report/triage"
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
	// runs the seed in full, and records its minimized run, which takes a few times as long.
	usualRuns = 50
	fixedRuns = 4
	fullRuns  = 4

	hardFactor = maxFruitless / usualRuns // how much longer a hard diagnosis takes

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
	raceMark time.Duration // likewise, when nextRemote last returned
	checked  time.Time     // by diagnosesAreDue
}

// A price holds the CPU times that the runs of a diagnosis are expected to take.
type price struct {
	full, rerun time.Duration
	runaway     bool
}

// priceOf returns the price for a run that has taken some time. What makes a seed far slower than the
// others is mostly a wait or a runaway, which reruns cut short.
func (h *harness) priceOf(took time.Duration, c event.Cause) price {
	p := price{full: took, rerun: min(took, 2*h.meanSeed()), runaway: c.Kind == event.Runaway}
	if c.IsSpin() { // the mean may be that of other spins
		p.rerun = min(p.rerun, 2*diagnose.SpinLimit)
	}
	return p
}

// priceOfRun is like priceOf. A rerun leaves out the experiments that have judged a livelock.
func (h *harness) priceOfRun(r *run) price {
	p := h.priceOf(r.result.Took, r.out.Failures[0].Cause())
	if r.out.Busy {
		p.rerun = min(p.rerun, r.took)
	}
	return p
}

// fixed returns the time that a diagnosis takes even without a budget.
func (p price) fixed() time.Duration { return fullRuns*p.full + fixedRuns*p.rerun }

// expected returns the time that a diagnosis usually takes.
func (p price) expected() time.Duration {
	return min(max(usualRuns*p.rerun, 2*time.Second), 90*time.Second) + fullRuns*p.full
}

// fits reports whether a diagnosis has a chance to finish within a budget.
func (p price) fits(b diagnose.Budget) bool {
	return min(b.Time, cmp.Or(b.CPU, b.Time)) > usualRuns*p.rerun/2
}

func (h *harness) expectedCost(t *task) time.Duration { return h.priceOf(t.Took, t.Cause).expected() }

func (h *harness) meanSeed() time.Duration {
	return h.account.seeds / time.Duration(max(h.sweep.Count.Ran, 1)) //nolint:gosec // so many never run
}

func isOptional(p triage.Purpose) bool { return p == triage.Confirm }

// used returns the CPU time of the sweep. Workers that are about to exit are missing for a moment.
func (h *harness) used() time.Duration {
	h.sweep.CPU = max(h.sweep.CPU, h.pool.CPU()-h.account.base)
	return h.sweep.CPU
}

// charged calls f, and adds its times to those of the diagnoses.
//
//dst:ignore wallclock outside of worlds
func (h *harness) charged(p triage.Purpose, f func()) {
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

// budget returns the limits for a diagnosis. Others is the expected cost of the diagnoses that have
// yet to follow. The result has no time if there is too little.
//
//dst:ignore wallclock outside of worlds
func (h *harness) budget(p price, others time.Duration) diagnose.Budget {
	a := &h.account
	own := p.expected()
	var b diagnose.Budget
	// Where the time does not suffice for all, a few complete diagnoses are better than many partial ones.
	share := func(left time.Duration) time.Duration {
		left -= h.closingCost()
		b.Tight = b.Tight || h.sweeping() && left < 3*own+hardFactor*others
		if others > 0 {
			fair := time.Duration(float64(left) * float64(own) / float64(own+others))
			left = min(max(fair, 2*own), left/3*2)
		}
		return max(left-p.fixed(), 0)
	}
	left := h.timeLeft() - 2*time.Second
	if until := h.sweep.Until; !until.IsZero() && h.seeding {
		left = min(left, time.Until(until))
	}
	if h.set.Shrink != setting.Unset {
		left = min(left, h.set.Shrink-a.real)
	} else if h.sweep.Budget == 0 {
		b.CPU = min(share(maxDiagnoses-a.cpu), maxDiagnosis)
	}
	if h.sweep.Budget > 0 {
		b.CPU = share(h.sweep.Budget - h.used())
	}
	b.Time = share(min(left, time.Duration(1<<53))) // without a deadline, left is too large to multiply
	limitsCPU := h.set.Shrink == setting.Unset || h.sweep.Budget > 0
	affordsPage := !p.runaway && left > 0 && h.timeLeft() > p.fixed()
	switch {
	case b.Time > 0 && (b.CPU > 0 || !limitsCPU):
		return b
	case a.real == 0 && affordsPage:
		return diagnose.Budget{Time: 1} // the first failure at least gets its page
	}
	return diagnose.Budget{}
}

// candidates returns the tasks that are worth their cost, and the sum of that.
func (h *harness) candidates() (list []*task, cost time.Duration) {
	if !h.sweeping() || h.set.Shrink == 0 {
		return nil, 0
	}
	spare := optionalCPU + h.account.seeds - h.account.optional
	for _, c := range h.tasks() {
		p := h.priceOf(c.Took, c.Cause)
		if budget := h.sweep.Budget; p.runaway && budget > 0 && p.fixed() > budget/2 {
			continue // or the seeds would make way for it in vain
		}
		own := p.expected()
		if isOptional(c.Purpose) {
			if own > spare {
				continue
			}
			spare -= own
		}
		list = append(list, c)
		cost += own
		if c.Spare && c.Purpose == triage.FirstOfMessage { // the other seeds may have another cause
			cost += own
		}
	}
	return list, cost
}

// nextCandidate returns the first candidate for which there is time. The optional ones get only what
// the others leave.
func (h *harness) nextCandidate() (c *task, b diagnose.Budget, ok bool) {
	list, _ := h.candidates()
	for i, c := range list {
		var others time.Duration
		for _, later := range list[i+1:] {
			if later.Purpose <= max(c.Purpose, triage.Unexplained) && !isOptional(later.Purpose) {
				others += h.expectedCost(later)
			}
		}
		p := h.priceOf(c.Took, c.Cause)
		b := h.budget(p, others)
		if p.fits(b) {
			b.Turn = diagnose.Provisional
			return c, b, true
		}
		// Only the first report of a message gains from a diagnosis that cannot finish.
		if b.Time > 0 && c.Purpose == triage.FirstOfMessage {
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

// wouldOverrun reports whether the budget is spent if the workers go on during a run of this process.
func (h *harness) wouldOverrun(run time.Duration) bool {
	cost := run * time.Duration(h.pool.Size()+1)
	return h.sweep.Budget > 0 && h.used()+cost > h.sweep.Budget
}

// hasSeedsLeft reports whether the sweep would go on after its diagnoses so far.
func (h *harness) hasSeedsLeft() bool {
	s := h.sweep
	const tenth = 10
	return len(s.Left()) > 0 && !s.TimeIsUp() && (s.Budget == 0 || s.Budget-h.used() > s.Budget/tenth)
}

// diagnosesAreDue reports whether the seeds should make way for diagnoses. Under -dst.budget, these get
// twice their expected cost, since each may lead to another, but at most two thirds of what was left
// when the seeds last began. In case one is hard, they get more, up to half of that.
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
	round := s.Budget - a.roundCPU
	reserved := min(2*cost, round/3*2)
	if slices.ContainsFunc(list, func(c *task) bool { return !isOptional(c.Purpose) }) {
		reserved = max(reserved, min(round/2, hardFactor*cost))
	}
	if s.Budget > 0 && s.Budget-h.used() <= reserved {
		return true
	}
	// Meanwhile, a slow failure may recur in a cheaper seed.
	isReady := func(c *task) bool {
		cheap := h.expectedCost(c) < optionalCPU
		return c.Purpose == triage.FirstOfMessage && (cheap || time.Since(h.seedsBegan) > longSweep)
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
