package hunt

import (
	"context"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/shrink"
)

// controlSeeds is the number of seeds under which a test must fail alone and pass after others.
const controlSeeds = 6

// A needSearch looks for the tests that others need to run after, as they do under go test.
type needSearch struct {
	pkg   *pkg
	tests []*Test             // with the package's import path
	known [][]*Test           // what the tests so far have needed
	runs  map[needRun][]*seed // since subtests ask for the same runs
}

type needRun struct {
	pattern string
	seeds   uint64
}

// needSearches returns a search for each package with a test that always fails and one that passes.
func needSearches(all []*Test) (list []*needSearch) {
	seen := map[*pkg]bool{}
	for _, t := range all {
		if seen[t.pkg] || t.covered != nil || len(t.constants()) == 0 {
			continue
		}
		seen[t.pkg] = true
		tests := slices.DeleteFunc(slices.Clone(all), func(o *Test) bool { return o.pkg.ImportPath != t.pkg.ImportPath || o.covered != nil })
		if slices.ContainsFunc(tests, func(o *Test) bool { return o.passed > 0 }) {
			list = append(list, &needSearch{pkg: t.pkg, tests: tests, runs: map[needRun][]*seed{}})
		}
	}
	return list
}

// search runs all tests in one process, and examines those that pass only there. So tests that fail
// for another reason cost one run in all, and a few more if they end the process.
func (n *needSearch) search(ctx context.Context) {
	const attempts = 3
	tests := slices.Clone(n.tests)
	pending := func(t *Test) []*tally {
		return slices.DeleteFunc(t.constants(), func(c *tally) bool { return t.pkg != n.pkg || c.Needs != nil })
	}
	for range attempts {
		together := n.run(ctx, tests, 1)
		for _, t := range tests {
			for _, c := range pending(t) {
				if c.passes(together) > 0 {
					n.examine(ctx, c, tests)
				}
			}
		}
		fatal := map[string]bool{}
		for _, s := range together {
			for _, c := range s.Cases {
				if c.Fatal && c.Failure != nil {
					fatal[siteOf(c.Failure)] = true
				}
			}
		}
		tests = slices.DeleteFunc(tests, func(t *Test) bool {
			return slices.ContainsFunc(t.failures, func(c *tally) bool { return fatal[c.site] })
		})
		if !slices.ContainsFunc(tests, func(t *Test) bool { return len(pending(t)) > 0 }) {
			return
		}
	}
}

// examine finds which of some tests a tally's case needs, given that it has passed among them all.
func (n *needSearch) examine(ctx context.Context, c *tally, tests []*Test) {
	with := func(others []*Test) []*Test { return append(slices.Clone(others), c.test) }
	enough := func(others []*Test) bool { return c.passes(n.run(ctx, with(others), 1)) > 0 }
	if alone := n.run(ctx, with(nil), controlSeeds); len(alone) < controlSeeds || c.passes(alone) > 0 {
		return // it is flaky, and has had too few seeds
	}
	i := slices.IndexFunc(n.known, enough)
	if i < 0 {
		others := slices.DeleteFunc(slices.Clone(tests), func(t *Test) bool { return t == c.test })
		i, n.known = len(n.known), append(n.known, shrink.Needed(others, enough))
	}
	needed := n.known[i]
	if c.passes(n.run(ctx, with(needed), controlSeeds)) <= controlSeeds/2 {
		return
	}
	for _, t := range needed {
		c.Needs = append(c.Needs, t.name)
	}
	note := "It fails alone, and passes after " + text.List(c.Needs)
	if p := n.pkg; p.runsPlainly() {
		note += ": " + p.settings.command(p.settings.Env, "go test", c.test.request(), []string{"-run", union(with(needed)), p.arg})
	} else {
		note += "."
	}
	c.Notes = append(c.Notes, note)
}

// run runs some tests in the order of the source, under a number of seeds. It returns the seeds that
// have finished.
func (n *needSearch) run(ctx context.Context, tests []*Test, seeds uint64) []*seed {
	key := needRun{union(tests), seeds}
	if _, ok := n.runs[key]; !ok && ctx.Err() == nil {
		req, from := wire.Request{Pattern: key.pattern, Skip: tests[0].skip, Stalls: trial.StallsUpTo(0)}, n.pkg.settings.spareSeed()
		n.runs[key] = n.pkg.runBatch(ctx, req, from, from+seeds-1, nil).seeds
	}
	return n.runs[key]
}

// passes counts the seeds under which the tally's case passes, and so do all its subtests.
func (c *tally) passes(seeds []*seed) (n int) {
	passed := func(r wire.Case) bool { return r.Name == c.Name() && r.Passed }
	failed := func(r wire.Case) bool { return strings.HasPrefix(r.Name, c.Name()+"/") && r.Failure != nil }
	for _, s := range seeds {
		if slices.ContainsFunc(s.Cases, passed) && !slices.ContainsFunc(s.Cases, failed) {
			n++
		}
	}
	return n
}
