package harness

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/internal/trial"
)

const (
	maxReports = 100 // of a test, and failed seeds that get a report file
	maxListed  = 3   // failed seeds whose subtests and logs are shown without -v
	maxChecks  = 3   // of a test that are diagnosed
	maxSamples = 3   // seeds that are diagnosed for one check

	// By default, the first diagnosis of a check gets the time of budgetRuns runs, within limits.
	budgetRuns   = 200
	minBudget    = 10 * time.Second
	maxBudget    = time.Minute
	sampleBudget = 3 * time.Second // for each further seed, if budgetRuns of its runs fit

	diagnosisLines = 10
	expectedLines  = 8 // for the diagnosis of an expected failure
	logLines       = 10
)

func (h *harness) newReport(r *run) *report.Report {
	rep := &report.Report{
		Package: testbin.Package(), Test: h.test.Name, Seed: r.Seed, Saved: r.Saved, Ran: h.sweep.Count.Ran, Expected: r.out.Expected,
		Failures: r.out.Failures, Omitted: r.out.Omitted, Gaps: r.out.Gaps, LogTail: r.out.Journal.Tail(logLines),
		Rerun: h.commands.Rerun + h.flag(r.input), Packets: r.packets, Binaries: r.out.Binaries, Notes: slices.Clone(r.out.Notes),
	}
	if len(rep.Binaries) > 0 {
		rep.Notes = append(rep.Notes, fmt.Sprintf("replays with the same %s (digest %s), which the report lists", text.Count(len(rep.Binaries), "installed file"), rep.Binaries.Digest()))
	}
	if r.note != "" {
		rep.Notes = append(rep.Notes, r.note)
	}
	if r.file != nil && !r.searched && changedBinaries(r.file, r.out) != "" {
		rep.Notes = append(rep.Notes, r.file.Path+" was saved with other versions of "+changedBinaries(r.file, r.out)+", so this may be another failure")
	}
	if doubts := h.doubts(r.out); doubts != "" {
		rep.Notes = append(rep.Notes, doubts)
	}
	return rep
}

// reportExpected explains the first expected failure, if the user is likely to look.
func (h *harness) reportExpected(t *testing.T, r *run) {
	if f := r.out.Failures[0]; f.Kind == event.ToolError && h.sweep.Count.Expected == 1 {
		h.notice("ExpectFailure matched, but the test did not find a bug, since it could not run: " + f.Message)
	}
	if h.sweep.Count.Expected == 1 && (h.requested || testing.Verbose()) {
		rep := h.newReport(r)
		h.diagnose(r, rep, expectedLines)
		h.writeFiles(t, r, rep)
		h.say(t, rep.Block())
	}
}

// reportFailure announces and diagnoses the first failure of a check. A later one gets a report of
// its own only if its diagnosis adds something.
func (h *harness) reportFailure(t *testing.T, r *run) {
	s, rep := h.sweep, h.newReport(r)
	if h.fuzzing && testbin.Flag("fuzz") != "" { // the engine saves the input, and the next go test diagnoses it
		fmt.Fprintln(t.Output(), text.Printable(rep.Failures[0].Message+"\n"+rep.Failures[0].Detail))
		return
	}
	at := slices.IndexFunc(s.Reports, func(old *report.Report) bool { return old.Key() == rep.Key() })
	first := at < 0 && len(s.Reports) < maxReports
	if first || s.Count.Failed <= maxReports {
		h.writeFiles(t, r, rep)
	}
	if first {
		at = len(s.Reports)
		s.SetReport(at, rep)
	}
	if first && !r.result.Announced || testing.Verbose() {
		h.say(t, rep.Announcement())
	}
	if at < 0 {
		return
	}
	d := h.diagnose(r, rep, diagnosisLines)
	if !first {
		at = h.place(rep, at)
	}
	if d != nil && h.saves() && (at >= 0 || r.file != nil) {
		if err := h.save(r, rep, d, at); err != nil {
			rep.Notes = append(rep.Notes, "cannot save the minimized run: "+err.Error())
		}
	}
	if at >= 0 {
		h.writeFiles(t, r, rep)
		s.SetReport(at, rep)
	}
}

// place returns the index among the sweep's reports for a further report of a check, or -1 if it
// adds nothing. First is the index of the check's first report.
func (h *harness) place(rep *report.Report, first int) int {
	reports := h.sweep.Reports
	complete := func(r *report.Report) bool { return r.Diagnosis != nil && r.Diagnosis.Complete }
	switch {
	case !complete(rep):
		return -1
	case !complete(reports[first]):
		return first
	case slices.ContainsFunc(reports, func(old *report.Report) bool {
		return old.Key() == rep.Key() && old.Diagnosis.Topic() == rep.Diagnosis.Topic()
	}):
		return -1
	}
	return len(reports)
}

// budget returns the real time for the diagnosis of a run, or 0 if it is not to be diagnosed.
func (h *harness) budget(r *run) time.Duration {
	unrepeatable := func(f event.Failure) bool {
		return f.Kind == event.Race || f.Kind == event.Divergence || f.Kind == event.ToolError || f.Kind == event.Runaway
	}
	n, needed := h.diagnoses[r.out.Failures[0].Key()], budgetRuns*r.result.Took
	if r.out.Runaway || slices.ContainsFunc(r.out.Failures, unrepeatable) || n == 0 && len(h.diagnoses) == maxChecks {
		return 0
	}
	budget := min(max(needed, minBudget), maxBudget)
	if h.set.Shrink != setting.Unset {
		if budget = h.set.Shrink - h.spent; h.sweep.Left().Len() > 1 && !r.out.Expected {
			budget -= budget / 3 // for the failures of later seeds
		}
	}
	if n > 0 && r.file == nil {
		if n >= maxSamples || needed > sampleBudget && h.set.Shrink == setting.Unset {
			return 0
		}
		budget = min(budget, sampleBudget)
	}
	// A diagnosis may overrun by a quarter of its budget and a few runs.
	return max(min(budget, (h.timeLeft()-2*time.Second-3*h.longest)/4*3), 0)
}

// diagnose adds a diagnosis of about so many lines to a report. It returns nil if there is none.
//
//dst:ignore wallclock outside of worlds
func (h *harness) diagnose(r *run, rep *report.Report, lines int) *diagnose.Result {
	budget := h.budget(r)
	if budget == 0 {
		return nil
	}
	h.diagnoses[rep.Key()]++
	h.sweep.Enter(sweep.Diagnosing)
	defer h.sweep.Enter(sweep.Idle)
	start, base := time.Now(), h.request(r.input)
	runs := h.pool.Rerunner(r.out, base, func(req trial.Request) *trial.Outcome {
		req.Mode, req.Bytes = base.Mode, base.Bytes
		o := h.rerun(r.Seed, req)
		h.label(r.input, o)
		return o
	})
	defer runs.Close()
	d, err := diagnose.Diagnose(diagnose.Case{Runs: runs, Failed: r.out, Plan: base.Plan, Scenario: base.Scenario, Budget: budget})
	h.spent += time.Since(start)
	if err != nil {
		rep.Notes = append(rep.Notes, "no diagnosis: "+err.Error())
		return nil
	}
	rep.Diagnosis, rep.Explanation = d.Diagnosis, d.Lines(lines)
	if !d.Minimized {
		rep.Debug = h.commands.Debug + h.flag(r.input)
	}
	h.suggestContinuing(rep, rep.Rerun)
	return d
}

// suggestContinuing gives an incomplete diagnosis the command that continues from a rerun.
func (h *harness) suggestContinuing(rep *report.Report, rerun string) {
	if !rep.Diagnosis.Complete {
		rep.Continue = fmt.Sprintf("%s -dst.shrink=%dm", rerun, 5*max(h.set.Shrink, maxBudget)/time.Minute)
	}
}
