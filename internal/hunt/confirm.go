package hunt

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/inhost/wire"
)

// confirm checks that the seeds decide the failures. It does so even if the hunt's time is up, since
// that decides the exit status, but starts no rerun after a further fifth of that time. One test of
// each finding comes first. After an interrupt, the reruns have only a short time.
//
//dst:ignore wallclock a command, outside of worlds
func (sc *scheduler) confirm(ctx context.Context) {
	for _, t := range sc.tests {
		t.classify()
	}
	if !sc.settings.Faults {
		sc.examineOrder(ctx)
	}
	var leading, others []*Test
	findings := map[string]bool{}
	for _, t := range sc.tests {
		before := len(findings)
		for _, c := range t.suspects() {
			if !c.needsLongStall() {
				findings[key(&c.Occurrence)] = true
			}
		}
		if len(findings) > before {
			leading = append(leading, t)
		} else {
			others = append(others, t)
		}
	}
	end := time.Now().Add(max(shortestPhase, sc.settings.Time/5))
	reruns, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(afterInterrupt, stop) })()
	each(slices.Concat(leading, others), func(t *Test) { t.confirm(reruns, end) })
}

// examineOrder finds out which failures depend on the tests that run before.
//
//dst:ignore wallclock a command, outside of worlds
func (sc *scheduler) examineOrder(ctx context.Context) {
	phase := func(work func(context.Context)) {
		timed, cancel := context.WithTimeout(ctx, max(shortestPhase, sc.settings.Time/5))
		defer cancel()
		work(timed)
	}
	phase(func(ctx context.Context) { each(needSearches(sc.tests), func(n *needSearch) { n.search(ctx) }) })
	phase(func(ctx context.Context) { each(sc.groups, func(g *group) { g.tryAlone(ctx) }) })
	phase(func(ctx context.Context) { each(sc.groups, func(g *group) { g.diagnose(ctx) }) })
}

// afterInterrupt is how long confirmations may delay the report of an interrupted hunt.
const afterInterrupt = 5 * time.Second

// shortestPhase is the least time for all confirmations, and for all diagnoses.
const shortestPhase = 30 * time.Second

// confirm runs failing seeds again. Failures that have not had a rerun by the end count as
// reproduced, as nearly all do.
//
//dst:ignore wallclock a command, outside of worlds
func (t *Test) confirm(ctx context.Context, end time.Time) {
	reruns := map[uint64]*seed{} // subtests share seeds
	for _, c := range t.suspects() {
		if time.Now().After(end) || ctx.Err() != nil {
			c.assume()
			continue
		}
		for _, s := range c.best() {
			again, err := reruns[s.number], error(nil)
			if again == nil {
				again, err = t.runAgain(ctx, t.request(), s.number, 0)
			}
			if reruns[s.number] = again; err != nil && ctx.Err() != nil {
				c.assume()
				break
			} else if err != nil {
				t.lost = fmt.Sprintf("cannot run seed %d again: %v", s.number, err)
				return
			}
			same := func(r wire.Case) bool {
				return r.Name == s.Name && r.Failure != nil && siteOf(r.Failure) == c.site
			}
			if c.reproduced = slices.ContainsFunc(again.results(t.name), same); again.fingerprint != s.fingerprint {
				c.diverged = true
				c.Notes = []string{"Runs of one seed differ, so the rerun may pass. Look for state that outlives a run, or an address used as a number (dstvet -sim)."}
			}
			if c.reproduced {
				c.show(s)
				break
			}
		}
	}
}

// assume counts a failure as reproduced without a rerun.
func (c *tally) assume() {
	c.reproduced, c.Notes = true, []string{"There was no time to confirm the failure by a rerun."}
}

// runAgain runs one seed, and spends about so long on the diagnosis of its failure.
func (t *Test) runAgain(ctx context.Context, req wire.Request, number uint64, diagnosis time.Duration) (*seed, error) {
	env := []string{fmt.Sprint("DST_SHRINK=", diagnosis)}
	if diagnosis > 0 { // the pages for two subtests would have the same name
		dir, err := os.MkdirTemp(t.pkg.temp, "page-")
		if err != nil {
			return nil, err
		}
		env, req.Rerun = append(env, "TMPDIR="+dir), t.pkg.rerun(req, number)
	}
	b := t.pkg.runBatch(ctx, req, number, number, allow(longest+2*diagnosis+margin*t.perSeed), env...)
	if b.err != nil {
		return nil, b.err
	}
	return b.seeds[0], nil
}
