package planner

import (
	"cmp"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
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
	// runs the seed in full, and records its minimized run, both fullRuns times.
	usualRuns = 50
	fixedRuns = 4
	fullRuns  = 2

	hardFactor = 8   // how much longer a hard diagnosis takes
	fruitless  = 150 // reruns without a gain, after which the search of a slow run gives up

	diagnosisShare = 5 // of -dst.budget, they get one part in so many; see Budget.favorsSeeds

	longSweep = 5 * time.Minute // may be interrupted, so it does not leave all diagnoses to its end
)

// Never is the time until a deadline that does not exist. It is small enough to multiply.
const Never = time.Duration(1 << 53)

// A Budget holds the limits of a sweep, and how much of them is spent.
type Budget struct {
	Sweeping bool          // the test has several seeds
	CPU      time.Duration // -dst.budget, or 0
	Shrink   time.Duration // -dst.shrink, or [setting.Unset]
	Timeout  time.Duration // until go test's deadline, or Never
	Until    time.Duration // until -dst.time ends the seeds, or Never

	Ran, SeedsLeft uint64
	Used           time.Duration // the CPU time of the whole sweep
	RoundStart     time.Duration // its value when the seeds last began
	RoundTime      time.Duration // the real time since then
	Paused         bool          // more seeds may follow the diagnoses, which then count toward Until
	Spent
}

// Spent holds the times of a sweep's seeds and diagnoses.
type Spent struct {
	SeedTime  time.Duration // the sum of their real times
	Real      time.Duration // of the diagnoses
	Diagnosis time.Duration // their CPU time
	Optional  time.Duration // the part of it for the reason Confirm

	Recording, Recorded time.Duration // the real times of the rows' recordings and pages, and of their plain runs
}

// favorsSeeds reports whether further seeds would use the CPU time that diagnoses leave. Those then have a share,
// which only the saved failures of new rows may exceed.
func (b Budget) favorsSeeds() bool { return b.CPU > 0 && b.SeedsLeft > 0 && b.Shrink == setting.Unset }

func (b Budget) meanSeed() time.Duration {
	return b.SeedTime / time.Duration(max(b.Ran, 1)) //nolint:gosec // so many never run
}

// A Price holds the CPU times that the runs of a diagnosis are expected to take.
type Price struct {
	Full, Rerun time.Duration // Full includes a recording
	runaway     bool
}

// PriceOf returns the price for a run that has taken some time. What makes a seed far slower than the
// others is mostly a wait or a runaway, which reruns cut short.
func (b Budget) PriceOf(s cause.Symptom, took time.Duration) Price {
	slowdown := float64(b.Recording+1) / float64(b.Recorded+1)
	p := Price{Full: took + time.Duration(slowdown*float64(took)), Rerun: min(took, 2*b.meanSeed()), runaway: s.Kind == event.Runaway}
	if s.IsSpin() { // the mean may be that of other spins
		p.Rerun = min(p.Rerun, 2*diagnose.SpinLimit)
	}
	return p
}

func (b Budget) priceOf(x report.Sample) Price { return b.PriceOf(x.Symptom, x.Took) }

// fixed returns the time that a diagnosis takes even without a budget.
func (p Price) fixed() time.Duration { return fullRuns*p.Full + fixedRuns*p.Rerun }

// Expected returns the time that a diagnosis usually takes.
func (p Price) Expected() time.Duration {
	return min(max(usualRuns*p.Rerun, 2*time.Second), 90*time.Second) + fullRuns*p.Full
}

// fits reports whether a diagnosis has a chance to finish within a limit.
func (p Price) fits(limit diagnose.Budget) bool {
	return min(limit.Time, cmp.Or(limit.Saving, limit.CPU, limit.Time)) > usualRuns*p.Rerun/2
}

// limit returns the limits for a task. Others is the expected cost of the diagnoses that have yet to follow.
// The result has no time if there is too little.
func (b Budget) limit(t Task, p Price, others time.Duration) diagnose.Budget {
	own := p.Expected()
	limit := diagnose.Budget{Screen: t.Screen, Spare: t.Spare, Fruitless: fruitless}
	// Where the time does not suffice for all, a few complete diagnoses are better than many partial ones.
	share := func(left time.Duration) time.Duration {
		limit.Tight = limit.Tight || b.Sweeping && left < 3*own+hardFactor*others
		if others > 0 {
			fair := time.Duration(float64(left) * float64(own) / float64(own+others))
			left = min(max(fair, 2*own), left/3*2)
		}
		return max(left-p.fixed(), 0)
	}
	left := b.Timeout - 2*time.Second
	if b.Paused {
		left = min(left, b.Until)
	}
	if b.Shrink != setting.Unset {
		left = min(left, b.Shrink-b.Real)
	}
	limit.Time = share(left)
	hasCPU := true
	switch whole := b.CPU - b.Used; {
	case b.favorsSeeds():
		limit.CPU = share(min(whole, b.CPU/diagnosisShare-b.Diagnosis))
		limit.Saving = limit.CPU
		if t.First { // a run that needs longer rarely becomes a scenario
			limit.Saving = max(limit.CPU, min(share(whole), own))
		}
		if t.Explained || limit.CPU == 0 {
			limit.CPU = 1 // none, since 0 is no limit
		}
		hasCPU = limit.Saving > 0
	case b.CPU > 0:
		limit.CPU = share(whole)
		hasCPU = limit.CPU > 0
	case b.Shrink == setting.Unset:
		limit.CPU = min(share(maxDiagnoses-b.Diagnosis), maxDiagnosis)
		hasCPU = limit.CPU > 0
	}
	if limit.Tight || t.Spare {
		limit.Fruitless /= 2
	}
	affordsFile := !p.runaway && left > 0 && b.Timeout > p.fixed()
	switch {
	case !hasCPU:
	case limit.Time > 0:
		return limit
	case b.Real == 0 && affordsFile:
		return diagnose.Budget{Time: 1} // the first failure is at least saved
	}
	return diagnose.Budget{}
}

// Reserve returns the part of go test's -timeout that the seeds leave to diagnoses, given -dst.shrink,
// the slowest run and the whole timeout.
func Reserve(shrink, longest, timeout time.Duration) time.Duration {
	const runs, least = 200, 20 * time.Second
	usual := min(max(runs*longest, least), maxDiagnosis)
	return min(max(usual, shrink)/3*4, timeout/3)
}

// isFarFromEnd reports whether the sweep will take much longer than a diagnosis.
func (b Budget) isFarFromEnd() bool {
	const manySeeds = 100_000
	if b.Until < longSweep || b.CPU > 0 && b.CPU-b.Used < maxDiagnoses {
		return false
	}
	return b.SeedsLeft > manySeeds || time.Duration(b.SeedsLeft)*b.meanSeed() > longSweep //nolint:gosec // it is at most manySeeds
}
