package hunt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/text"
)

const (
	allDiagnoses      = 30 * time.Second // for those that no finding's rank depends on
	shortestDiagnosis = time.Second
	longestDiagnosis  = 5 * time.Second
	diagnosisRuns     = 100 // that a slow test gets, within longestDiagnosis
)

// diagnose diagnoses the flaky tests, which also finds the stall that each failure needs. A finding
// whose seeds all had stalls gets one diagnosis in any case. The others share a fixed time.
func (r *Result) diagnose(ctx context.Context) {
	var all []*tally
	for _, t := range r.tests {
		all = append(all, slices.DeleteFunc(t.suspects(), func(c *tally) bool { return !c.reproduced || c.diverged })...)
	}
	if len(all) == 0 || ctx.Err() != nil {
		return
	}
	fmt.Fprintf(r.settings.Progress, "diagnosing %s\n", text.Count(len(all), "failure"))
	slices.SortStableFunc(all, func(a, b *tally) int { return cmp.Compare(a.samples[0].stall, b.samples[0].stall) })
	var unranked, ranked, further []*tally
	findings := map[string]bool{}
	for _, c := range all {
		switch finding := key(&c.Occurrence); {
		case findings[finding]:
			further = append(further, c)
		case c.Stall == nil:
			findings[finding], unranked = true, append(unranked, c)
		default:
			findings[finding], ranked = true, append(ranked, c)
		}
	}
	budget := share(allDiagnoses, len(findings))
	each(unranked, func(c *tally) { c.diagnose(ctx, c.samples[0], budget) })

	ctx, cancel := context.WithTimeout(ctx, allDiagnoses) //dst:ignore wallclock a command, outside of worlds
	defer cancel()
	each(slices.Concat(ranked, further), func(c *tally) { c.diagnose(ctx, c.samples[0], budget) })
	each(slices.Concat(unranked, further), func(c *tally) {
		for _, s := range c.best()[1:] { // another seed may fail in a way that needs less
			if c.Stall == nil || *c.Stall > 0 {
				c.diagnose(ctx, s, budget)
			}
		}
	})
}

// diagnose diagnoses a sample, and shows it if it is the first or needs a shorter stall.
// An error leaves the finding as it is.
func (c *tally) diagnose(ctx context.Context, s sample, budget time.Duration) {
	budget = min(max(budget, shortestDiagnosis, diagnosisRuns*c.test.perSeed), longestDiagnosis)
	again, err := c.test.runAgain(ctx, c.request(s), s.number, budget)
	if err != nil || again.diagnosis == nil {
		return
	}
	if d := again.diagnosis; c.Diagnosis == nil || d.Stall < *c.Stall {
		c.show(s)
		c.Diagnosis, c.Stall = d, &d.Stall
	}
}
