package harness

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/setting"
)

// explain diagnoses a run. If its report is then the best one of its cause, the minimized run is saved.
func (dg *diagnoser) explain(t *testing.T, r *run, rep *report.Report, budget diagnose.Budget) {
	s := dg.sweep
	replaced := slices.DeleteFunc(slices.Clone(s.Reports), func(old *report.Report) bool { return !rep.Replaces(old) })
	d := dg.diagnose(r, rep, budget, diagnosisLines)
	if d == nil && len(replaced) > 0 {
		rep.Seen, rep.Explanation = replaced[0].Seen, replaced[0].Explanation
	}
	s.AddReport(rep)
	if d != nil {
		finding := report.Finding{
			Run: report.Run{Seed: rep.Seed, Saved: rep.Saved}, Failure: rep.Symptom(), Faults: r.out.Faults.All(),
			Cause: d.Cause, Size: d.Faults, Decisions: d.Size, Reruns: d.Reruns,
		}
		for _, f := range d.Outcome.SetAside {
			if f.At <= d.Failure.At {
				finding.Follows = append(finding.Follows, cause.Of(&f))
			}
		}
		s.AddFinding(finding)
	}
	alike := s.ReportsLike(rep)
	leads := alike[0] == rep
	if leads && rep.Account() == nil {
		dg.observe(r, rep)
	}
	if d != nil && dg.saves() && (leads || r.file != nil) {
		if err := dg.regressions.save(r, rep, d, slices.Concat(replaced, alike[1:])); err != nil {
			rep.Notes = append(rep.Notes, "cannot save the minimized run: "+err.Error())
		}
	}
	dg.reporter.writeFiles(t, r, rep)
	s.AddReport(rep) // with its files
}

// observe adds the facts of a run to its report, which takes one more run.
func (dg *diagnoser) observe(r *run, rep *report.Report) {
	isUnread := dg.opts.Tool != nil && dg.set.Shrink == 0 && dg.set.Verbose < 1 // a hunt takes only the verdict
	isRepeatable := !r.out.RanAway() && r.out.Repeats()
	if isUnread || !isRepeatable || !dg.affords(r.took) {
		return
	}
	dg.sweep.Enter(sweep.Diagnosing)
	defer dg.sweep.Enter(sweep.Idle)
	f := rep.Failures[0]
	req := trial.Request{Input: r.settled, Record: trial.Record{Events: true, Attempt: f.LastAttempt()}}
	req.Extent = trial.ToFailure
	o := dg.runner.control(r.out.Seed(), req)
	if !slices.ContainsFunc(o.Failures, func(again event.Failure) bool { return again.At == f.At && again.Kind == f.Kind }) {
		return
	}
	dg.runner.label(r.input, o)
	rep.Seen = diagnose.Observe(o.Events, f)
	rep.Explanation = rep.Seen.Lines(diagnosisLines)
	rep.Debug = dg.commandsOf(r.input).Debug
}

// diagnose adds a diagnosis of about so many lines to a report. It returns nil if there is none.
func (dg *diagnoser) diagnose(r *run, rep *report.Report, budget diagnose.Budget, lines int) *diagnose.Result {
	if budget.Time == 0 || !dg.isDiagnosable(r) {
		dg.offerDiagnosis(r, rep)
		return nil
	}
	dg.sweep.Enter(sweep.Diagnosing)
	defer dg.sweep.Enter(sweep.Idle)
	base := dg.request(r.input)
	if dg.opts.Tool == nil { // its runs have one failure
		base.Focus.Symptom = rep.Symptom()
	}
	var otherPanic *event.Failure
	runs := dg.pool.Rerunner(r.out, base, func(req trial.Request) *trial.Outcome {
		req.Mode, req.Bytes = base.Mode, base.Bytes
		if req.Paste != nil { // neither a saved failure nor a fuzz input applies to the edited test
			req.Mode, req.Bytes = dg.opts.Mode, nil
			req.Focus = base.Focus
		}
		req.Reports = func(*event.Failure) bool { return req.Events }
		o := dg.runner.observe(r.Seed, req)
		dg.runner.label(r.input, o)
		if len(o.Failures) == 0 && o.Returned {
			dg.sweep.Count.Notices.Clear(o.Notices)
		}
		if otherPanic == nil {
			otherPanic = dg.reporter.newPanic(o, rep)
		}
		return o
	})
	defer runs.Close()
	d, err := diagnose.Diagnose(diagnose.Case{
		Runs: runs, Failed: r.out, Plan: base.Plan, Scenario: base.Scenario, Minimal: dg.isMinimal(r),
		Suspects: dg.sweep.Suspects(cause.Of(&r.out.Failures[0])),
		Budget:   budget, Waited: dg.expense.usualWait(), Progress: dg.console.progress(r),
	})
	dg.sweep.ClearProgress()
	if otherPanic != nil {
		rep.Notes = append(rep.Notes, fmt.Sprintf("a rerun with fewer faults or operations has another failure, at %v: %s", otherPanic.Place, cause.Summary(otherPanic.Message)))
	}
	if errors.Is(err, diagnose.ErrNeedsNoFault) { // its row has a diagnosis
		return nil
	}
	if err != nil {
		rep.Notes = append(rep.Notes, "no diagnosis: "+err.Error())
		if errors.Is(err, diagnose.ErrNotReproduced) {
			dg.compareOnce(r.input, rep.Symptom())
			dg.addComparison(rep)
		}
		return nil
	}
	if dg.set.Verbose >= 1 {
		dg.console.say(dg.t, fmt.Sprintf("minimized seed %d: %s", r.Seed, d.Passes))
	}
	d.Replay = dg.regressions.replaySource(r, d)
	rep.Seen, rep.Debug = nil, ""
	rep.Diagnosis, rep.Explanation = d.Diagnosis, d.Lines(lines)
	if !d.Minimized {
		rep.Debug = dg.commandsOf(r.input).Debug
	} else { // notes are about one run
		rep.Notes = slices.Concat(d.Outcome.Notes, rep.Notes[len(r.out.Notes):])
	}
	dg.reporter.noteEarlierFailure(r, rep, d.Outcome)
	if budget.Saving > 0 && !d.Complete {
		dg.offerDiagnosis(r, rep)
	}
	dg.suggestContinuing(rep, rep.Rerun)
	return d
}

// isDiagnosable reports whether reruns can explain a run. Those of a runaway are too slow, unless they remove faults.
func (dg *diagnoser) isDiagnosable(r *run) bool {
	tooSlow := r.out.RanAway() && (r.out.Faults.Total == 0 || dg.opts.Tool != nil)
	return r.out.Repeats() && !tooSlow
}

// isMinimal reports whether a run is that of a saved failure which a sweep would not replace by a smaller one.
func (dg *diagnoser) isMinimal(r *run) bool {
	isSavedRun := r.file != nil && !r.searched && r.variation == 0 && !r.file.OldRun
	return isSavedRun && dg.sweeping() && dg.set.Shrink == setting.Unset
}

// offerDiagnosis adds to a report the command that diagnoses its run. It sets aside the failures that come first.
func (dg *diagnoser) offerDiagnosis(r *run, rep *report.Report) {
	if dg.set.Shrink == 0 || dg.opts.Tool != nil || !dg.isDiagnosable(r) {
		return
	}
	words := []string{rep.Rerun}
	for _, f := range r.out.SetAside {
		if f.At <= rep.Failures[0].At && !dg.opts.known(&f) {
			words = append(words, rerun.Word("-dst.known="+regexp.QuoteMeta(text.FirstLine(f.Message))))
		}
	}
	rep.Diagnose = &report.Offer{Command: strings.Join(slices.Compact(words), " "), CPU: dg.priceOf(r).Expected().Round(time.Second)}
}
