package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/rerun"
)

const (
	orders        = 5 // in which the tests of a package run together
	confirmations = 3 // other seeds under which a failing order runs again
)

// shuffled makes the seed decide the order of the tests.
const shuffled = "DST_HUNT_ORDER=seed"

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
func (g *group) shuffle(ctx context.Context, dir string, all []*Test) {
	if g.done {
		return
	}
	g.tests = nil
	for _, t := range all {
		switch {
		case t.pkg != g.pkg:
		case !t.over && t.last < first:
			g.err = context.DeadlineExceeded
			return
		case t.passed > 0 && len(t.failed) == 0:
			g.tests = append(g.tests, t)
		}
	}
	if g.err = nil; len(g.tests) > 1 {
		g.err = g.run(ctx, dir)
	}
	g.done = true
}

func (g *group) run(ctx context.Context, dir string) error {
	pattern := union(g.tests)
	seeds, err := g.pkg.run(ctx, dir, pattern, 1, orders, shuffled)
	for _, s := range seeds {
		if s.failure == "" {
			continue
		}
		same := func(f orderFailure) bool { return f.failure == s.failure && slices.Equal(f.tests, s.tests) }
		if i := slices.IndexFunc(g.failures, same); i >= 0 {
			g.failures = append(g.failures, g.failures[i]) // it counts, and needs no confirmation
			continue
		}
		others, otherErr := g.pkg.run(ctx, dir, pattern, orders+1, orders+confirmations, fmt.Sprintf("DST_HUNT_ORDER=%d", s.number))
		reproduced, againErr := g.pkg.reproduces(ctx, dir, pattern, s, shuffled)
		always := slices.DeleteFunc(slices.Clone(s.tests), func(name string) bool {
			return otherErr != nil || slices.ContainsFunc(others, func(o *seed) bool { return !slices.Contains(o.tests, name) })
		})
		g.failures = append(g.failures, orderFailure{s, always, reproduced})
		err = errors.Join(err, otherErr, againErr)
	}
	return err
}

// judgeOrder reports the failures of a group that do not occur in a test alone.
func (r *Result) judgeOrder(g *group) {
	reported := slices.ContainsFunc(r.Incomplete, func(o Omission) bool { return o.Package == g.pkg.ImportPath })
	if why := g.err; why != nil && (!timedOut(why) || !reported) {
		if timedOut(why) {
			why = errors.New(outOfTime)
		}
		r.omit(Omission{Reason: unfinished, Package: g.pkg.ImportPath, Message: "the tests did not run in shuffled order: " + why.Error()})
	}
	for _, f := range g.failures {
		if slices.ContainsFunc(g.tests, func(t *Test) bool { return t.failsFor(cause(f.failure)) }) {
			continue
		}
		list := &r.Ordered
		if !f.reproduced && len(f.always) == 0 {
			list = &r.Undecided
		}
		// A crash or a hang may name no test. The group's first one stands for it then.
		failed := slices.DeleteFunc(slices.Clone(g.tests), func(t *Test) bool { return !slices.Contains(f.tests, t.name) })
		if len(failed) == 0 {
			failed = g.tests[:1]
		}
		for _, t := range failed {
			t.failsInGroup = true
			w := r.put(list, t, f.failure, f.seed)
			if w.Failed++; w.Failed > 1 {
				continue
			}
			w.Ran = orders
			w.Rerun = g.pkg.rerun(r.settings.Command+" -shuffle", union(g.tests), f.number)
			if slices.Contains(f.always, t.name) && g.pkg.arg == g.pkg.ImportPath { // go test takes no version
				w.Rerun = fmt.Sprintf("go test -shuffle=%d %s", f.number, rerun.Word(g.pkg.arg))
			}
		}
	}
}
