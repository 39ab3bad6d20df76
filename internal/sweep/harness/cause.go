package harness

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

const (
	maxReports = 100 // of a test, and failed seeds that get a report file
	maxListed  = 3   // failed seeds whose subtests and logs are shown without -v
	maxCauses  = 3   // of a test that are diagnosed

	// These bound the CPU time of a diagnosis by default.
	maxBudget    = 6 * time.Minute
	sampleBudget = 3 * time.Second // for each further seed of a cause, if usualRuns of its runs fit

	usualRuns = 200              // of a diagnosis
	usualTime = 20 * time.Second // likewise, if its runs are cheap

	diagnosisLines = 10
	expectedLines  = 8 // for the diagnosis of an expected failure
	logLines       = 10
)

func (h *harness) newReport(r *run) *report.Report {
	rep := &report.Report{
		Package: testbin.Package(), Test: h.test.Name, Seed: r.Seed, Saved: r.Saved, Ran: h.sweep.Count.Ran, Expected: r.out.Expected,
		Failures: r.out.Failures, Omitted: r.out.Omitted, Gaps: r.out.Gaps, Hints: h.hintsOf(r.out), LogTail: r.out.Journal.Excerpt(sched.Epoch+int64(r.out.Failures[0].At), logLines),
		Rerun: h.commands.Rerun + h.flag(r.input), Packets: r.packets, Notes: slices.Clone(r.out.Notes), Profile: r.out.Faults.Profile,
		Binaries: r.out.Binaries.Only(installed.Code), Layout: r.out.Binaries.Only(installed.Layout...),
	}
	if r.unrelated {
		rep.Saved = ""
		mode := h.request(r.input).Mode
		mode.Thorough = mode.Thorough && r.out.Optional
		if mode == h.opts.Mode { // the seed alone gives this run
			rep.Rerun = h.commands.Rerun + h.flag(input{Run: sweep.Run{Seed: r.Seed}})
		}
	}
	if len(rep.Binaries) > 0 {
		rep.Notes = append(rep.Notes, fmt.Sprintf("replays with the same %s (digest %s), which the report lists", text.Count(len(rep.Binaries), "installed file"), r.out.Binaries.Digest()))
	}
	if known := r.out.SetAside; len(known) > 0 && known[0].At <= rep.Failures[0].At {
		rep.Notes = append(rep.Notes, "a known failure came first; if this one follows from it, add a pattern for it too: "+text.FirstLine(known[0].Message))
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
		h.notice(notice.ExpectedToolError.With(f.Message))
	}
	if h.sweep.Count.Expected == 1 && (h.requested || testing.Verbose()) {
		rep := h.newReport(r)
		h.diagnose(r, rep, expectedLines)
		h.writeFiles(t, r, rep)
		h.say(t, rep.Block())
	}
}

// reportFailure announces the first failure of a cause. A sweep leaves its diagnosis to
// diagnoseSamples, since a later seed may fail with milder faults. A long sweep also diagnoses the
// first one, since it may be interrupted.
func (h *harness) reportFailure(t *testing.T, r *run) {
	s, rep := h.sweep, h.newReport(r)
	if h.fuzzing && testbin.Flag("fuzz") != "" { // the engine saves the input, and the next go test diagnoses it
		fmt.Fprintln(t.Output(), text.Printable(rep.Failures[0].Message+"\n"+rep.Failures[0].Detail))
		return
	}
	at := s.ReportOf(rep.Failures[0].Cause())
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
	if at >= 0 && (r.file != nil || !h.sweeping() || first && h.farFromEnd(r.result.Took)) {
		h.explain(t, r, rep, at, first)
	}
}

func (h *harness) sweeping() bool { return h.opts.Tool == nil && h.sweep.Seeds.Len() > 1 }

// farFromEnd reports whether the sweep will take much longer than a diagnosis, at some time per seed.
func (h *harness) farFromEnd(perSeed time.Duration) bool {
	const long, manySeeds = 5 * time.Minute, 100_000
	left := h.sweep.Left().Len()
	if h.set.Time != setting.Unset && time.Until(h.sweep.Until) < long { //dst:ignore wallclock outside of worlds
		return false
	}
	return left > manySeeds || time.Duration(left)*perSeed > long //nolint:gosec // it is at most manySeeds
}

// reserve returns the part of go test's -timeout that is kept for diagnoseSamples.
func (h *harness) reserve() time.Duration {
	if !h.sweeping() || h.sweep.Count.Failed == 0 || h.set.Shrink == 0 {
		return 0
	}
	usual := min(max(usualRuns*h.longest, usualTime), maxBudget)
	return min(max(usual, h.set.Shrink)/3*4, h.allowed/3)
}

// diagnoseSamples diagnoses the seeds with the fewest and mildest faults, when a sweep has ended.
func (h *harness) diagnoseSamples() {
	s := h.sweep
	if !h.sweeping() || s.Crashes >= sweep.MaxCrashes {
		return
	}
	running.Lock()
	defer running.Unlock()
	samples := s.Samples()
	for i := s.Sampled; i < len(samples) && h.timeLeft() > time.Second+2*h.longest; i++ {
		x := samples[i]
		if s.Sampled = i + 1; unrepeatable(x.Cause.Kind) {
			continue
		}
		h.ensureReport(x)
		at := s.ReportOf(x.Cause)
		if at < 0 {
			continue
		}
		leads := s.Reports[at].Saved == "" && !slices.ContainsFunc(samples[:i], func(y sweep.Sample) bool { return y.Cause == x.Cause })
		diagnosed := s.Reports[at].Diagnosis != nil
		if leads && diagnosed && s.Reports[at].Seed == x.Seed {
			continue
		} else if leads {
			delete(h.diagnoses, x.Cause) // that of the first failure was provisional
		}
		if h.budget(x.Cause, false).Time == 0 && (!leads || diagnosed || s.Reports[at].Seed == x.Seed) {
			continue
		}
		s.Current = sweep.Run{Seed: x.Seed}
		s.Enter(sweep.Diagnosing)
		if r := h.runAgain(x.Seed); r.out.Failed() && s.ReportOf(r.out.Failures[0].Cause()) == at {
			h.explain(h.t, r, h.newReport(r), at, leads)
		} else if rep := s.Reports[at]; leads {
			rep.Notes = append(rep.Notes, "no diagnosis: "+diagnose.ErrNotReproduced.Error())
		}
		s.Enter(sweep.Idle)
	}
}

// ensureReport adds a report for a sample whose cause has none, because its seeds shared the row of
// another cause when they failed.
func (h *harness) ensureReport(x sweep.Sample) {
	s := h.sweep
	if s.ReportOf(x.Cause) >= 0 || len(s.Reports) >= maxReports {
		return
	}
	s.Current = sweep.Run{Seed: x.Seed}
	s.Enter(sweep.Diagnosing)
	defer s.Enter(sweep.Idle)
	if r := h.runAgain(x.Seed); r.out.Failed() {
		rep := h.newReport(r)
		h.writeFiles(h.t, r, rep)
		s.SetReport(len(s.Reports), rep)
	}
}

// runAgain repeats the first run of a seed, and discards what the body logs.
func (h *harness) runAgain(seed uint64) *run {
	defer h.state.buffer()()
	defer h.state.rewind(h.state.get())
	return h.firstRun(h.t, input{Run: sweep.Run{Seed: seed}, again: true})
}

// explain diagnoses a run whose cause has the report at index at. A leading run replaces that report.
// Another one gets a report of its own only if its diagnosis adds something.
func (h *harness) explain(t *testing.T, r *run, rep *report.Report, at int, leads bool) {
	s, d := h.sweep, h.diagnose(r, rep, diagnosisLines)
	if !leads {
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

// place returns the index among the sweep's reports for a further report of a cause, or -1 if it
// adds nothing. First is the index of the cause's first report.
func (h *harness) place(rep *report.Report, first int) int {
	reports := h.sweep.Reports
	complete := func(r *report.Report) bool { return r.Diagnosis != nil && r.Diagnosis.Complete }
	switch {
	case !complete(rep):
		return -1
	case !complete(reports[first]):
		return first
	case slices.ContainsFunc(reports, func(old *report.Report) bool {
		return h.sweep.CauseOf(old) == h.sweep.CauseOf(rep) && old.Diagnosis != nil && old.Diagnosis.Topic() == rep.Diagnosis.Topic()
	}):
		return -1
	}
	return len(reports)
}

func unrepeatable(k event.FailureKind) bool {
	return k == event.Race || k == event.Divergence || k == event.ToolError || k == event.Runaway
}

// budget returns the limits for the diagnosis of a run. It has no time if the run is not to be diagnosed.
func (h *harness) budget(cause event.Cause, saved bool) diagnose.Budget {
	n := h.diagnoses[cause]
	further := n > 0 && !saved
	if n == 0 && len(h.diagnoses) == maxCauses || further && n >= sweep.MaxSamples {
		return diagnose.Budget{}
	}
	// A diagnosis may overrun by a quarter of its time and a few runs.
	left := max((h.timeLeft()-2*time.Second-3*h.longest)/4*3, 0)
	if h.set.Shrink == setting.Unset {
		switch {
		case !further:
			return diagnose.Budget{Time: left, CPU: maxBudget}
		case usualRuns*h.cost <= sampleBudget:
			return diagnose.Budget{Time: left, CPU: sampleBudget}
		}
		return diagnose.Budget{}
	}
	requested := max(h.set.Shrink-h.spent, 0)
	moreSeeds := h.sweep.Left().Len() > 1 && h.sweep.Sampled == 0 && h.opts.Expect == nil
	if h.sweep.Causes() > len(h.diagnoses)+1 || moreSeeds {
		requested -= requested / 3 // for other failures
	}
	if further {
		requested = min(requested, sampleBudget)
	}
	return diagnose.Budget{Time: min(requested, left)}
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

// diagnose adds a diagnosis of about so many lines to a report. It returns nil if there is none.
//
//dst:ignore wallclock outside of worlds
func (h *harness) diagnose(r *run, rep *report.Report, lines int) *diagnose.Result {
	cause := h.sweep.CauseOf(rep)
	budget := h.budget(cause, r.file != nil)
	if budget.Time == 0 || r.out.Runaway || slices.ContainsFunc(r.out.Failures, func(f event.Failure) bool { return unrepeatable(f.Kind) }) {
		return nil
	}
	h.diagnoses[cause]++
	h.sweep.Enter(sweep.Diagnosing)
	defer h.sweep.Enter(sweep.Idle)
	start, base := time.Now(), h.request(r.input)
	runs := h.pool.Rerunner(r.out, base, func(req trial.Request) *trial.Outcome {
		req.Mode, req.Bytes = base.Mode, base.Bytes
		if req.Paste != nil { // neither a saved failure nor a fuzz input applies to the edited test
			req.Mode, req.Bytes = h.opts.Mode, nil
		}
		o := h.observe(r.Seed, req)
		h.label(r.input, o)
		if len(o.Failures) == 0 && o.Returned {
			h.sweep.Count.Notices.Clear(o.Notices)
		}
		return o
	})
	defer runs.Close()
	d, err := diagnose.Diagnose(diagnose.Case{Runs: runs, Failed: r.out, Plan: base.Plan, Scenario: base.Scenario, Budget: budget, Progress: h.progress(r)})
	h.sweep.ClearProgress()
	h.spent += time.Since(start)
	if err != nil {
		rep.Notes = append(rep.Notes, "no diagnosis: "+err.Error())
		return nil
	}
	if h.set.Verbose >= 1 {
		h.say(h.t, fmt.Sprintf("minimized seed %d: %s", r.Seed, d.Passes))
	}
	h.cost = d.Cost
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
		rep.Continue = fmt.Sprintf("%s -dst.shrink=%dm", rerun, 5*max(h.set.Shrink, time.Minute)/time.Minute)
	}
}
