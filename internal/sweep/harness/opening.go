package harness

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
)

// An opening is the first run of a test in this process.
type opening struct {
	report.Run
	request     trial.Input // as it was then, since a diagnosis may replace a saved failure
	fingerprint uint64
	took        time.Duration
	repeatable  bool // real time has not ended it
}

func (rn *runner) noteOpening(r *run) {
	if rn.opening == nil {
		o := r.out
		rn.opening = &opening{r.Run, rn.request(r.input), o.Fingerprint(), r.result.Took, !o.RanAway() && !o.Abandoned}
	}
}

// checkOpening repeats that run once seeds have failed. If the body has filled a cache in it, all
// later runs agree with each other, but not with a rerun command or a saved failure, which run first.
func (dg *diagnoser) checkOpening() {
	rn := dg.runner
	s := dg.sweep
	first := rn.opening
	diagnoses := rn.sweeping() && rn.set.Shrink != 0 && s.Count.Failed > 0
	if !diagnoses || first == nil || !first.repeatable {
		return
	}
	if s.Crashes > 0 || !rn.affords(first.took) {
		return
	}
	first.repeatable = false // once is enough
	running.Lock()
	defer running.Unlock()
	s.Current = first.Run
	s.Enter(sweep.Diagnosing)
	defer s.Enter(sweep.Idle)
	again := rn.rerun(first.Seed, first.request)
	if again.Fingerprint() == first.fingerprint || again.Abandoned {
		return
	}
	for _, rep := range slices.Clone(s.Reports) {
		if rep.Saved == "" && dg.failsOnlyHere(rep) {
			dg.compareOnce(input{Run: report.Run{Seed: rep.Seed}}, rep.Symptom())
		}
	}
	where := "the report of a failure compares two runs"
	if len(rn.comparisons) == 0 {
		where = rn.compareRuns(first.Seed, first.request)
	}
	rn.t.Logf("dst: seed %d ran differently later in the sweep, so rerun commands and saved failures may pass; "+
		"if the body fills a cache of a package on first use, make that call once before dst.Run, or on a host; "+
		"if it changes a variable of the test, reset that in the body\n%s", first.Seed, where)
}

// failsOnlyHere reports whether the seed of a report passes as the first run of a new process.
//
//dst:ignore wallclock outside of worlds
func (dg *diagnoser) failsOnlyHere(rep *report.Report) bool {
	in := dg.request(input{Run: report.Run{Seed: rep.Seed}})
	deadline := time.Now().Add(min(time.Minute+dg.longest, dg.timeLeft()/4))
	fresh := dg.pool.CompareFresh(rep.Seed, in, nil, deadline)
	return fresh != nil && fresh.Summary.Passed
}
