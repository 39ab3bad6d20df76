package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/text"
)

const (
	// A turn is one batch of a test's seeds. It is long enough to pay for starting a process.
	shortestTurn = 100 * time.Millisecond
	longestTurn  = 5 * time.Second

	shortestLimit = time.Second
	margin        = 4 // how many times longer than expected a turn may take
	outOfTime     = "out of time (see -time)"
)

// A cost describes the time that a test takes.
type cost struct {
	spent   time.Duration // CPU time of all its turns
	perSeed time.Duration // real time, in its last turn that finished a seed
	retry   time.Duration // the limit for the next turn if the last one finished no seed, or 0
	overrun time.Duration // the longest real time for which its next seed has run without ending
	busy    bool          // it has a turn now
}

// slow reports whether a seed of the test exceeds the shortest limit of a turn.
func (c cost) slow() bool { return max(c.perSeed, c.retry) > shortestLimit }

// stuck reports whether the next seed takes so much longer than earlier ones that it may never end.
func (c cost) stuck() bool {
	const factor = 20
	return c.perSeed > 0 && c.overrun > max(2*shortestLimit, factor*c.perSeed)
}

// A turn runs the seeds of a test up to a number, for a limited real time.
type turn struct {
	test  *Test
	to    uint64
	limit time.Duration
}

// nextTurn chooses the next turn, given the time that is left. It reports false if no test can have
// one now.
//
// First every test gets one seed. After that, the turn goes to the test that will have used the least
// CPU time after its next seed. A test that exceeds the limit of a turn gets a longer one, but with
// priority only as long as that leaves most of the time to the others.
func (r *Result) nextTurn(left time.Duration) (turn, bool) {
	s := r.settings
	ready := slices.DeleteFunc(slices.Clone(r.tests), func(t *Test) bool { return t.over || t.busy })
	if len(ready) == 0 {
		return turn{}, false
	}
	rank := func(t *Test) time.Duration {
		if t.ran == 0 && (t.retry == 0 || t.retry <= s.Time/4 && left > s.Time/2) {
			return t.retry - s.Time
		}
		next := t.spent + max(t.perSeed, t.retry)
		if t.ran < first && !t.slow() { // without its first seeds, a test is unfinished
			next /= first
		}
		if t.ran < first && t.passed == 0 && len(t.failed) > 0 { // more seeds tell flaky from broken
			next /= first
		}
		return next
	}
	t := slices.MinFunc(ready, func(a, b *Test) int { return cmp.Compare(rank(a), rank(b)) })
	fair := share(left, len(ready))
	seeds := uint64(1)
	if t.ran > 0 && t.retry == 0 {
		seeds = max(1, uint64(min(max(fair, shortestTurn), longestTurn)/max(t.perSeed, 1)))
	}
	if seeds = min(seeds, s.Seeds-t.ran); t.ran < first {
		seeds = min(seeds, first-t.ran)
	}
	limit := max(shortestLimit, min(fair, s.Time/8), t.retry, margin*t.perSeed*time.Duration(seeds))
	if len(r.tests) == 1 || t.retry > 0 && r.active() <= runtime.GOMAXPROCS(0) { //dst:ignore escape a command, outside of worlds
		limit = max(limit, left) // no other test waits for the core
	}
	return turn{t, t.ran + seeds, limit}, true
}

// active counts the tests that need more seeds.
func (r *Result) active() (n int) {
	for _, t := range r.tests {
		if !t.over {
			n++
		}
	}
	return n
}

// A batch is the result of running a range of seeds.
type batch struct {
	seeds   []*seed // that finished, in order
	cpu     time.Duration
	err     error         // why some did not
	overrun time.Duration // real time of the seed that was stopped, if any
}

// finishTurn records the result of a turn that took some real time.
func (r *Result) finishTurn(turn turn, b batch, took time.Duration) {
	t := turn.test
	for _, s := range b.seeds {
		t.add(s)
	}
	t.busy, t.spent, t.retry = false, t.spent+b.cpu, margin*turn.limit
	if len(b.seeds) > 0 {
		t.perSeed, t.retry, t.overrun = max(1, (took-b.overrun)/time.Duration(len(b.seeds))), 0, 0
	}
	t.overrun = max(t.overrun, b.overrun)
	if b.err != nil {
		if !timedOut(b.err) {
			t.lost, t.over = b.err.Error(), true
		}
		return
	}
	if t.ran == min(first, r.settings.Seeds) {
		// A crash or an exhausted resource limit ends the process and may take gigabytes. If every
		// seed so far has done that, more of them would only load the machine.
		t.over = !t.survived
		if rest := t.remainder(); rest != nil {
			r.tests = append(r.tests, rest)
		}
	}
	t.over = t.over || t.ran == r.settings.Seeds
}

// A job runs on a goroutine of its own. It returns the function that applies its result.
type job func() (apply func())

// nextJob returns the next job, or nil if there is none until another one ends.
//
//dst:ignore wallclock the hunt lasts for some real time
func (r *Result) nextJob(ctx context.Context) job {
	if ctx.Err() != nil {
		return nil
	}
	end, _ := ctx.Deadline()
	turn, ok := r.nextTurn(time.Until(end))
	for _, whole := range r.groups {
		if ok && turn.test.ran == 0 && turn.test.retry == 0 { // first seeds have priority
			break
		}
		if g := whole.begin(r.tests); g != nil {
			return func() func() {
				err := g.run(ctx)
				return func() { g.err = err }
			}
		}
	}
	if !ok {
		return nil
	}
	t := turn.test
	t.busy = true
	return func() func() {
		ctx, cancel := context.WithTimeout(ctx, turn.limit)
		defer cancel()
		start := time.Now()
		b := t.pkg.runBatch(ctx, t.request(), t.ran+1, turn.to)
		took := time.Since(start)
		return func() { r.finishTurn(turn, b, took) }
	}
}

// runSeeds keeps every core busy until all seeds have run or time is up.
//
//dst:ignore wallclock the hunt lasts for some real time
func (r *Result) runSeeds(ctx context.Context) {
	const progressInterval = 10 * time.Second
	end := time.Now().Add(r.settings.Time)
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	results, cores := make(chan func()), runtime.GOMAXPROCS(0) //dst:ignore escape a command, outside of worlds
	var shown time.Time
	for running := 0; ; running-- {
		for ; running < cores; running++ {
			next := r.nextJob(ctx)
			if next == nil {
				break
			}
			go func() { results <- next() }()
		}
		if running == 0 {
			return
		}
		if time.Since(shown) >= progressInterval && ctx.Err() == nil {
			shown = time.Now()
			r.showProgress(time.Until(end))
		}
		apply := <-results
		apply()
	}
}

func (r *Result) showProgress(left time.Duration) {
	var seeds, failing uint64
	for _, t := range r.tests {
		seeds += t.ran
		if len(t.failed)+len(t.raced) > 0 {
			failing++
		}
	}
	fmt.Fprintf(r.settings.Progress, "running %s; %s and %s so far; %v left\n",
		text.Count(r.active(), "test"), text.Count(seeds, "seed"), text.Count(failing, "failing test"), left.Round(time.Second))
}

// share returns the time for each of n parallel jobs, such that together they take half of total.
func share(total time.Duration, n int) time.Duration {
	return total / time.Duration(2*n) * time.Duration(runtime.GOMAXPROCS(0))
}

func timedOut(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}
