package hunt

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/report"
)

// rareChance is the share of real runs below which a failure by the clock is only a warning. Two
// adjacent readings fall into different minutes more often than this, and into different hours less.
const rareChance = 1e-8

// needsRareMoment reports whether a diagnosis shows that a failure is too rare to fail the hunt.
func needsRareMoment(d *report.Diagnosis) bool {
	return d != nil && 0 < d.Chance && d.Chance < rareChance
}

// needsPast reports whether the failure needs a start time before some date. If the test passes on a
// real machine, then that date is over.
func (c *tally) needsPast() bool { return c.Diagnosis != nil && !c.Diagnosis.PassesFrom.IsZero() }

// flakiness returns the kind that a tally's own diagnosis has found, or "".
func (c *tally) flakiness() report.Flakiness {
	if c.Diagnosis == nil {
		return ""
	}
	return c.Diagnosis.Kind
}

// chance estimates the share of real runs that fail by the clock.
func (c *tally) chance() float64 {
	if c.needsPast() || c.Diagnosis != nil && c.Diagnosis.Chance > 0 {
		return c.Diagnosis.Chance
	}
	// Start times are uniform, except those that were chosen for a crossing.
	random := slices.DeleteFunc(slices.Clone(c.samples), func(s sample) bool { return s.Crossing })
	return float64(max(len(random), 1)) / float64(c.test.ran+c.test.extra)
}

// sharedKinds holds, by key, the kind that all diagnosed tests of a flaky finding have.
type sharedKinds map[string]report.Flakiness

func sharedKindsOf(tests []*Test) sharedKinds {
	shared := sharedKinds{}
	for _, t := range tests {
		for _, c := range t.failures {
			if k, kind := key(&c.Occurrence), c.flakiness(); kind != "" && cmp.Or(shared[k], kind) != kind {
				shared[k] = report.ByUnknown
			} else if kind != "" {
				shared[k] = kind
			}
		}
	}
	return shared
}

// of returns the kind of a flaky tally. If there was no time to find it, that is the kind of the other
// tests that fail on the same line.
func (shared sharedKinds) of(c *tally) report.Flakiness {
	if c.Diagnosis != nil && c.Diagnosis.Complete {
		return cmp.Or(c.flakiness(), report.ByUnknown)
	}
	return cmp.Or(c.flakiness(), shared[key(&c.Occurrence)], report.ByUnknown)
}
