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
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

const (
	maxReports = 100 // of a test, and failed seeds that get a report file
	maxListed  = 3   // failed seeds whose subtests and logs are shown without -v

	diagnosisLines = 10
	expectedLines  = 8 // for the diagnosis of an expected failure
	logLines       = 10
)

// logTail returns the lines of a run's log that lead to its failure.
func logTail(o *trial.Outcome) string {
	f := o.Failures[0]
	if f.Kind == event.TimedOut {
		return o.Journal.Progress(sched.Epoch+int64(f.At), logLines)
	}
	return o.Journal.Excerpt(sched.Epoch+int64(f.At), logLines)
}

func (h *harness) newReport(r *run) *report.Report {
	rep := &report.Report{
		Package: testbin.Package(), Test: h.test.Name, Seed: r.Seed, Saved: r.Saved, Ran: h.sweep.Count.Ran, Expected: r.out.Expected,
		Failures: r.out.Failures, Omitted: r.out.Omitted, Gaps: r.out.Gaps, Hints: h.hintsOf(r.out), LogTail: logTail(r.out),
		Rerun: h.commandsOf(r.input).Rerun, Packets: r.packets, Notes: slices.Clone(r.out.Notes), Profile: r.out.Faults.Profile,
		Binaries: r.out.Binaries.Only(installed.Code), Layout: r.out.Binaries.Only(installed.Layout...),
	}
	if h.raceBuild != "" && isRace(rep.Failures[0]) {
		h.describeRace(rep, r)
	}
	if r.unrelated {
		rep.Saved = ""
		mode := h.request(r.input).Mode
		mode.Thorough = mode.Thorough && r.out.Optional
		if mode == h.opts.Mode && r.aimed == nil { // the seed alone gives this run
			rep.Rerun = h.commandsOf(input{Run: report.Run{Seed: r.Seed}}).Rerun
		}
	}
	if len(rep.Binaries) > 0 {
		rep.Notes = append(rep.Notes, fmt.Sprintf("replays with the same %s (digest %s), which the report lists", text.Count(len(rep.Binaries), "installed file"), r.out.Binaries.Digest()))
	}
	if known := r.out.SetAside; len(known) > 0 && r.ignore != "" {
		rep.Notes = append(rep.Notes, "the seed's own run has another failure first: "+text.FirstLine(known[0].Message))
	} else if len(known) > 0 && known[0].At <= rep.Failures[0].At {
		rep.Notes = append(rep.Notes, "a known failure came first; if this one follows from it, add a pattern for it too: "+text.FirstLine(known[0].Message))
	}
	if r.note != "" {
		rep.Notes = append(rep.Notes, r.note)
	}
	replayed := r.file != nil && !r.searched
	if replayed && !describes(r.file, rep.Failures[0]) {
		rep.Notes = append(rep.Notes, r.file.Path+" was saved for another failure, or for another wording of this one")
	}
	if replayed && changedBinaries(r.file, r.out) != "" {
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
		h.diagnose(r, rep, h.budget(h.priceOfRun(r), 0), expectedLines)
		h.writeFiles(t, r, rep)
		h.say(t, rep.Block())
	}
}

// reportFailure announces the first failure with a message. A sweep leaves the diagnosis to
// diagnoseSamples, since a later seed may be cheaper.
func (h *harness) reportFailure(t *testing.T, r *run) {
	s := h.sweep
	if h.fuzzing && testbin.Flag("fuzz") != "" { // the engine saves the input, and the next go test diagnoses it
		fmt.Fprintln(t.Output(), text.Printable(r.out.Failures[0].Message+"\n"+r.out.Failures[0].Detail))
		return
	}
	r = h.focusOnSaved(r)
	rep := h.newReport(r)
	first := s.IsNew(rep.Failures[0].Cause()) && len(s.Reports) < maxReports
	if first || s.Count.Failed <= maxReports {
		h.writeFiles(t, r, rep)
	}
	if first {
		s.AddReport(rep)
	}
	if first && !r.result.Announced || testing.Verbose() {
		h.say(t, rep.Announcement())
	}
	if r.file != nil || first && !h.sweeping() {
		var others time.Duration
		if len(s.Left()) > 0 { // a seed may fail too
			others = h.priceOfRun(r).expected()
		}
		budget := h.budget(h.priceOfRun(r), others)
		if budget.Time == 0 && h.set.Shrink != 0 && h.opts.Tool == nil {
			rep.Notes = append(rep.Notes, "there was no time for a diagnosis; raise the limit of -dst.budget, -dst.shrink or -timeout")
		}
		h.charged(triage.FirstOfMessage, func() { h.explain(t, r, rep, budget) })
	}
}

// focusOnSaved returns the run of a saved failure in which that failure is the first.
func (h *harness) focusOnSaved(r *run) *run {
	if r.file == nil {
		return r
	}
	i := slices.IndexFunc(r.out.Failures, func(f event.Failure) bool { return describes(r.file, f) })
	if i <= 0 {
		return r
	}
	in := r.input
	in.ignore = report.Ignoring(r.out.Failures[:i])
	if focused := h.runAgain(in); focused.out.Failed() {
		return focused
	}
	return r
}

func (h *harness) sweeping() bool {
	return h.opts.Tool == nil && (h.sweep.Seeds.Len() > 1 || h.set.Diagnose != "")
}

// diagnoseSamples diagnoses the candidates of a sweep, for as long as its budget lasts.
func (h *harness) diagnoseSamples() {
	s := h.sweep
	if !h.sweeping() || s.Crashes >= sweep.MaxCrashes {
		return
	}
	running.Lock()
	defer running.Unlock()
	for {
		c, budget, ok := h.nextCandidate()
		if !ok {
			h.closeBacklogs()
			return
		}
		h.takeTurn(c, budget)
	}
}

// diagnoseSample diagnoses a sample, from a checkpoint if one is given. If that is postponed, it returns
// the next checkpoint.
func (h *harness) diagnoseSample(x report.Sample, budget diagnose.Budget, from *shrink.Checkpoint) *shrink.Checkpoint {
	s := h.sweep
	s.Current = report.Run{Seed: x.Seed}
	s.AddFinding(report.Finding{Run: s.Current, Failure: x.Cause, Faults: x.Families})
	s.Enter(sweep.Diagnosing)
	defer s.Enter(sweep.Idle)
	r := h.runAgain(input{Run: s.Current, ignore: x.Ignore})
	if r.out.Failed() && r.out.Failures[0].Cause().Like(x.Cause) {
		r.checkpoint = from
		h.explain(h.t, r, h.newReport(r), budget)
		return r.checkpoint
	}
	if h.set.Diagnose != "" {
		h.notice(notice.NotRepeated.With(x.Seed))
	}
	for _, rep := range s.Reports {
		if rep.Seed == x.Seed && !x.Later() {
			rep.Notes = append(rep.Notes, "no diagnosis: "+diagnose.NotReproduced(x.Cause.Kind).Error())
		}
	}
	return nil
}

// ensureReports adds a report for each row that has none, because its seeds shared the row of another
// when they failed.
func (h *harness) ensureReports() {
	s := h.sweep
	if !h.sweeping() || s.Crashes >= sweep.MaxCrashes {
		return
	}
	running.Lock()
	defer running.Unlock()
	for _, x := range s.Unreported() {
		if len(s.Reports) >= maxReports || h.timeLeft() < time.Second+2*h.longest {
			continue
		}
		s.Current = report.Run{Seed: x.Seed}
		s.Enter(sweep.Diagnosing)
		if r := h.runAgain(input{Run: s.Current}); r.out.Failed() {
			rep := h.newReport(r)
			h.writeFiles(h.t, r, rep)
			s.AddReport(rep)
		}
		s.Enter(sweep.Idle)
	}
}

// noteUndiagnosed adds a note to the reports of the messages for which the budget has not sufficed.
func (h *harness) noteUndiagnosed() {
	if !h.sweeping() || h.set.Shrink == 0 {
		return
	}
	open := h.sweep.Candidates()
	for _, t := range h.postponed {
		open = append(open, t.Candidate)
	}
	for _, rep := range h.sweep.Reports {
		needed := func(c triage.Candidate) bool {
			return c.Purpose <= triage.Unexplained && rep.Failures[0].Cause().Like(c.Cause)
		}
		if rep.Diagnosis == nil && slices.ContainsFunc(open, needed) {
			rep.Notes = append(rep.Notes, "there was no time for a diagnosis; rerun the seed to get one")
		}
	}
}

// runAgain repeats the first run of an input, and discards what the body logs.
func (h *harness) runAgain(in input) *run {
	defer h.state.buffer()()
	defer h.state.rewind(h.state.get())
	in.again = true
	return h.firstRun(h.t, in)
}
