package harness

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/sched"
)

// searchTime bounds the searches for a test's saved failures together, except under -dst.verify.
const searchTime = 2 * time.Minute

// oldRunDoubt is why the pass of a file from an earlier simulator does not show that its bug is gone.
const oldRunDoubt = "it is from an older version of dst, whose seeds gave other runs"

// adviceFor says what to do with a saved failure that a search has not found.
func adviceFor(f *saved.Failure) string {
	if f.IsInline() {
		return "if the bug is fixed, remove the option, so that the test runs its seeds"
	}
	if f.Shared {
		return "it may belong to another test, since older versions of dst let tests share this directory"
	}
	return "remove the file if the bug is fixed"
}

// pursue returns the run that decides about a saved failure, given the saved run. If that has passed,
// the failure is looked for in variations of its scenario, and then in other seeds.
func (rg *regressions) pursue(t *testing.T, r *run) *run {
	f := r.file
	rg.announceCost(r)
	conclude := func(r *run, result report.Replay, note string) *run {
		r.result.Run.Replay, r.note = result, note
		return r
	}
	if rg.needsAvoided(r.input, r.out) {
		r.out.Expected = true
		r.out.Known = true
		r.result.Run = report.SeedOf(r.out, true)
		return conclude(r, report.Applied, "")
	}
	if f.Suspect != nil || r.decides() {
		return conclude(r, report.Applied, "")
	}
	// The run may have grown since it was saved, so that it now leaves out the check that failed.
	in := r.input
	in.thorough = true
	if r.out.Optional && rg.hasTime() && rg.try(in).Failed() {
		return conclude(rg.runner.confirm(t, in), report.Applied, "")
	}
	doubt := doubtOf(f, r.out)
	for f.Scenario != nil && in.variation < variations(r.out) && rg.hasTime() {
		in.variation++
		o := rg.try(in)
		if o.Failed() {
			return conclude(rg.runner.confirm(t, in), report.Applied, "the saved run passes, but its scenario fails with other timing")
		} else if doubtOf(f, o) == "" && o.Summary().Passed {
			doubt = ""
		}
	}
	if hit, found := rg.searchPoints(f, rg.pointSearches(r.out, doubt)); found {
		r = rg.runner.confirm(t, hit)
		if !f.Describes(&r.out.Failures[0]) {
			r.unrelated = true
			return conclude(r, report.Found, "the run of "+f.Path+" passes, but a search at the points of its faults found this other failure")
		}
		return conclude(r, report.Found, "the saved run passes, but a search at the points of its faults found its failure again")
	}
	if f.OldRun {
		doubt = oldRunDoubt
	}
	if doubt == "" {
		return conclude(r, report.Applied, "")
	}
	note := fmt.Sprintf("%s is out of date: %s", f.Path, doubt)
	rg.console.say(t, text.OneLine(fmt.Sprintf("searching up to %s for the failure of %s, whose saved run no longer applies", text.Count(f.SearchSeeds(), "seed"), f.Path)))
	seedOfSearch := func(i uint64) input { // the file's own seed comes first
		return input{Run: report.Run{Seed: cmp.Or(i, f.Seed)}, file: f, searched: true, thorough: true}
	}
	seed, found, extent := rg.search(f.SearchSeeds(), seedOfSearch, f.Describes)
	if !found {
		return conclude(r, report.Lost, note+". "+extent)
	}
	in.Seed, in.searched, in.variation = seed, true, 0
	r = rg.runner.confirm(t, in)
	if !f.Describes(&r.out.Failures[0]) {
		r.unrelated = true
		rg.console.say(t, text.OneLine(note+". Its subtest fails only because the search found another failure"))
		return conclude(r, report.Found, fmt.Sprintf("%s. %s, but found this other one", note, extent))
	}
	return conclude(r, report.Found, fmt.Sprintf("%s. A search found its failure again under seed %d", note, seed))
}

// decides reports whether the saved run of a file needs no search to follow it.
func (r *run) decides() bool {
	o := r.out
	if o.Failed() || slices.ContainsFunc(o.Failures, func(f event.Failure) bool { return r.file.Describes(&f) }) {
		return true
	}
	// An unrelated known failure says nothing about the saved one, unless it has ended that very run.
	return !r.file.OldRun && (o.Skipped || o.CutShort())
}

// needsAvoided reports whether the run of a saved failure fails only with a fault that the test avoids.
func (rg *regressions) needsAvoided(in input, o *trial.Outcome) bool {
	if rg.opts.Avoid == "" || !o.Failed() || !o.Repeats() {
		return false
	}
	req := rg.request(in)
	req.Mode = req.Avoiding(rg.opts.Avoided())
	return !rg.runner.rerun(in.Seed, req).Failed()
}

// pointSearches returns how many runs searchPoints makes, given the saved run and the doubt about it.
func (rg *regressions) pointSearches(o *trial.Outcome, doubt string) uint64 {
	const variationsPerSearch = 4
	if rg.set.Verify {
		return verifyingSearches
	}
	if doubt != "" { // the search of seeds follows, and replaces the file
		return 0
	}
	return uint64(variations(o) / variationsPerSearch) //nolint:gosec // it is positive
}

// searchPoints looks for a saved failure at the points of its faults. There, a bug that an edit has
// only moved is far more frequent than in new seeds. Half of the runs keep the file's seed, and so
// its configuration. It settles for another failure if there is none.
func (rg *regressions) searchPoints(f *saved.Failure, searches uint64) (hit input, found bool) {
	if f.Scenario == nil {
		return input{}, false
	}
	for n := uint64(1); n <= searches && rg.hasTime(); n++ {
		in := inputOf(f)
		in.Seed += n % 2 * n
		in.searched = true
		in.thorough = true
		plan, cues := shrink.Resample(f.Scenario, n)
		in.aimed = &trial.Input{Plan: plan, Scenario: cues}
		o := rg.try(in)
		if !o.Failed() {
			continue
		}
		isSaved := f.Describes(&o.Failures[0])
		if found && !isSaved || rg.needsAvoided(in, o) {
			continue
		}
		in.aimed = &trial.Input{Plan: plan.Taking(o.Taken), Scenario: o.Taken}
		if !rg.try(in).Failed() {
			continue
		}
		if isSaved {
			return in, true
		}
		hit, found = in, true
	}
	return hit, found
}

// variations returns how many variations of a scenario to run. Expensive runs get fewer.
func variations(o *trial.Outcome) int {
	const few, many, steps = 4, 48, 4_000_000
	if len(o.Binaries) > 0 {
		return few
	}
	return int(min(max(steps/(o.Steps()+1), few), many))
}

// doubtOf returns why a passing run of a saved failure does not show that its bug is gone, or "".
func doubtOf(f *saved.Failure, o *trial.Outcome) string {
	missing := o.Missing()
	if f.Scenario != nil { // variations make up for the others
		missing = slices.DeleteFunc(missing, func(d sched.Decision) bool {
			return !shrink.IsFault(d) || d.Choice == sched.ChoosePower || d.Choice == sched.ChooseRule
		})
	}
	drawn := func(d sched.Decision) bool { return d.Choice == sched.ChooseFault && !point.IsStepDecision(d) }
	switch i := slices.IndexFunc(missing, point.IsStepDecision); {
	case i >= 0:
		return fmt.Sprintf("Chaos no longer injects its fault %v", f.Scenario.Steps[missing[i].Nth].Place)
	case f.Plan.KeepsAll(sched.ChooseFault) || slices.ContainsFunc(f.Plan.Keep, drawn):
		return "its faults are random draws, which another version of the program or of dst places differently"
	case len(missing) > 0:
		return fmt.Sprintf("its run no longer reaches %q", missing[0].About)
	case o.Calls.Misfit != "":
		return "its call of " + o.Calls.Misfit + " no longer fits the client"
	case len(trial.InputsOf(f.Plan)) > 0 && !o.HasPlannedInput:
		return "the test no longer draws the inputs that it replaces"
	case f.Scenario != nil:
		return ""
	case len(f.Binaries.Changed(o.Binaries)) > 0:
		return "it was saved with other versions of " + changedBinaries(f, o)
	case shrink.NeedsSchedule(f.Plan):
		return "it depends on an order of goroutines, which another version of the program or of dst changes"
	}
	return ""
}

// A searchRun identifies a run of a search.
type searchRun struct {
	seed uint64
	mode trial.Mode
}

// A searchLog holds the runs that the searches of a test share.
type searchLog struct {
	failures map[searchRun]event.Failure // of each run, if any
	took     time.Duration               // in searches of seeds
	runs     uint64
	cutShort bool // some run was left out for lack of time
}

func newSearchLog() *searchLog { return &searchLog{failures: map[searchRun]event.Failure{}} }

// hasTime reports whether a search may make another run, and notes if it may not. Unless the searches are the
// point of the sweep, they leave half of each limit to its seeds.
func (rg *regressions) hasTime() bool {
	share := 0.5
	if rg.set.Verify || len(rg.sweep.Seeds) == 0 {
		share = 1
	}
	ok := !rg.isLate(share) && rg.timeLeft() > rg.allowed/2
	rg.searches.cutShort = rg.searches.cutShort || !ok
	return ok
}

// try makes a run of a search.
func (rg *regressions) try(in input) *trial.Outcome {
	rg.searches.runs++
	rg.sweep.ShowStatus("searching for a saved failure: " + text.Count(rg.searches.runs, "run"))
	return rg.runner.rerun(in.Seed, rg.request(in))
}

// search runs the inputs from 0 to total until one has a wanted failure. It settles for another failure if
// there is none, and then, as without any, says how far it got.
//
//dst:ignore wallclock outside of worlds
func (rg *regressions) search(total uint64, nth func(uint64) input, wanted func(*event.Failure) bool) (seed uint64, found bool, extent string) {
	var ran uint64
	for i := uint64(0); i <= total; i++ {
		in := nth(i)
		key := searchRun{in.Seed, rg.request(in).Mode}
		failure, known := rg.searches.failures[key]
		if !known {
			isSpent := rg.searches.took > searchTime && !rg.set.Verify
			if isSpent || !rg.hasTime() {
				break
			}
			start := time.Now()
			if o := rg.try(in); o.Failed() {
				failure = o.Failures[0]
				failure.Detail = "" // it may be large
			}
			rg.searches.failures[key] = failure
			rg.searches.took += time.Since(start)
		}
		if ran = i; failure.Message != "" && wanted(&failure) {
			return key.seed, true, ""
		} else if failure.Message != "" && !found {
			seed, found = key.seed, true
		}
	}
	if ran < total {
		return seed, found, fmt.Sprintf("A search ran out of time without its failure after %d of %s, all of which -dst.verify runs unless it has a budget", ran, text.Count(total, "seed"))
	}
	return seed, found, fmt.Sprintf("A search of %s did not find its failure", text.Count(total, "seed"))
}
