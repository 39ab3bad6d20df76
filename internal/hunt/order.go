package hunt

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
)

const (
	orders        = 5 // in which the tests of a package run together, at most
	confirmations = 3 // other seeds under which a failing order runs again
)

// A group is the tests of a package that pass alone, run together in one process.
type group struct {
	pkg      *pkg // once it has begun, with the guesses of all its tests
	tests    []*Test
	misfits  []*Test // that were left out, since they fail with the guesses of others
	failures []orderFailure
	ran      uint64 // orders
	begun    bool   // its tests are selected
	busy     bool
	err      error  // why it cannot go on
	fallback *group // the fast tests, whose failures count unless this group has them too
}

// An orderFailure is a seed under which a group fails.
type orderFailure struct {
	*seed
	always     []string // the tests that fail in this order under other seeds too
	reproduced bool     // the same seed failed again
	repeats    int      // how many of the other seeds failed for the same cause
	varies     bool     // some of them did not
	doubtful   bool     // its tests have had too few seeds alone to blame the order
}

// next returns the group that is to run now, if any, and the last order to run.
//
// An order costs about as much as a seed of each test, so a further one is due whenever each test has
// had a few more seeds. At the end the time may be used up. Slow tests may never get that far, so while
// g waits only for those, its fallback runs without them.
func (g *group) next(all []*Test, s Settings, left time.Duration) (next *group, to uint64) {
	if g.ran == s.orders() {
		return nil, 0
	}
	var candidates []*Test
	for _, t := range all {
		if t.pkg.ImportPath == g.pkg.ImportPath && t.covered == nil && !t.suspect {
			candidates = append(candidates, t)
		}
	}
	if to = g.due(candidates, s, left); to > 0 {
		return g, to
	}
	fast := slices.DeleteFunc(slices.Clone(candidates), func(t *Test) bool { return t.slow(s) && !t.over })
	if g.fallback == nil && !g.begun && len(fast) < len(candidates) {
		g.fallback = &group{pkg: g.pkg}
	}
	if g.fallback != nil {
		if to = g.fallback.due(fast, s, left); to > 0 {
			return g.fallback, to
		}
	}
	return nil, 0
}

// due returns the last order that can run now, or 0. The first time, it selects the group's tests.
func (g *group) due(candidates []*Test, s Settings, left time.Duration) uint64 {
	to := s.orders()
	if left <= 0 && g.owed(s) {
		to = 1
	} else if left <= 0 {
		return 0
	}
	if g.begun {
		candidates = g.tests
	}
	for _, t := range candidates {
		switch {
		case t.over:
		case left < s.Time/2 && t.ran > 0: // the first order cannot wait any longer
			to = min(to, max(1, t.ran/fewest))
		default:
			to = min(to, t.ran/fewest)
		}
	}
	if to > 0 && !g.begun {
		g.begun, g.tests = true, slices.DeleteFunc(slices.Clone(candidates), func(t *Test) bool { return t.passed == 0 })
		g.pkg = g.pkg.forAll(g.tests)
	}
	if to <= g.ran || len(g.tests) < 2 || g.busy || g.err != nil {
		return 0
	}
	return to
}

// owed reports whether the group's next order runs even after the time is up.
func (g *group) owed(s Settings) bool { return s.Default && g.ran == 0 }

// seed returns the seed of an order, counted from 0. Orders start at the hunt's first seed, so that
// shards and new seeds have new orders too. Seed 0 cannot be requested as an order, and
// go test -shuffle takes an int64.
func (g *group) seed(order uint64) uint64 {
	first, _ := g.pkg.settings.Seeds.At(0)
	return min(max(first, 1), math.MaxInt64-orders-confirmations) + order
}

// request returns the request to run the group in the order of one seed, or with 0, of each seed.
// It has no stalls, whose failures would be mistaken for effects of the order.
func (g *group) request(order uint64) wire.Request {
	return wire.Request{Pattern: union(g.tests), Skip: g.tests[0].skip, Shuffle: true, Order: order, Stalls: trial.StallsUpTo(0)}
}

// runs returns a run for each of a range of seeds. One takes as long as all of the group's tests.
func (g *group) runs(ctx context.Context, req wire.Request, from, to uint64, limit time.Duration) (list []func() batch) {
	for seed := from; seed <= to; seed++ {
		list = append(list, func() batch { return g.pkg.runBatch(ctx, req, seed, seed, allow(limit)) })
	}
	return list
}

// job returns the job that runs the group's orders up to a number, while running lasts. Failures are
// confirmed while ctx lasts, and examined while timed does.
func (g *group) job(ctx, running, timed context.Context, sc *scheduler, to uint64) job {
	limit := longest // of one order
	for _, t := range g.tests {
		limit += margin * t.perSeed
	}
	g.busy = true
	return func() func() {
		if err := g.pkg.ready(); err != nil {
			return func() { g.err, g.busy = err, false }
		}
		b := join(sc.spread(g.runs(running, g.request(0), g.seed(g.ran), g.seed(to-1), limit)))
		if misfits := g.findMisfits(ctx, b.seeds); len(misfits) > 0 { // the group starts again without them
			return func() {
				g.tests = slices.DeleteFunc(g.tests, func(t *Test) bool { return slices.Contains(misfits, t) })
				g.misfits, g.ran, g.failures, g.busy = append(g.misfits, misfits...), 0, nil, false
			}
		}
		for _, s := range b.seeds {
			if s.failure != nil {
				b.err = errors.Join(b.err, g.addFailure(ctx, timed, sc, s, limit))
			}
		}
		return func() { g.ran, g.err, g.busy = g.ran+uint64(len(b.seeds)), b.err, false }
	}
}

// findMisfits returns the tests that have failed in some orders, and that fail alone too if they have
// the group's guesses instead of their own.
func (g *group) findMisfits(ctx context.Context, seeds []*seed) (misfits []*Test) {
	var suspects []*Test
	for _, s := range seeds {
		if failed := g.failedIn(orderFailure{seed: s}); s.failure != nil && len(failed) == 0 {
			suspects = g.tests
		} else {
			suspects = extend(slices.Clip(suspects), failed)
		}
	}
	for _, t := range suspects {
		if t.pkg == g.pkg {
			continue
		}
		seed := g.pkg.settings.Seeds[0].Lo
		if alone := g.pkg.runBatch(ctx, t.request(), seed, seed, allow(longest)).seeds; len(alone) > 0 && alone[0].failure != nil {
			misfits = append(misfits, t)
		}
	}
	return misfits
}

// addFailure records a failing order, and runs it again if its failure is new.
func (g *group) addFailure(ctx, timed context.Context, sc *scheduler, s *seed, limit time.Duration) error {
	same := func(f orderFailure) bool {
		return f.failure.Headline() == s.failure.Headline() && slices.Equal(f.failedTests(), s.failedTests())
	}
	if slices.ContainsFunc(g.failures, same) {
		g.failures = append(g.failures, orderFailure{seed: s}) // it counts, and needs no confirmation
		return nil
	}
	rerun := g.runs(ctx, g.request(0), s.number, s.number, limit)
	sameOrder := g.runs(timed, g.request(s.number), g.seed(orders), g.seed(orders+confirmations-1), limit)
	results := sc.spread(slices.Concat(rerun, sameOrder))
	again, others := results[0], join(results[1:])
	reproduced := again.err == nil && again.seeds[0].failure != nil && siteOf(again.seeds[0].failure) == siteOf(s.failure)
	always := slices.DeleteFunc(s.failedTests(), func(name string) bool {
		return others.err != nil || slices.ContainsFunc(others.seeds, func(o *seed) bool { return !slices.Contains(o.failedTests(), name) })
	})
	repeats := slices.DeleteFunc(others.seeds, func(o *seed) bool { return o.failure == nil || siteOf(o.failure) != siteOf(s.failure) })
	g.failures = append(g.failures, orderFailure{seed: s, always: always, reproduced: reproduced, repeats: len(repeats), varies: len(repeats) < len(others.seeds)})
	return errors.Join(again.err, others.err)
}

// checkShuffled records an omission if a group did not run in all orders. One is enough if the time
// decides the number of seeds too.
func (r *Result) checkShuffled(g *group) {
	why := r.whyStopped()
	switch {
	case g.err != nil && !timedOut(g.err):
		why = g.err.Error()
	case g.ran >= r.settings.orders(), g.begun && len(g.tests) < 2, g.ran > 0 && r.settings.flexible():
		return
	case slices.ContainsFunc(r.Incomplete, func(o ci.Omission) bool { return o.Package == g.pkg.ImportPath }):
		return
	}
	r.omit(ci.Omission{Reason: ci.Unfinished, Package: g.pkg.ImportPath, Message: "the tests did not run in shuffled order: " + why})
}

// attribute gives the tests of a group those of its failures that occur in no test alone.
func (g *group) attribute() {
	if g.fallback != nil {
		g.fallback.failures = slices.DeleteFunc(g.fallback.failures, func(f orderFailure) bool {
			return slices.ContainsFunc(g.failures, func(own orderFailure) bool { return siteOf(own.failure) == siteOf(f.failure) })
		})
		g.fallback.attribute()
	}
	for _, f := range g.failures {
		if g.failsAlone(f) {
			continue
		}
		// A crash or a hang may name no test. The group's first one stands for it then.
		failed := g.failedIn(f)
		if len(failed) == 0 {
			failed = g.tests[:1]
		}
		for _, t := range failed {
			c := t.count(&t.inGroup, t.name, sample{f.seed, wire.Case{Name: t.name, Failure: f.failure, Former: f.former()}})
			c.Ran = g.ran
			if c.reproduced = c.reproduced || f.reproduced || len(f.always) > 0; c.Failed > 1 {
				continue
			}
			if c.Rerun, c.doubtful = g.pkg.rerun(g.request(0), f.number), f.doubtful; c.doubtful {
				c.Notes = []string{"It failed only with other tests, but there was no time to find out whether they are the reason."}
			} else if f.varies {
				c.Notes = []string{"It needs other tests and a particular schedule or random choice: it passes alone, and in the same order under other seeds."}
			}
			c.Diagnosis, c.Page = f.diagnosis, f.page
			if slices.Contains(f.always, t.name) && g.pkg.runsPlainly() {
				c.Rerun = g.pkg.plainShuffle(g.request(0), f.number)
			}
		}
	}
}

// failsAlone reports whether a test of the group has a failure's cause when it runs alone.
func (g *group) failsAlone(f orderFailure) bool {
	same := func(c *tally) bool { return c.site == siteOf(f.failure) }
	past := func(c *tally) bool { return same(c) && c.needsPast() }
	return slices.ContainsFunc(g.tests, func(t *Test) bool {
		return slices.ContainsFunc(slices.Concat(t.failures, t.races), same) || slices.ContainsFunc(t.sensitive, past)
	})
}

// failedIn returns the tests that a failure names.
func (g *group) failedIn(f orderFailure) []*Test {
	return slices.DeleteFunc(slices.Clone(g.tests), func(t *Test) bool { return !slices.Contains(f.failedTests(), t.name) })
}

// runsPlainly reports whether go test can run the package's tests. It takes no version, and starts
// no server.
func (p *pkg) runsPlainly() bool {
	return p.arg == p.ImportPath && len(p.settings.With.values)+len(p.settings.EnvFiles)+len(p.settings.Copies) == 0
}
