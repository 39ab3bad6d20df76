package workload

import "time"

// progress measures for how long a workload has starved. That is the sum of the long gaps between
// successes in which an operation has failed.
type progress struct {
	closed  time.Duration // the sum of those that have ended
	success time.Duration // when the latest was, since the world began
	failure time.Duration // likewise
}

// gapRounds is the number of rounds from which a gap is long. Shorter ones occur without any fault if
// the service refuses most operations.
const gapRounds = 4

// noteProgress is called at the end of each turn, in kernel context.
func (c *Clients) noteProgress(succeeded bool) {
	now := c.w.sw.Elapsed()
	if !succeeded {
		c.progress.failure = now
		return
	}
	c.progress.closed = c.starved()
	c.progress.success = now
}

// starved returns the sum of the gaps so far.
func (c *Clients) starved() time.Duration {
	p := c.progress
	gap := min(c.w.sw.Elapsed(), c.end) - max(p.success, c.start)
	if p.failure <= p.success || gap < gapRounds*c.load.Interval {
		return p.closed
	}
	return p.closed + gap
}

// starves reports whether a workload that has ended has starved for most of its time.
func (c *Clients) starves() bool { return 4*c.starved() > 3*(c.end-c.start) }

// Starved implements [chaos.World]. A workload without any success may never have one, so at most an
// eighth of its duration counts.
func (w *Checker) Starved() (longest time.Duration) {
	for _, c := range w.workloads {
		starved := c.starved()
		if c.goodTurns == 0 {
			starved = min(starved, (c.end-c.start)/8)
		}
		longest = max(longest, starved)
	}
	return longest
}
