package hunt

import (
	"context"
	"errors"
	"slices"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/trial"
)

const (
	orders        = 5 // in which the tests of a package run together
	confirmations = 3 // other seeds under which a failing order runs again
)

// A group is the tests of a package that pass alone, run together in one process.
type group struct {
	pkg      *pkg
	tests    []*Test
	failures []orderFailure
	begun    bool
	err      error  // why the group did not run in all orders
	fallback *group // the fast tests, whose failures count if this group gets no result
}

// An orderFailure is a seed under which a group fails.
type orderFailure struct {
	*seed
	always     []string // the tests that fail in this order under other seeds too
	reproduced bool     // the same seed failed again
}

// begin selects the tests of the group that is to run now, and returns it or nil. That is g once each
// of the package's tests has had its first seeds, since at the end the time may be used up. Slow
// tests may never get that far, so while g waits only for those, its fallback runs without them.
func (g *group) begin(all []*Test) *group {
	pending := func(t *Test) bool { return t.pkg == g.pkg && !t.over && t.ran < first }
	if g.begun || slices.ContainsFunc(all, func(t *Test) bool { return pending(t) && (!t.slow() || g.fallback != nil) }) {
		return nil
	}
	next := g
	if slices.ContainsFunc(all, pending) {
		g.fallback = &group{pkg: g.pkg}
		next = g.fallback
	}
	for _, t := range all {
		if t.pkg == g.pkg && !pending(t) && t.covered == nil && t.passed > 0 && len(t.failed)+len(t.raced) == 0 {
			next.tests = append(next.tests, t)
		}
	}
	if next.begun, next.err = true, nil; len(next.tests) < 2 {
		return nil
	}
	return next
}

// request returns the request to run the group in the order of one seed, or with 0, of each seed.
// It has no stalls, whose failures would be mistaken for effects of the order.
func (g *group) request(order uint64) wire.Request {
	return wire.Request{Pattern: union(g.tests), Skip: g.tests[0].skip, Shuffle: true, Order: order, Stalls: trial.StallsUpTo(0)}
}

func (g *group) run(ctx context.Context) error {
	seeds, err := g.pkg.run(ctx, g.request(0), 1, orders)
	for _, s := range seeds {
		if s.failure == nil {
			continue
		}
		same := func(f orderFailure) bool {
			return f.failure.Identity() == s.failure.Identity() && slices.Equal(f.failedTests(), s.failedTests())
		}
		if slices.ContainsFunc(g.failures, same) {
			g.failures = append(g.failures, orderFailure{seed: s}) // it counts, and needs no confirmation
			continue
		}
		others, otherErr := g.pkg.run(ctx, g.request(s.number), orders+1, orders+confirmations)
		reproduced, againErr := g.pkg.reproduces(ctx, g.request(0), s.number, s.failure)
		always := slices.DeleteFunc(s.failedTests(), func(name string) bool {
			return otherErr != nil || slices.ContainsFunc(others, func(o *seed) bool { return !slices.Contains(o.failedTests(), name) })
		})
		g.failures = append(g.failures, orderFailure{s, always, reproduced})
		err = errors.Join(err, otherErr, againErr)
	}
	return err
}

// checkShuffled records an omission if a group did not run in all orders.
func (r *Result) checkShuffled(g *group) {
	reported := slices.ContainsFunc(r.Incomplete, func(o ci.Omission) bool { return o.Package == g.pkg.ImportPath })
	if why := g.err; why != nil && (!timedOut(why) || !reported) {
		if timedOut(why) {
			why = errors.New(outOfTime)
		}
		r.omit(ci.Omission{Reason: ci.Unfinished, Package: g.pkg.ImportPath, Message: "the tests did not run in shuffled order: " + why.Error()})
	}
}

// attribute gives the tests of a group those of its failures that occur in no test alone.
func (g *group) attribute() {
	if g.err != nil && len(g.failures) == 0 && g.fallback != nil {
		g.fallback.attribute()
	}
	for _, f := range g.failures {
		same := func(c *tally) bool { return c.cause == cause(f.failure) }
		if slices.ContainsFunc(g.tests, func(t *Test) bool { return slices.ContainsFunc(slices.Concat(t.failures, t.races), same) }) {
			continue
		}
		// A crash or a hang may name no test. The group's first one stands for it then.
		failed := slices.DeleteFunc(slices.Clone(g.tests), func(t *Test) bool { return !slices.Contains(f.failedTests(), t.name) })
		if len(failed) == 0 {
			failed = g.tests[:1]
		}
		for _, t := range failed {
			c := t.count(&t.inGroup, t.name, sample{f.seed, wire.Case{Name: t.name, Failure: f.failure, Former: f.former()}})
			if c.reproduced = c.reproduced || f.reproduced || len(f.always) > 0; c.Failed > 1 {
				continue
			}
			c.Rerun = g.pkg.rerun(g.request(0), f.number)
			if slices.Contains(f.always, t.name) && g.pkg.arg == g.pkg.ImportPath && len(g.pkg.settings.With.values) == 0 { // go test takes no version, and starts no server
				c.Rerun = g.pkg.plainShuffle(g.request(0), f.number)
			}
		}
	}
}
