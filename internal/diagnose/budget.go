package diagnose

import "time"

// A Budget limits a diagnosis. A few runs are made even without any.
type Budget struct {
	Time time.Duration // real time

	// CPU, if not 0, bounds a further limit, which depends on the cost of a run and not on the load of
	// the machine. Runs that spare cores make ahead of need count only once they are needed.
	CPU time.Duration
}

// A cheap seed gets the CPU time of allowanceRuns runs, within limits.
const (
	allowanceRuns = 300
	minAllowance  = 15 * time.Second
	maxAllowance  = time.Minute
)

// A slow seed gets these numbers of reruns, even after its allowance is spent.
const (
	searchRuns   = 150 // in all, while many faults are left
	tidyRuns     = 50  // in all, once few are left
	minTidyRuns  = 15  // from then on
	evidenceRuns = 40
	closingRuns  = 5 // for the comparison with a passing run, and the script
)

// The parts of a budget by which the phases end.
const (
	searchShare   = 2.0 / 3
	scheduleShare = 8.0 / 9
)

// A limit says when the current phase ends. The zero limit has no end.
type limit struct {
	deadline  time.Time
	allowance time.Duration // of CPU time
	runs      int           // that may exceed the allowance
	most      time.Duration // of CPU time; if 0, only the deadline counts
}

func (q *inquiry) allowance() time.Duration {
	return min(max(allowanceRuns*q.cost, minAllowance), maxAllowance)
}

// allow begins a phase that lasts until a share of the budget is spent, and the diagnosis has made a
// number of reruns.
func (q *inquiry) allow(share float64, runs int) {
	part := func(d time.Duration) time.Duration { return time.Duration(share * float64(d)) }
	q.limit = limit{deadline: q.start.Add(part(q.Budget.Time)), allowance: part(q.allowance()), runs: runs, most: part(q.Budget.CPU)}
}

// hasTime reports whether another rerun may start, and notes if it may not.
func (q *inquiry) hasTime() bool {
	l, s := q.limit, &q.search
	if q.Progress != nil {
		q.Progress(s.Runs, s.ChaosFaults())
	}
	late := !l.deadline.IsZero() && !time.Now().Before(l.deadline) //dst:ignore wallclock outside of worlds
	spent := s.CPU >= l.most || s.CPU >= l.allowance && s.Runs >= l.runs
	if late || l.most > 0 && spent {
		s.Expired = true
		return false
	}
	return true
}
