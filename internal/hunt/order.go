package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/rerun"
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
	done     bool
	err      error // why the group did not run in all orders
}

// An orderFailure is a seed under which a group fails.
type orderFailure struct {
	*seed
	always     []string // the tests that fail in this order under other seeds too
	reproduced bool     // the same seed failed again
}

// shuffle runs the group in several orders, once each of the package's tests has had its first
// seeds. It does not wait for the last round, when the time may be used up.
func (g *group) shuffle(ctx context.Context, all []*Test) {
	if g.done {
		return
	}
	g.tests = nil
	for _, t := range all {
		switch {
		case t.pkg != g.pkg:
		case !t.over && t.ran < first:
			g.err = context.DeadlineExceeded
			return
		case t.passed > 0 && len(t.failures) == 0:
			g.tests = append(g.tests, t)
		}
	}
	if g.err = nil; len(g.tests) > 1 {
		g.err = g.run(ctx)
	}
	g.done = true
}

// request returns the request to run the group in the order of one seed, or with 0, of each seed.
func (g *group) request(order uint64) wire.Request {
	return wire.Request{Pattern: union(g.tests), Shuffle: true, Order: order}
}

func (g *group) run(ctx context.Context) error {
	seeds, err := g.pkg.run(ctx, g.request(0), 1, orders)
	for _, s := range seeds {
		if s.failure == nil {
			continue
		}
		same := func(f orderFailure) bool {
			return f.failure.Message == s.failure.Message && slices.Equal(f.FailedTests, s.FailedTests)
		}
		if slices.ContainsFunc(g.failures, same) {
			g.failures = append(g.failures, orderFailure{seed: s}) // it counts, and needs no confirmation
			continue
		}
		others, otherErr := g.pkg.run(ctx, g.request(s.number), orders+1, orders+confirmations)
		reproduced, againErr := g.pkg.reproduces(ctx, g.request(0), s.number, s.failure)
		always := slices.DeleteFunc(slices.Clone(s.FailedTests), func(name string) bool {
			return otherErr != nil || slices.ContainsFunc(others, func(o *seed) bool { return !slices.Contains(o.FailedTests, name) })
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
	for _, f := range g.failures {
		if slices.ContainsFunc(g.tests, func(t *Test) bool { return find(t.failures, f.failure) != nil }) {
			continue
		}
		// A crash or a hang may name no test. The group's first one stands for it then.
		failed := slices.DeleteFunc(slices.Clone(g.tests), func(t *Test) bool { return !slices.Contains(f.FailedTests, t.name) })
		if len(failed) == 0 {
			failed = g.tests[:1]
		}
		for _, t := range failed {
			c := t.count(&t.inGroup, f.seed, f.failure)
			if c.reproduced = c.reproduced || f.reproduced || len(f.always) > 0; c.Failed > 1 {
				continue
			}
			c.Rerun = g.pkg.rerun(g.request(0), f.number)
			if slices.Contains(f.always, t.name) && g.pkg.arg == g.pkg.ImportPath { // go test takes no version
				c.Rerun = fmt.Sprintf("go test -shuffle=%d %s", f.number, rerun.Word(g.pkg.arg))
			}
		}
	}
}
