package hunt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"time"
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

// A Test is what the hunt knows of a top-level test.
type Test struct {
	pkg      *pkg
	name     string
	pattern  string // of -run, for this test and its selected subtests
	passed   int
	skipped  int
	failed   []*seed
	left     map[string]*seed // where goroutines were left waiting: the first seed
	lefts    map[string]int   // and under how many,
	looked   int              // of those whose test came to its end
	lost     string           // why it did not run under all seeds
	over     bool
	last     uint64          // seed that it had
	stuck    int             // rounds in which it had none
	replayed map[string]bool // of failures that were run again: whether they came again

	failsInGroup bool
}

func (t *Test) ran() int { return t.passed + t.skipped + len(t.failed) }

// failsFor reports whether the test has failed for a cause.
func (t *Test) failsFor(c string) bool {
	return slices.ContainsFunc(t.failed, func(s *seed) bool { return cause(s.failure) == c })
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
	r := &Result{settings: s, Incomplete: []Omission{}}
	if err := r.run(ctx); err != nil {
		r.omit(Omission{Reason: setupFailed, Message: err.Error()})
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
	b, packages, err := open(s)
	if err != nil {
		return err
	}
	defer b.close()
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
	r.packages = len(packages)
	for i, p := range packages {
		if ctx.Err() != nil {
			break
		}
		fmt.Fprintf(s.Progress, "building %s (%d of %d)\n", p.ImportPath, i+1, len(packages))
		tests, err := b.tests(ctx, p, s.Run)
		if err != nil {
			r.omit(Omission{Reason: notBuilt, Package: p.ImportPath, Message: err.Error()})
		}
		r.tests = append(r.tests, tests...)
		if len(tests) > 1 {
			r.groups = append(r.groups, &group{pkg: p})
		}
	}
	began := time.Now()
	r.rounds(ctx, b.dir)
	if ctx.Err() != nil {
		r.omit(Omission{Reason: interrupted, Message: "the hunt was interrupted"})
	}
	// What was found is run again though time is up: it takes little.
	each(r.tests, func(t *Test) { t.replay(context.WithoutCancel(ctx), b.dir) })
	r.judge()
	r.Totals.Seconds = time.Since(began).Seconds()
	r.locate()
}

// rounds doubles the seeds of every test until all have run or time is up.
//
//dst:ignore wallclock the hunt lasts for some real time
func (r *Result) rounds(ctx context.Context, dir string) {
	s := r.settings
	end := time.Now().Add(s.Time)
	ctx, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	for to := min(first, s.Seeds); ctx.Err() == nil; to += min(to, s.Seeds-to) {
		left := r.left()
		if len(left) == 0 {
			return
		}
		spare := time.Until(end)
		fmt.Fprintf(s.Progress, "up to seed %d of %s; %d flaky so far; %v left\n", to, count(len(left), "test"), r.suspects(), spare.Round(time.Second))
		// One that is slow goes on in the next round, when there may be more time for it.
		limit := max(shortest, spare*time.Duration(runtime.GOMAXPROCS(0))/time.Duration(2*len(left)))
		each(left, func(t *Test) { t.round(ctx, dir, to, s.Seeds, limit) })
		each(r.groups, func(g *group) { g.shuffle(ctx, dir, r.tests) })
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

// round runs a test under those seeds up to to that it has not had, of all that it is to have,
// for as long as limit.
func (t *Test) round(ctx context.Context, dir string, to, all uint64, limit time.Duration) {
	if ctx.Err() != nil || t.last >= to {
		return
	}
	turn, cancel := context.WithTimeout(ctx, limit) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	seeds, err := t.pkg.run(turn, dir, t.pattern, t.last+1, to)
	for _, s := range seeds {
		switch {
		case s.failure != "":
			t.failed = append(t.failed, s)
		case s.skipped:
			t.skipped++
		default:
			t.passed++
		}
		if s.looked {
			t.looked++
		}
		for i, l := range s.left {
			if slices.Contains(s.left[:i], l) {
				continue // several goroutines there count once
			}
			if t.lefts[l]++; t.left[l] == nil {
				t.left[l] = s
			}
		}
		t.last = s.number
	}
	t.lost = ""
	switch {
	case timedOut(err):
		t.lost = outOfTime
		if len(seeds) == 0 && ctx.Err() == nil {
			t.stuck++
			if t.over = t.stuck > patience; t.over {
				t.lost = fmt.Sprintf("a seed takes more than %v", limit.Round(time.Second))
			}
		}
		return
	case err != nil:
		t.lost, t.over = err.Error(), true
		return
	}
	// A crash or an exhausted resource limit ends the process and may take gigabytes. If every
	// seed so far has done that, more of them would only load the machine.
	runaway := len(t.failed) == t.ran() && !slices.ContainsFunc(t.failed, func(s *seed) bool { return !s.final })
	t.over = runaway || t.last == all
}

const outOfTime = "out of time (see -time)"

func timedOut(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// patience is how many rounds a test may have without coming to the end of a seed.
const patience = 2

// replays bounds how many seeds are run again of each cause.
const replays = 3

// replay runs failures again: what the seed decides comes again.
func (t *Test) replay(ctx context.Context, dir string) {
	if t.passed == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, longest) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	tried := map[string]int{}
	for _, s := range t.failed {
		c := cause(s.failure)
		if tried[c]++; t.replayed[c] || tried[c] > replays {
			continue
		}
		var err error
		if t.replayed[c], err = t.pkg.reproduces(ctx, dir, t.pattern, s); err != nil {
			t.lost = fmt.Sprintf("cannot run seed %d again: %v", s.number, err)
			return
		}
	}
}
