package diagnose

import (
	"math"
	"time"

	"github.com/dstkit/dst/internal/shrink"
)

// A Budget limits a diagnosis. A few runs are made even without any.
type Budget struct {
	Time time.Duration // real time

	// CPU, if not 0, bounds a further limit, which depends on the cost of a run and not on the load of
	// the machine. Runs that spare cores make ahead of need count only once they are needed.
	CPU time.Duration

	// Saving, if not 0, takes the place of CPU for the reruns that a lasting saved failure needs.
	Saving time.Duration

	Fruitless int // see [shrink.Limit]

	// Screen ends the diagnosis with [ErrNeedsNoFault] if the run also fails without its faults.
	Screen bool

	Spare bool // another seed with the failure can follow, if this one keeps many faults
	Tight bool // the time may not suffice for the diagnoses that follow
}

// A cheap seed gets the CPU time of allowanceRuns runs, within limits.
const (
	allowanceRuns = 300
	minAllowance  = 15 * time.Second
)

// A slow seed gets these numbers of reruns, even after its allowance is spent.
const (
	searchRuns   = 150 // in all, or see Budget.Fruitless
	timingRuns   = 12
	inputRuns    = 40
	callRuns     = 120
	evidenceRuns = 40
	closingRuns  = 5 // for the comparison with a passing run, and the script
)

// The parts of a budget by which the phases end.
const (
	searchShare   = 2.0 / 3
	scheduleShare = 8.0 / 9
)

// yields reports whether the search has given up on a slow run, and other seeds can use the time better.
func (q *inquiry) yields() bool {
	gaveUp := q.search.Options().Slow && q.search.Expired() && !q.Minimized
	return gaveUp && (q.Budget.Spare || q.Budget.Tight)
}

// isBrief reports whether the budget has sufficed only for a saved failure.
func (q *inquiry) isBrief() bool {
	return q.Budget.Saving > 0 && q.Minimized && q.search.CPU() >= q.Budget.CPU
}

func (q *inquiry) allowance() time.Duration {
	if q.yields() {
		return 0
	}
	return min(q.ownAllowance(), q.search.Allowance())
}

func (q *inquiry) ownAllowance() time.Duration { return max(allowanceRuns*q.cost, minAllowance) }

// allow begins a phase that lasts until a share of the budget is spent, and the diagnosis has made a
// number of reruns.
func (q *inquiry) allow(share float64, runs int) { q.search.Allow(q.limit(share, runs)) }

func (q *inquiry) limit(share float64, runs int) shrink.Limit {
	if q.yields() {
		runs = min(runs, q.search.Runs()+1)
	}
	part := func(d time.Duration) time.Duration { return time.Duration(math.Ceil(share * float64(d))) } // 0 is no limit
	return shrink.Limit{Deadline: q.start.Add(part(q.Budget.Time)), Allowance: part(q.allowance()), Runs: runs, CPU: part(q.Budget.CPU)}
}
