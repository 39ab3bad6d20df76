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
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/saved"
)

// explain diagnoses a run. If its report is then the best one of its cause, the minimized run is saved.
func (h *harness) explain(t *testing.T, r *run, rep *report.Report, budget diagnose.Budget) {
	s := h.sweep
	replaced := slices.DeleteFunc(slices.Clone(s.Reports), func(old *report.Report) bool { return !rep.Replaces(old) })
	d := h.diagnose(r, rep, budget, diagnosisLines)
	s.AddReport(rep)
	if d != nil {
		finding := report.Finding{
			Run: report.Run{Seed: rep.Seed, Saved: rep.Saved}, Failure: rep.Failures[0].Cause(), Faults: r.out.Faults.All(),
			Cause: d.Cause, Size: d.Faults, Decisions: d.Size,
		}
		ignored := h.opts.knownOrIn(r.ignore)
		for _, f := range d.Outcome.SetAside {
			if f.Matches(ignored) {
				finding.Follows = append(finding.Follows, f.Cause())
			}
		}
		s.AddFinding(finding)
	}
	alike := s.ReportsLike(rep)
	leads := alike[0] == rep
	if d != nil && h.saves() && (leads || r.file != nil) {
		if err := h.save(r, rep, d, slices.Concat(replaced, alike[1:])); err != nil {
			rep.Notes = append(rep.Notes, "cannot save the minimized run: "+err.Error())
		}
	}
	h.writeFiles(t, r, rep)
	s.AddReport(rep) // with its files
	if d != nil && d.Slow && h.sweeping() && r.file == nil {
		h.printEarly(rep, alike[0])
	}
}

// printEarly shows the result of a slow diagnosis, unless the sweep is about to end. Best is the best
// report of its cause.
func (h *harness) printEarly(rep, best *report.Report) {
	_, _, more := h.nextCandidate()
	if !more && !h.hasSeedsLeft() {
		return
	}
	if best != rep {
		if rep.Diagnosis.Cause != nil && rep.Seed != best.Seed {
			h.say(h.t, fmt.Sprintf("seed %d has the cause of seed %d", rep.Seed, best.Seed))
		}
		return
	}
	rep.Seeds = h.sweep.SeedsOf(rep)
	h.suggestSetAside(rep)
	shown := *rep
	h.sweep.PruneHints(&shown)
	h.say(h.t, shown.Block())
	rep.Printed = true
}

// suggestSetAside adds the flags that set a report's cause aside in further sweeps.
func (h *harness) suggestSetAside(rep *report.Report) {
	rep.SetAside = nil
	if f := rep.Failures[0]; isRace(f) && f.Name != "" {
		functions := strings.Fields(regexp.QuoteMeta(f.Name))
		rep.SetAside = []string{rerun.Word("-dst.known=data race: " + strings.Join(functions, " .* ") + ` \(`)}
	}
	if !h.sweeping() || rep.Diagnosis == nil {
		return
	}
	if c := rep.Diagnosis.Cause; c != nil && len(c.Avoidable) > 0 && !c.Unproven {
		rep.SetAside = append(rep.SetAside, rerun.Word("-dst.avoid="+c.Avoidable.Narrowest().String()))
	}
	if pattern := h.knownPattern(rep); pattern != "" {
		rep.SetAside = append(rep.SetAside, rerun.Word("-dst.known="+pattern))
	}
}

// knownPattern returns a value of -dst.known for a report's cause, or "".
func (h *harness) knownPattern(rep *report.Report) string {
	f := rep.Failures[0]
	switch {
	case f.Kind != event.Runaway:
		return report.KnownPattern(h.sweep.Messages(rep))
	case f.Name == "" || len(f.Stack) == 0: // an exceeded limit cannot be known
		return ""
	}
	return regexp.QuoteMeta(f.Stack[0].Func() + " (") // the rest is the same for all loops
}

// progress returns a function that shows how far the diagnosis of a run has come. Without a terminal, it
// prints a line each minute.
//
//dst:ignore wallclock outside of worlds
func (h *harness) progress(r *run) func(reruns, faults int) {
	printed := time.Now()
	return func(reruns, faults int) {
		line := fmt.Sprintf("diagnosing seed %d: %s, %s of Chaos left", r.Seed, text.Count(reruns, "rerun"), text.Count(faults, "fault"))
		if !h.sweep.ShowStatus(line) && time.Since(printed) >= time.Minute {
			printed = time.Now()
			h.say(h.t, line)
		}
	}
}

// diagnose adds a diagnosis of about so many lines to a report. It returns nil if there is none. The run
// keeps a checkpoint only if the diagnosis is postponed.
func (h *harness) diagnose(r *run, rep *report.Report, budget diagnose.Budget, lines int) *diagnose.Result {
	from := r.checkpoint
	r.checkpoint = nil
	tooSlow := r.out.RanAway() && (r.out.Faults.Total == 0 || h.opts.Tool != nil) // for what reruns could tell
	if budget.Time == 0 || tooSlow || !r.out.Repeats() {
		return nil
	}
	h.sweep.Enter(sweep.Diagnosing)
	defer h.sweep.Enter(sweep.Idle)
	base := h.request(r.input)
	if r.out.Faults.Total >= shrink.Few { // a bug that needs no fault would end many attempts
		base.Ignore += h.sweep.FaultFree(&r.out.Failures[0])
	}
	var otherPanic *event.Failure
	runs := h.pool.Rerunner(r.out, base, func(req trial.Request) *trial.Outcome {
		req.Mode, req.Bytes = base.Mode, base.Bytes
		if req.Paste != nil { // neither a saved failure nor a fuzz input applies to the edited test
			req.Mode, req.Bytes = h.opts.Mode, nil
			req.Ignore = base.Ignore
		}
		o := h.observe(r.Seed, req)
		h.label(r.input, o)
		if len(o.Failures) == 0 && o.Returned {
			h.sweep.Count.Notices.Clear(o.Notices)
		}
		if otherPanic == nil {
			otherPanic = h.newPanic(o, rep)
		}
		return o
	})
	defer runs.Close()
	d, err := diagnose.Diagnose(diagnose.Case{
		Runs: runs, Failed: r.out, Plan: base.Plan, Scenario: base.Scenario, Checkpoint: from,
		Suspects: h.sweep.Suspects(r.out.Failures[0].Cause()),
		Budget:   budget, Waited: h.expense.usualWait(), Progress: h.progress(r),
	})
	h.sweep.ClearProgress()
	if otherPanic != nil {
		rep.Notes = append(rep.Notes, fmt.Sprintf("a rerun with fewer faults or operations has another failure, at %v: %s", otherPanic.Place, text.FirstLine(otherPanic.Message)))
	}
	if postponed, ok := errors.AsType[*diagnose.PostponedError](err); ok {
		r.checkpoint = postponed.Checkpoint
		if h.set.Verbose >= 1 {
			h.say(h.t, fmt.Sprintf("postponed seed %d: %s", r.Seed, postponed.Passes))
		}
		return nil
	}
	if err != nil {
		rep.Notes = append(rep.Notes, "no diagnosis: "+err.Error())
		return nil
	}
	if h.set.Verbose >= 1 {
		h.say(h.t, fmt.Sprintf("minimized seed %d: %s", r.Seed, d.Passes))
	}
	d.Replay = h.replaySource(r, d)
	rep.Diagnosis, rep.Explanation = d.Diagnosis, d.Lines(lines)
	if !d.Minimized {
		rep.Debug = h.commandsOf(r.input).Debug
	} else if !base.FormerNumbers { // notes are about one run, except that of doubtFormerNumbers
		rep.Notes = slices.Concat(d.Outcome.Notes, rep.Notes[len(r.out.Notes):])
	}
	h.noteEarlierFailure(r, rep, d.Outcome)
	h.suggestContinuing(rep, rep.Rerun)
	return d
}

// newPanic returns a panic of a rerun that neither the report nor any seed has, or nil. It cannot fail a
// seed, since the choice of reruns depends on real time.
func (h *harness) newPanic(rerun *trial.Outcome, rep *report.Report) *event.Failure {
	if !rerun.Failed() {
		return nil
	}
	f := rerun.Failures[0]
	isReported := slices.ContainsFunc(rep.Failures, func(own event.Failure) bool { return own.Key() == f.Key() })
	if f.Grade < event.GradePanic || isReported || !h.sweep.IsNew(f.Cause()) {
		return nil
	}
	return &f
}

// noteEarlierFailure adds a note if the minimized run first has a failure that only its diagnosis ignores.
func (h *harness) noteEarlierFailure(r *run, rep *report.Report, minimized *trial.Outcome) {
	ignored := h.opts.knownOrIn(r.ignore)
	for _, f := range minimized.SetAside {
		if f.At <= minimized.Failures[0].At && !f.Matches(ignored) {
			rep.Notes = append(rep.Notes, "the minimized run has another failure first, which needs no fault of Chaos: "+text.FirstLine(f.Message))
			return
		}
	}
}

// replaySource returns the lines of a dst.Replay for a diagnosis that needs one, or nil.
func (h *harness) replaySource(r *run, d *diagnose.Result) []string {
	needed := d.ScenarioSeed == nil && (d.Faults > 0 || r.out.Cluster)
	if !needed || !h.saves() || r.file != nil && r.file.IsInline() {
		return nil
	}
	in := d.Brief.Input()
	f := saved.Failure{Seed: r.Seed}
	if f.Set(in.Plan, in.Scenario, h.request(r.input).Mode, d.Failure.Message) != nil {
		return nil
	}
	return f.Source()
}

// suggestContinuing gives an incomplete diagnosis the command that continues from a rerun.
func (h *harness) suggestContinuing(rep *report.Report, rerun string) {
	if !rep.Diagnosis.Complete {
		rep.Continue = fmt.Sprintf("%s -dst.shrink=%dm", rerun, 5*max(h.set.Shrink, time.Minute)/time.Minute)
	}
}
