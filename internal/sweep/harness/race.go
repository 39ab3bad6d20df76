package harness

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A seed has the same run with and without the race detector. So under -dst.race, only workers run
// the race build, and this process diagnoses their other failures at its own speed.

const raceMessage = "data race: the race detector's report is in the output of this seed"

func isRace(f event.Failure) bool { return f.Kind == event.Race }

// findRaceBuild ends the test if -dst.race lacks its binary.
func (h *harness) findRaceBuild() {
	h.t.Helper()
	if h.set.Race == 0 || h.opts.Expect != nil {
		return
	}
	dir := os.Getenv(rerun.RaceBuilds)
	h.raceBuild = filepath.Join(dir, testbin.Dir, rerun.RaceBinary)
	if _, err := os.Stat(h.raceBuild); err != nil || dir == "" {
		h.t.Fatal("dst: -dst.race: expected the second build that dst test makes, found none; run the tests with dst test, or build them with -race")
	}
}

// nextRemote returns the result of [sweep.Pool.Next]. The race build gets its share first, since
// diagnoses may take the end of the budget.
func (h *harness) nextRemote() *sweep.Result {
	s := h.sweep
	if h.raceBuild == "" || s.RaceCPU >= s.Budget/100*time.Duration(h.set.Race) {
		h.pool.Use(testbin.Self)
		return h.pool.Next(h.console.noticeBetweenRuns)
	}
	h.pool.Use(h.raceBuild)
	r := h.pool.Next(h.console.noticeBetweenRuns)
	used := h.used()
	if r != nil {
		s.RaceCPU += used - max(h.raceMark, h.diagnoser.round.cpu)
		s.Count.Raced++
		r.Took /= raceSlowdown
	}
	h.raceMark = used
	return r
}

// raceSlowdown is the usual cost of the detector. Diagnoses are planned by the times without it.
const raceSlowdown = 7

// racesOfWorker returns the data races of the current job, if this process is a worker. Package testing
// notices only the first race of a test, and a worker runs all its seeds in one.
func racesOfWorker() []event.DataRace {
	if testbin.BuildSetting("-race") != "true" {
		return nil
	}
	if _, isWorker := sweep.Assignment(); !isWorker {
		return nil
	}
	return event.ParseRaces(string(sweep.Output()))
}

// failForRaces fails a run that has had data races. Under -race, their failure is the same as in the
// test process, which cannot read the reports.
func (rn *runner) failForRaces(o *trial.Outcome, races []event.DataRace) {
	if len(races) == 0 || rn.set.Race == 0 {
		o.Fail(event.Failure{Kind: event.Race, Message: raceMessage})
		return
	}
	sweep.TakeOutput() // the failures have the reports
	for _, race := range races {
		if f := race.Failure(); rn.opts.known(&f) {
			o.Notices.Add(notice.KnownInInput.With("the run", "", f.Message))
		} else {
			o.Fail(f)
		}
	}
}

// adoptRaces adds the data races of a worker's run to the same run in this process. The detector
// reports a race only once in each process.
func adoptRaces(r *run, remote *sweep.Result) {
	if !slices.ContainsFunc(remote.Run.Failures, isRace) || slices.ContainsFunc(r.out.Failures, isRace) {
		return
	}
	if r.out.Expected {
		r.out.Failures = nil
	}
	r.out.Expected = false
	r.out.Known = false
	for _, f := range remote.Run.Failures {
		if isRace(f) {
			f.Detail = cmp.Or(f.Detail, string(remote.Output))
			r.out.Failures = append(r.out.Failures, f)
		}
	}
	r.result.Run = report.SeedOf(r.out, false)
}

// describeRace adapts a report to a race that only the race build shows.
func (rp *reporter) describeRace(rep *report.Report, r *run) {
	rep.Rerun = rp.commandsOf(r.input).Race
	rep.LogTail = "" // the time of the race is unknown
}

// reportLaterRaces adds a report for each new race that is not the first failure of its run. No
// rerun in this process could make it the first.
func (rp *reporter) reportLaterRaces(t *testing.T, r *run) {
	if rp.raceBuild == "" {
		return
	}
	for _, f := range r.out.Failures[1:] {
		if isRace(f) && rp.sweep.IsNew(cause.Of(&f)) && len(rp.sweep.Reports) < maxReports {
			rep := rp.newReport(r)
			rep.Failures = []event.Failure{f}
			rp.describeRace(rep, r)
			rp.sweep.AddReport(rep)
			rp.console.say(t, rep.Announcement())
		}
	}
}

// noticeRaceShare says how many seeds -dst.race has covered.
func (co *console) noticeRaceShare() {
	if co.raceBuild == "" {
		return
	}
	n := co.sweep.Count
	share := notice.RaceSeeds.With(n.Raced, text.Count(n.Ran, "seed"))
	if n.Raced == 0 {
		share = share.Prefixed("-dst.race needs workers, and over ten seeds beyond the default ones, so ")
	}
	co.notice(share)
}
