package hunt

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/text"
)

// Settings say what to hunt for, and for how long.
type Settings struct {
	Patterns []string // of packages
	Run      Filter
	Seeds    uint64        // of each test, at most
	Time     time.Duration // for all that is not building
	Budget   bool          // the user chose Time but not Seeds, so a test that it cuts short after its first seeds is complete
	Baseline string        // the file of known findings, or ""
	Accept   bool          // add the findings to the baseline
	Shuffle  bool          // Replay runs the tests of a package together, in the seed's order
	Command  string        // how the user called for the hunt, without flags
	Progress io.Writer
}

// first is the number of seeds in the first round. A test that runs out of time before it has had
// them makes any hunt incomplete.
const first = 10

// shortest is the least real time that a test gets in a round, and longest what it has for
// failures that are run again.
const (
	shortest = 5 * time.Second
	longest  = time.Minute
)

// Run builds and runs the tests, until ctx ends or time is up. Errors make the result incomplete,
// so that they reach every report.
func Run(ctx context.Context, s Settings) *Result {
	r := &Result{settings: s, Incomplete: []ci.Omission{}}
	if err := r.run(ctx); err != nil {
		r.omit(ci.Omission{Reason: ci.ToolError, Message: err.Error()})
	}
	r.conclude()
	return r
}

func (r *Result) run(ctx context.Context) (err error) {
	s := r.settings
	known := new(baseline)
	if s.Baseline != "" {
		if known, err = readBaseline(s.Baseline, s.Accept); err != nil {
			return err
		}
	}
	b := new(builder)
	defer b.close()
	packages, err := b.open(s)
	if err != nil {
		return err
	}
	r.hunt(ctx, b, packages)
	if s.Accept {
		err = known.accept(r)
	}
	r.warnings = known.mark(r)
	return err
}

// hunt builds the packages and runs their tests.
//
//dst:ignore wallclock the hunt lasts for some real time
func (r *Result) hunt(ctx context.Context, b *builder, packages []*pkg) {
	s := r.settings
	r.Totals.Packages = len(packages)
	for i, p := range packages {
		if ctx.Err() != nil {
			break
		}
		fmt.Fprintf(s.Progress, "building %s (%d of %d)\n", p.ImportPath, i+1, len(packages))
		tests, err := b.tests(ctx, p, s.Run)
		if err != nil {
			r.omit(ci.Omission{Reason: ci.NotBuilt, Package: p.ImportPath, Message: err.Error()})
		}
		r.tests = append(r.tests, tests...)
		if len(tests) > 1 {
			r.groups = append(r.groups, &group{pkg: p})
		}
	}
	began := time.Now()
	r.rounds(ctx)
	if ctx.Err() != nil {
		r.omit(ci.Omission{Reason: ci.Interrupted, Message: "the hunt was interrupted"})
	}
	// Failures are confirmed even if time is up, since that decides the exit status.
	each(r.suspects(), func(t *Test) { t.confirm(context.WithoutCancel(ctx)) })
	r.Totals.Seconds = time.Since(began).Seconds()
	r.diagnose(ctx)
	r.judge()
}

// suspects returns the tests that have failed under some seeds and passed under others.
func (r *Result) suspects() []*Test {
	return slices.DeleteFunc(slices.Clone(r.tests), func(t *Test) bool { return len(t.failures) == 0 || t.passed == 0 })
}

// diagnose diagnoses the flaky tests within a fixed time.
func (r *Result) diagnose(ctx context.Context) {
	const total, perTest = 30 * time.Second, 5 * time.Second
	ctx, cancel := context.WithTimeout(ctx, total) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	if tests := r.suspects(); len(tests) > 0 && ctx.Err() == nil {
		fmt.Fprintf(r.settings.Progress, "diagnosing %s\n", text.Count(len(tests), "flaky test"))
		each(tests, func(t *Test) { t.diagnose(ctx, min(perTest, share(total, len(tests)))) })
	}
}

// share returns the time for each of n parallel jobs, such that together they take half of total.
func share(total time.Duration, n int) time.Duration {
	return total * time.Duration(runtime.GOMAXPROCS(0)) / time.Duration(2*n)
}

// rounds doubles the seeds of every test until all have run or time is up.
//
//dst:ignore wallclock the hunt lasts for some real time
func (r *Result) rounds(ctx context.Context) {
	s := r.settings
	end := time.Now().Add(s.Time)
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	for to := min(first, s.Seeds); ctx.Err() == nil; to += min(to, s.Seeds-to) {
		left := slices.DeleteFunc(slices.Clone(r.tests), func(t *Test) bool { return t.over })
		if len(left) == 0 {
			return
		}
		spare := time.Until(end)
		fmt.Fprintf(s.Progress, "up to seed %d of %s; %d flaky so far; %v left\n", to, text.Count(len(left), "test"), len(r.suspects()), spare.Round(time.Second))
		// One that is slow goes on in the next round, when there may be more time for it.
		limit := max(shortest, share(spare, len(left)))
		each(left, func(t *Test) { t.round(ctx, to, s.Seeds, limit) })
		each(r.groups, func(g *group) { g.shuffle(ctx, r.tests) })
	}
}

// each calls f with all items, as many at a time as there are processors.
func each[T any](items []T, f func(T)) {
	var wg sync.WaitGroup
	turns := make(chan bool, runtime.GOMAXPROCS(0)) //dst:ignore escape a command, outside of worlds
	for _, t := range items {
		turns <- true
		wg.Go(func() {
			defer func() { <-turns }()
			f(t)
		})
	}
	wg.Wait()
}
