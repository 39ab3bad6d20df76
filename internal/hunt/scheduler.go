package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/memory"
	"github.com/dstkit/dst/internal/base/text"
)

const (
	// A turn is one batch of a test's seeds. It is long enough to pay for starting a process.
	shortestTurn = 100 * time.Millisecond
	longestTurn  = 5 * time.Second

	progressInterval = 200 * time.Millisecond

	shortestLimit = time.Second
	margin        = 4 // how many times longer than expected a turn may take
	outOfTime     = "out of time (see -time)"

	// Tests whose seeds take at least this long get equal numbers of seeds, and faster ones equal time.
	evenCost = 100 * time.Millisecond

	// A test whose seed takes longer than this gets none after the default time.
	overtimeCost = 15 * time.Second

	// A test that has failed under this many seeds, and never passed, is taken to be broken. It stops
	// after its first seeds, once those have cost brokenCost.
	brokenSeeds = 5
	brokenCost  = 2 * time.Second
)

// A scheduler shares a hunt's time and cores among its tests and groups.
type scheduler struct {
	settings Settings
	tests    []*Test
	groups   []*group
	arrivals <-chan []*Test // of each package, when it has been built
	pending  int            // packages that have not arrived
	offers   chan job       // of running jobs; received while a core is idle
}

// admit adds the tests of a package, in the same place whenever they arrive.
func (sc *scheduler) admit(tests []*Test) {
	if sc.pending--; len(tests) == 0 {
		return
	}
	p := tests[0].pkg
	sc.tests = insertBefore(sc.tests, func(t *Test) bool { return t.pkg.index > p.index || t.covered != nil }, tests...)
	if len(tests) > 1 && !sc.settings.Faults && sc.settings.Record == "" {
		sc.groups = insertBefore(sc.groups, func(g *group) bool { return g.pkg.index > p.index }, &group{pkg: p})
	}
}

// insertBefore inserts values before the first element for which later is true, or else at the end.
func insertBefore[T any](list []T, later func(T) bool, values ...T) []T {
	if i := slices.IndexFunc(list, later); i >= 0 {
		return slices.Insert(list, i, values...)
	}
	return append(list, values...)
}

// finish returns the tests and groups with their final tallies.
func (sc *scheduler) finish() ([]*Test, []*group) {
	for _, t := range sc.tests {
		t.setAsideSensitive()
	}
	for _, g := range sc.groups {
		g.attribute()
	}
	return sc.tests, sc.groups
}

// A cost describes the time that a test takes.
type cost struct {
	spent   time.Duration // CPU time of all its turns
	perSeed time.Duration // real time, in its last turn that finished a seed
	loading time.Duration // real time that its last turn spent on cached directories
	retry   time.Duration // the limit for the next turn if the last one finished no seed, or 0
	overrun time.Duration // the longest real time for which its next seed has run without ending
	busy    bool          // it has a turn now
}

// slowCost returns the cost of a seed above which a test must not hold up the others.
func (s Settings) slowCost() time.Duration { return max(shortestLimit, s.Time/60) }

func (c cost) slow(s Settings) bool { return max(c.perSeed, c.retry) > s.slowCost() }

// weight returns what a seed of the test counts for when time is shared out.
func (c cost) weight(s Settings) time.Duration {
	perSeed := max(c.perSeed, c.retry, 1)
	return max(min(perSeed, evenCost), perSeed/(s.slowCost()/evenCost))
}

// stuck reports whether the next seed takes so much longer than earlier ones that it may never end.
func (c cost) stuck() bool {
	const factor = 20
	return c.perSeed > 0 && c.overrun > max(2*shortestLimit, factor*c.perSeed)
}

// A turn runs the seeds of a test up to a count, for a limited real time.
type turn struct {
	test  *Test
	to    uint64
	limit time.Duration
}

// owed returns the number of seeds that a test gets even after the time is up.
func (t *Test) owed(s Settings) uint64 {
	switch {
	case !s.Default || max(t.perSeed, t.overrun, t.retry/margin) > overtimeCost:
		return 0
	case t.hopeless:
		return brokenSeeds
	}
	return fewest
}

// rank orders tests by their claim to the next turn, lowest first.
//
// First every test gets one seed. A test that exceeds the limit of that turn gets a longer one, but
// with priority only as long as that leaves most of the time to the others. After that, the turn goes
// to the test whose seeds will weigh least.
func (t *Test) rank(s Settings, left time.Duration) time.Duration {
	if t.ran == 0 && (t.retry == 0 || t.retry <= s.Time/4 && left > s.Time/2) {
		return t.retry - s.Time
	}
	next := time.Duration(t.ran+1) * t.weight(s)
	if t.retry > 0 { // the turns that it has wasted count too
		next = max(next, t.spent/(s.slowCost()/evenCost))
	}
	if t.hopeless && t.ran >= brokenSeeds && !t.searching() {
		return next * first
	} else if t.hopeless { // more seeds tell flaky from broken
		next /= first
	}
	if t.ran < first && !t.slow(s) { // without its first seeds, a test may be unfinished
		next /= first
	}
	return next
}

// nextTurn chooses the next turn, given the time that is left. It reports false if no test can have
// one now.
func (sc *scheduler) nextTurn(left time.Duration) (turn, bool) {
	s := sc.settings
	ready := slices.DeleteFunc(slices.Clone(sc.tests), func(t *Test) bool {
		// Time is free until all packages are built, and is shared out only then.
		early := sc.pending > 0 && (t.ran >= first || t.retry > 0)
		return t.over || t.busy || early || left <= 0 && t.ran >= t.owed(s)
	})
	if len(ready) == 0 {
		return turn{}, false
	}
	t := slices.MinFunc(ready, func(a, b *Test) int { return cmp.Compare(a.rank(s, left), b.rank(s, left)) })
	seeds := uint64(1)
	if t.ran > 0 && t.retry == 0 {
		seeds = max(t.turnSeeds(s, ready, left), max(t.ran, t.owed(s))-t.ran)
	}
	if seeds = min(seeds, s.Seeds.Len()-t.ran); t.ran < first {
		seeds = min(seeds, first-t.ran)
	}
	if t.ran < fewest && (t.searching() || t.foundNoServer()) { // it may need no more
		seeds = min(seeds, fewest-t.ran)
	}
	limit := max(shortestLimit, min(share(left, len(ready)), s.Time/8), t.retry, margin*t.perSeed*time.Duration(seeds))
	if t.ran == 0 {
		limit = max(limit, margin*min(typical(sc.tests), s.slowCost()))
	}
	if len(sc.tests) == 1 && sc.pending == 0 || t.retry > 0 && sc.active() <= memory.Cores() {
		limit = max(limit, left) // no other test waits for the core
	}
	if t.ran < t.owed(s) { // the end of the time does not stop it
		limit = min(limit, max(left, margin*overtimeCost))
	}
	return turn{t, t.ran + seeds, limit}, true
}

// turnSeeds returns the number of seeds for a test's turn, such that turns of the same weight for
// all ready tests take half of the time that is left.
func (t *Test) turnSeeds(s Settings, ready []*Test, left time.Duration) uint64 {
	if left <= 0 {
		return 1
	}
	var round float64 // the time of all those turns if this one has one seed
	for _, other := range ready {
		round += float64(max(other.perSeed, 1)) / float64(other.weight(s)) * float64(t.weight(s))
	}
	length := time.Duration(float64(share(left, 1)) / round * float64(t.perSeed))
	return uint64(max(1, min(max(length, shortestTurn, min(2*t.loading, shortestLimit)), longestTurn)/t.perSeed))
}

// typical returns the median real time of a seed, as far as it is known.
func typical(tests []*Test) time.Duration {
	var costs []time.Duration
	for _, t := range tests {
		if c := max(t.perSeed, t.overrun); c > 0 {
			costs = append(costs, c)
		}
	}
	if slices.Sort(costs); len(costs) == 0 {
		return 0
	}
	return costs[(len(costs)-1)/2]
}

// active counts the tests that need more seeds.
func (sc *scheduler) active() (n int) {
	for _, t := range sc.tests {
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
	loading time.Duration // real time spent on cached directories
}

// join returns the seeds of consecutive batches, up to the first error.
func join(batches []batch) (all batch) {
	for _, b := range batches {
		if all.err == nil {
			all.seeds, all.err = append(all.seeds, b.seeds...), b.err
		}
	}
	return all
}

// finishTurn records the result of a turn that took some real time, and adds the work that follows
// from it.
func (sc *scheduler) finishTurn(turn turn, b batch, took time.Duration) {
	t := turn.test
	sc.recordTurn(turn, b, took)
	if t.advance(); !t.searching() && t.ran == min(first, sc.settings.Seeds.Len()) && len(b.seeds) > 0 {
		if rest := t.remainder(); rest != nil {
			sc.tests = append(sc.tests, rest)
		}
	}
}

func (sc *scheduler) recordTurn(turn turn, b batch, took time.Duration) {
	t := turn.test
	for _, s := range b.seeds {
		t.add(s)
	}
	t.busy, t.spent, t.retry = false, t.spent+b.cpu, margin*turn.limit
	t.loading, t.hopeless = b.loading, len(t.failed) > 0 && !t.checked() && t.remainder() == nil
	if len(b.seeds) > 0 {
		t.perSeed, t.retry, t.overrun = max(1, (took-b.overrun-b.loading)/time.Duration(len(b.seeds))), 0, 0
	}
	t.overrun = max(t.overrun, b.overrun)
	if b.err != nil {
		if !timedOut(b.err) {
			t.lost, t.over = b.err.Error(), true
		}
		return
	}
	if t.ran == min(first, sc.settings.Seeds.Len()) {
		// A crash or an exhausted resource limit ends the process and may take gigabytes. If every
		// seed so far has done that, more of them would only load the machine.
		t.over = !t.survived
	}
	t.over = t.over || t.hopeless && t.ran >= fewest && t.foundNoServer()
	t.over = t.over || t.ran == sc.settings.Seeds.Len() || t.hopeless && t.ran >= first && t.spent >= brokenCost && sc.settings.flexible()
}

// A job runs on a goroutine of its own. It returns the function that applies its result.
type job func() (apply func())

// spread makes the runs of a job, on its own core and on any that become idle.
func (sc *scheduler) spread(runs []func() batch) []batch {
	var wg sync.WaitGroup
	results, ownCore := make([]batch, len(runs)), make(chan bool, 1)
	wg.Add(len(runs))
	for i, run := range runs {
		part := func() (apply func()) {
			defer wg.Done()
			results[i] = run()
			return func() {}
		}
		select {
		case sc.offers <- part:
		case ownCore <- true:
			go func() {
				part()
				<-ownCore
			}()
		}
	}
	wg.Wait()
	return results
}

// nextJob returns the next job, or nil if there is none until another one ends. Jobs stop at the end
// of the hunt's time, except for those that a default hunt owes.
//
//dst:ignore wallclock the hunt lasts for some real time
func (sc *scheduler) nextJob(ctx, timed context.Context) job {
	if ctx.Err() != nil {
		return nil
	}
	end, _ := timed.Deadline()
	s, left := sc.settings, time.Until(end)
	until := func(owed bool) context.Context {
		if owed {
			return ctx
		}
		return timed
	}
	turn, ok := sc.nextTurn(left)
	for _, whole := range sc.groups {
		if ok && turn.test.ran == 0 && turn.test.retry == 0 { // first seeds have priority
			break
		}
		if left > s.Time/2 && sc.awaitsSearch(whole) {
			continue
		}
		if g, to := whole.next(sc.tests, s, left); g != nil {
			return g.job(ctx, until(g.owed(s)), timed, sc, to)
		}
	}
	if !ok {
		return nil
	}
	t := turn.test
	t.busy, ctx = true, until(t.ran < t.owed(s))
	span := s.Seeds.Slice(t.ran, turn.to)[0] // a gap in a list of seeds ends the turn
	return func() func() {
		b, start := batch{err: t.pkg.ready()}, time.Now()
		if b.err == nil {
			b = t.pkg.runBatch(ctx, t.request(), span.Lo, span.Hi, allow(turn.limit))
		}
		took := time.Since(start)
		return func() { sc.finishTurn(turn, b, took) }
	}
}

// awaitsSearch reports whether a guess may yet add a test to a group that has not begun.
func (sc *scheduler) awaitsSearch(g *group) bool {
	return !g.begun && slices.ContainsFunc(sc.tests, func(t *Test) bool { return t.pkg.ImportPath == g.pkg.ImportPath && t.searching() })
}

// runSeeds keeps every core busy until all seeds have run or time is up. While packages are being
// built, it leaves half of the cores to the go command.
//
//dst:ignore wallclock the hunt lasts for some real time
func (sc *scheduler) runSeeds(ctx context.Context, c *clock, limit time.Duration) {
	timed, cancel := c.withTimeout(ctx, limit)
	defer cancel()
	defer func() {
		for _, t := range sc.tests {
			t.settle()
		}
	}()
	results := make(chan func())
	var shown time.Time
	for running := 0; ; {
		cores, arrivals := memory.Cores(), sc.arrivals
		if sc.pending > 0 {
			cores = max(1, cores/2)
		} else {
			arrivals = nil
		}
		for ; running < cores; running++ {
			next := sc.nextJob(ctx, timed)
			if next == nil {
				break
			}
			go func() { results <- next() }()
		}
		if running == 0 && sc.pending == 0 {
			return
		}
		if time.Since(shown) >= progressInterval && sc.pending == 0 && !sc.settings.Faults && ctx.Err() == nil && (timed.Err() == nil || sc.settings.Default) {
			shown = time.Now()
			sc.showProgress(timed.left())
		}
		offers := sc.offers
		if running >= cores {
			offers = nil
		}
		select {
		case part := <-offers:
			running++
			go func() { results <- part() }()
		case apply := <-results:
			running--
			apply()
		case tests, ok := <-arrivals:
			if sc.admit(tests); !ok { // the builds were stopped
				sc.pending = 0
			}
		}
	}
}

func (sc *scheduler) showProgress(left time.Duration) {
	var seeds, failing uint64
	for _, t := range sc.tests {
		seeds += t.ran
		if t.suspect {
			failing++
		}
	}
	rest := fmt.Sprint(left.Round(time.Second), " left")
	if left <= 0 {
		rest = fmt.Sprintf("going on until each has had %d seeds (-time sets a limit)", fewest)
	}
	work := "tests in shuffled orders"
	if n := sc.active(); n > 0 {
		work = text.Count(n, "test")
	}
	fmt.Fprintf(sc.settings.Progress, "running %s; %s and %s so far; %s\n",
		work, text.Count(seeds, "seed"), text.Count(failing, "failing test"), rest)
}

// share returns the time for each of n parallel jobs, such that together they take half of total.
func share(total time.Duration, n int) time.Duration {
	return total / time.Duration(2*n) * time.Duration(memory.Cores())
}

func timedOut(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}
