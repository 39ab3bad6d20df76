package hunt

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

const (
	shortestDiagnosis = time.Second
	longestDiagnosis  = 5 * time.Second // unless the test is slow
	diagnosisRuns     = 100             // that a slow test gets
)

// diagnose diagnoses the flaky tests, which also finds the stall that each failure needs. Findings
// whose seeds all had stalls come first, since their rank depends on it.
//
// Half a diagnosis says little. So with slow tests, a few findings get a whole one and the rest none.
//
//dst:ignore wallclock a command, outside of worlds
func (sc *scheduler) diagnose(ctx context.Context) {
	var all []*tally
	for _, t := range sc.tests {
		all = append(all, slices.DeleteFunc(t.suspects(), func(c *tally) bool { return !c.reproduced || c.diverged })...)
	}
	if len(all) == 0 || ctx.Err() != nil {
		return
	}
	fmt.Fprintf(sc.settings.Progress, "diagnosing %s\n", text.Count(len(all), "failure"))
	most := max(shortestPhase, sc.settings.Time*2/5)
	crossings, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	each(all, func(c *tally) { c.diagnoseCrossings(crossings, c.budget(longestDiagnosis, most)) })
	all = slices.DeleteFunc(all, func(c *tally) bool { return c.Diagnosis != nil })
	slices.SortStableFunc(all, func(a, b *tally) int { return byStalls(a.samples[0], b.samples[0]) })
	var unranked, ranked, sensitive, further []*tally
	findings := map[string]bool{}
	for _, c := range all {
		switch finding := key(&c.Occurrence); {
		case c.needsLongStall(): // unless the diagnosis finds that a shorter one will do
			sensitive = append(sensitive, c)
		case findings[finding]:
			further = append(further, c)
		case c.Stall == nil:
			findings[finding], unranked = true, append(unranked, c)
		default:
			findings[finding], ranked = true, append(ranked, c)
		}
	}
	least := min(share(shortestPhase, max(1, len(findings)+len(sensitive))), longestDiagnosis)
	start := time.Now()
	diagnose := func(c *tally, s sample, phase time.Duration) {
		if budget := c.budget(least, most); time.Since(start)+budget/2 < phase {
			c.diagnose(ctx, s, budget)
		}
	}
	each(slices.Concat(unranked, ranked, sensitive), func(c *tally) { diagnose(c, c.samples[0], most) })
	each(further, func(c *tally) { diagnose(c, c.samples[0], shortestPhase) })
	each(slices.Concat(unranked, further), func(c *tally) {
		for _, s := range c.best()[1:] { // another seed may fail in a way that needs less
			if (c.Stall == nil || *c.Stall > 0) && !s.long() {
				diagnose(c, s, shortestPhase)
			}
		}
	})
}

// budget returns the time for a diagnosis, given the least for each and the most for all.
func (c *tally) budget(least, most time.Duration) time.Duration {
	return min(max(least, shortestDiagnosis, diagnosisRuns*c.test.perSeed), most/2)
}

// diagnoseCrossings diagnoses a tally whose best sample had its start time chosen for a crossing. That
// comes first, since it decides whether the hunt fails. If such samples need a rare moment, they hide
// neither one that does not, nor samples with stalls.
func (c *tally) diagnoseCrossings(ctx context.Context, budget time.Duration) {
	var likeliest *report.Diagnosis
	for _, s := range c.best() {
		if !s.Crossing || likeliest != nil && !needsRareMoment(likeliest) {
			break
		}
		d, page := c.diagnosisOf(ctx, s, budget)
		if d != nil && (likeliest == nil || !needsRareMoment(d) || d.Chance > likeliest.Chance) {
			likeliest = d
			c.adopt(s, d, page)
		}
	}
	if others := slices.DeleteFunc(slices.Clone(c.samples), func(s sample) bool { return s.Crossing }); needsRareMoment(likeliest) && len(others) > 0 {
		c.keep(others)
	}
}

// diagnose diagnoses a sample, and shows it if it is the first or needs a shorter stall. Samples that
// need a past date do not hide later ones, which fail on the same line for another reason.
func (c *tally) diagnose(ctx context.Context, s sample, budget time.Duration) {
	if d, page := c.diagnosisOf(ctx, s, budget); d != nil && (c.Diagnosis == nil || d.Stall < *c.Stall) && !needsRareMoment(d) {
		c.adopt(s, d, page)
	}
	if !c.needsPast() {
		return
	}
	early := func(o sample) bool { return o.seed == s.seed || o.Start.Before(c.Diagnosis.PassesFrom) }
	if later := slices.DeleteFunc(slices.Clone(c.samples), early); len(later) > 0 {
		c.keep(later)
		c.diagnose(ctx, c.samples[0], budget)
	}
}

func (c *tally) adopt(s sample, d *report.Diagnosis, page string) {
	c.show(s)
	c.Diagnosis, c.Stall, c.Page = d, &d.Stall, page
}

// diagnosisOf returns the diagnosis of a sample and its page, or nil. An error only adds a note.
func (c *tally) diagnosisOf(ctx context.Context, s sample, budget time.Duration) (d *report.Diagnosis, page string) {
	again, err := c.test.runAgain(ctx, c.request(s), s.number, budget)
	if err == nil {
		return again.diagnosis, again.page
	}
	if ctx.Err() == nil && !timedOut(err) {
		c.Notes = merge(c.Notes, []string{"A diagnosis failed: " + printable(text.FirstLine(err.Error()))})
	}
	return nil, ""
}
