package hunt

import (
	"context"
	"math"
	"slices"
)

// If the order has no effect, the failures of a test fall at random among its runs alone and in a
// group. These bound the chance that all of them are in the group by luck.
const (
	soughtLuck   = 0.02 // a test runs alone until the chance is this small
	acceptedLuck = 0.1  // if time runs out first
)

// Other tests may only make a flake likelier, as when they leave connections in a pool. So a test needs
// some seeds alone however often it has failed in the group.
const (
	soughtSeeds   = 100
	acceptedSeeds = 30 // if time runs out first, and the order alone does not decide
)

// spareSeed returns the first of the seeds for experiments, which follow those of the hunt.
func (s Settings) spareSeed() uint64 {
	last, _ := s.Seeds.At(s.Seeds.Len() - 1)
	return last%(math.MaxUint64/2) + 1
}

// tryAlone checks that the group's failures depend on the order. With few seeds, a rare flake may
// first show in a group, so the tests that failed get more seeds alone.
func (g *group) tryAlone(ctx context.Context) {
	if g.fallback != nil {
		g.fallback.tryAlone(ctx)
	}
	for i, f := range g.failures {
		if !f.reproduced {
			continue
		}
		runs, failures := float64(g.ran+confirmations), float64(f.repeats)
		for _, other := range g.failures {
			if siteOf(other.failure) == siteOf(f.failure) {
				failures++
			}
		}
		seedsFor := func(luck float64) uint64 { return uint64(math.Ceil(runs * (math.Pow(luck, -1/failures) - 1))) }
		for _, t := range g.failedIn(f) {
			if !g.failsAlone(f) {
				t.seek(ctx, siteOf(f.failure), max(seedsFor(soughtLuck), soughtSeeds))
			}
			g.failures[i].doubtful = g.failures[i].doubtful || len(f.always) == 0 && t.ran+t.extra < max(seedsFor(acceptedLuck), acceptedSeeds)
		}
	}
}

// diagnose diagnoses the failures that need more than their order. It is called after tryAlone.
func (g *group) diagnose(ctx context.Context) {
	if g.fallback != nil {
		defer g.fallback.diagnose(ctx)
	}
	for _, f := range g.failures {
		if f.reproduced && f.varies && !g.failsAlone(f) {
			all := &Test{pkg: g.pkg, cost: g.tests[0].cost} // a test's own package lacks the others' guesses
			if again, err := all.runAgain(ctx, g.request(0), f.number, longestDiagnosis); err == nil {
				f.diagnosis, f.page = again.diagnosis, again.page
			}
		}
	}
}

// seek runs a test under further seeds, until it fails for a cause or has had so many in all. Other
// failures are ignored, since the user has not asked for these seeds.
func (t *Test) seek(ctx context.Context, wanted string, seeds uint64) {
	other := func(s sample) bool { return siteOf(s.Failure) != wanted || s.long() }
	for t.ran+t.extra < seeds && ctx.Err() == nil {
		from, more := t.pkg.settings.spareSeed()+t.extra, &Test{pkg: t.pkg, name: t.name}
		b := t.pkg.runBatch(ctx, t.request(), from, from+min(first+t.extra, seeds-t.ran-t.extra)-1, nil)
		for _, s := range b.seeds {
			more.add(s)
		}
		failed, raced := slices.DeleteFunc(more.failed, other), slices.DeleteFunc(more.raced, other)
		t.extra, t.failed, t.raced = t.extra+more.ran, append(t.failed, failed...), append(t.raced, raced...)
		if len(failed)+len(raced) > 0 || b.err != nil {
			break
		}
	}
	t.classify()
}
