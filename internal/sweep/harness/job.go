package harness

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/planner"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A diagnoser runs the jobs of package planner, and records their results.
type diagnoser struct {
	*session
	console     *console
	runner      *runner
	reporter    *reporter
	regressions *regressions

	spent   planner.Spent
	expense expense
	round   round
}

// A round is a run of seeds between two series of diagnoses.
type round struct {
	began   time.Time
	cpu     time.Duration // of the sweep, at that time
	checked time.Time     // by areDue
	paused  bool          // more seeds may follow its diagnoses
}

// budget returns the limits of the sweep, as of now.
//
//dst:ignore wallclock outside of worlds
func (dg *diagnoser) budget() planner.Budget {
	s := dg.sweep
	b := planner.Budget{
		Sweeping: dg.sweeping(), CPU: s.Budget, Shrink: dg.set.Shrink, Timeout: dg.timeLeft(), Until: planner.Never,
		Ran: s.Count.Ran, SeedsLeft: s.Left().Len(), Used: dg.used(), Spent: dg.spent,
		RoundStart: dg.round.cpu, RoundTime: time.Since(dg.round.began), Paused: dg.round.paused,
	}
	if !s.Until.IsZero() {
		b.Until = time.Until(s.Until)
	}
	return b
}

// limitFor returns the limit for the diagnosis of a run that waits for no sweep.
func (dg *diagnoser) limitFor(r *run) diagnose.Budget {
	b := dg.budget()
	if r.out.Expected { // it ends the search
		b.SeedsLeft = 0
	}
	return planner.Alone(dg.priceOf(r), b)
}

func (dg *diagnoser) priceOf(r *run) planner.Price {
	price := dg.budget().PriceOf(cause.Of(&r.out.Failures[0]), r.result.Took)
	if r.out.Busy { // a rerun leaves out the experiments that have judged a livelock
		price.Rerun = min(price.Rerun, r.took)
	}
	return price
}

// areDue reports whether the seeds should make way for diagnoses.
//
//dst:ignore wallclock outside of worlds
func (dg *diagnoser) areDue() bool {
	const interval = 20 * time.Millisecond // so that short seeds do not pay for the check
	s := dg.sweep
	if s.Budget == 0 && s.Count.Failed == 0 || time.Since(dg.round.checked) < interval {
		return false
	}
	due := planner.AreDue(s.Subjects, dg.budget())
	dg.round.checked = time.Now()
	return due
}

// charged calls f, and adds its times to those of the diagnoses.
//
//dst:ignore wallclock outside of worlds
func (dg *diagnoser) charged(reason planner.Reason, f func()) {
	start := time.Now()
	before := dg.used()
	f()
	cpu := dg.used() - before
	dg.spent.Real += time.Since(start)
	dg.spent.Diagnosis += cpu
	if reason == planner.Confirm {
		dg.spent.Optional += cpu
	}
	if dg.set.Verbose >= 1 && dg.set.Shrink != 0 {
		dg.console.say(dg.t, fmt.Sprintf("the diagnosis of seed %d took %v of CPU time", dg.sweep.Current.Seed, cpu.Round(time.Millisecond)))
	}
}

// reportExpected explains the first expected failure, if the user is likely to look.
func (dg *diagnoser) reportExpected(t *testing.T, r *run) {
	if dg.sweep.Count.Expected == 1 && (dg.requested || testing.Verbose()) {
		rep := dg.reporter.newReport(r)
		dg.diagnose(r, rep, dg.limitFor(r), expectedLines)
		dg.reporter.writeFiles(t, r, rep)
		dg.console.say(t, rep.Block())
	}
}

// reportFailure announces the first failure with a message. A sweep leaves the diagnosis to
// diagnoseSamples, since a later seed may be cheaper.
func (dg *diagnoser) reportFailure(t *testing.T, r *run) {
	s := dg.sweep
	if dg.fuzzing && testbin.Flag("fuzz") != "" { // the engine saves the input, and the next go test diagnoses it
		fmt.Fprintln(t.Output(), text.Printable(r.out.Failures[0].Message+"\n"+r.out.Failures[0].Detail))
		return
	}
	r = dg.regressions.focusOnSaved(r)
	rep := dg.reporter.newReport(r)
	first := s.IsNew(rep.Symptom()) && len(s.Reports) < maxReports
	diagnosesNow := r.file != nil || first && !dg.sweeping()
	if first && diagnosesNow {
		dg.reporter.writeFiles(t, r, rep)
		s.AddReport(rep)
	} else if first {
		dg.addReport(t, r, rep)
	}
	dg.console.announce(t, rep, first && !r.result.Announced)
	if diagnosesNow {
		dg.charged(planner.FirstOfMessage, func() { dg.explain(t, r, rep, dg.limitFor(r)) })
	}
}

// addReport adds the report of a row, with the facts of its run.
//
//dst:ignore wallclock outside of worlds
func (dg *diagnoser) addReport(t *testing.T, r *run, rep *report.Report) {
	start := time.Now()
	dg.observe(r, rep)
	dg.offerDiagnosis(r, rep)
	dg.reporter.writeFiles(t, r, rep)
	dg.sweep.AddReport(rep)
	dg.spent.Recording += time.Since(start)
	dg.spent.Recorded += r.result.Took
}

// diagnoseSamples runs the jobs of the planner until it has no more.
func (dg *diagnoser) diagnoseSamples() {
	s := dg.sweep
	if !dg.sweeping() || s.Crashes >= sweep.MaxCrashes {
		return
	}
	running.Lock()
	defer running.Unlock()
	for {
		job, ok := planner.Next(s.Subjects(), dg.budget())
		if !ok {
			return
		}
		dg.charged(job.Reason, func() { dg.runJob(job) })
	}
}

// runJob diagnoses a sample.
func (dg *diagnoser) runJob(job planner.Job) {
	x := job.Sample
	s := dg.sweep
	s.Current = report.Run{Seed: x.Seed}
	s.AddFinding(report.Finding{Run: s.Current, Failure: x.Symptom, Faults: x.Families})
	s.Enter(sweep.Diagnosing)
	defer s.Enter(sweep.Idle)
	r := dg.runner.runAgain(inputOfSample(x))
	if r.out.Failed() && cause.Of(&r.out.Failures[0]).Same(x.Symptom) {
		dg.explain(dg.t, r, dg.reporter.newReport(r), job.Limit)
		return
	}
	if dg.set.Diagnose != "" {
		dg.console.notice(notice.NotRepeated.With(x.Seed, testbin.Code()))
	}
	err := diagnose.NotReproduced(x.Symptom.Kind, r.out)
	for _, rep := range s.Reports {
		if rep.Seed == x.Seed && !x.Later() {
			rep.Notes = append(rep.Notes, "no diagnosis: "+err.Error())
		}
	}
	if !x.Later() && errors.Is(err, diagnose.ErrNotReproduced) { // ignoring the earlier failures can change a run
		dg.compareOnce(r.input, x.Symptom)
	}
}

// ensureReports adds a report for each row that has none, because its seeds shared the row of another
// when they failed, or had another failure first.
func (dg *diagnoser) ensureReports() {
	s := dg.sweep
	if !dg.sweeping() || s.Crashes >= sweep.MaxCrashes {
		return
	}
	running.Lock()
	defer running.Unlock()
	for _, x := range s.Unreported() {
		if len(s.Reports) >= maxReports || !dg.affords(dg.longest) {
			continue
		}
		s.Current = report.Run{Seed: x.Seed}
		s.Enter(sweep.Diagnosing)
		if r := dg.runner.runAgain(inputOfSample(x)); r.out.Failed() {
			dg.addReport(dg.t, r, dg.reporter.newReport(r))
		}
		s.Enter(sweep.Idle)
	}
}
