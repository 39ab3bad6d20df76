package harness

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/page"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

const (
	maxReports = 100 // of a test
	maxListed  = 1   // failed seeds whose subtests and logs are shown without -v, unless a failure is new

	diagnosisLines = 10
	expectedLines  = 8 // for the diagnosis of an expected failure
	logLines       = 10
)

// A reporter makes the report of a failed run, and writes its files.
type reporter struct {
	*session
	console *console
}

// logTail returns the lines of a run's log that lead to its failure.
func logTail(o *trial.Outcome) string {
	f := o.Failures[0]
	if f.Kind == event.TimedOut {
		return o.Journal.Progress(sched.Epoch+int64(f.At), logLines)
	}
	repeatsFailure := func(line, next string) bool {
		return errlog.IsStack(line, next) || f.Kind == event.Panic && strings.HasPrefix(line, "panic: ")
	}
	return o.Journal.Excerpt(sched.Epoch+int64(f.At), logLines, repeatsFailure)
}

func (rp *reporter) newReport(r *run) *report.Report {
	rep := &report.Report{
		Package: testbin.Package(), Test: rp.test.Name, Seed: r.Seed, Saved: r.Saved, Ran: rp.sweep.Count.Ran, Expected: r.out.Expected,
		Failures: r.out.Failures, Omitted: r.out.Omitted, Gaps: r.out.Gaps, Hints: rp.console.hintsOf(r.out), LogTail: logTail(r.out),
		Rerun: rp.commandsOf(r.input).Rerun, Packets: r.packets, Notes: slices.Clone(r.out.Notes), Profile: r.out.Faults.Profile,
		Binaries: r.out.Binaries.Only(installed.Code), Layout: r.out.Binaries.Only(installed.Layout...),
	}
	if rp.raceBuild != "" && isRace(rep.Failures[0]) {
		rp.describeRace(rep, r)
	}
	if r.unrelated {
		rep.Saved = ""
		mode := rp.request(r.input).Mode
		mode.Thorough = mode.Thorough && r.out.Optional
		if mode == rp.opts.Mode && r.aimed == nil { // the seed alone gives this run
			rep.Rerun = rp.commandsOf(input{Run: report.Run{Seed: r.Seed}}).Rerun
		}
	}
	if len(rep.Binaries) > 0 {
		rep.Notes = append(rep.Notes, fmt.Sprintf("replays with the same %s (digest %s), which the report lists", text.Count(len(rep.Binaries), "installed file"), r.out.Binaries.Digest()))
	}
	if known := r.out.SetAside; len(known) > 0 && r.focus.Alone {
		rep.Notes = append(rep.Notes, "the seed's own run has another failure first: "+cause.Summary(known[0].Message))
	} else if len(known) > 0 && known[0].At <= rep.Failures[0].At {
		rep.Notes = append(rep.Notes, "a known failure came first; if this one follows from it, add a pattern for it too: "+cause.Summary(known[0].Message))
	}
	if r.note != "" {
		rep.Notes = append(rep.Notes, r.note)
	}
	replayed := r.file != nil && !r.searched
	if replayed && !r.file.Repeats(&rep.Failures[0]) {
		rep.Notes = append(rep.Notes, r.file.Path+" was saved for another failure, or for another wording of this one")
	}
	if replayed && changedBinaries(r.file, r.out) != "" {
		rep.Notes = append(rep.Notes, r.file.Path+" was saved with other versions of "+changedBinaries(r.file, r.out)+", so this may be another failure")
	}
	if doubts := rp.doubts(r.out); doubts != "" {
		rep.Notes = append(rep.Notes, doubts)
	}
	rp.addComparison(rep)
	return rep
}

// suggestSetAside adds the flags that set a report's cause aside in further sweeps. Avoiding a fault is
// of no use if another seed has the failure without any.
func (rp *reporter) suggestSetAside(rep *report.Report) {
	rep.SetAside = nil
	if !rp.sweeping() {
		return
	}
	if seed, ok := rp.sweep.FaultFreeSeed(rep); ok {
		rep.NoteFaultFree(seed)
	} else if d := rep.Diagnosis; d != nil && d.Cause != nil && len(d.Cause.Avoidable) > 0 && !d.Cause.Unproven {
		rep.SetAside = append(rep.SetAside, rerun.Word("-dst.avoid="+d.Cause.Avoidable.Narrowest().String()))
	}
	f := &rep.Failures[0]
	// Neither an exceeded limit nor a misuse of dst can be known.
	isInevitable := f.Kind == event.ToolError || f.Kind == event.Divergence || f.Name == "" && (f.Kind == event.Runaway || f.Kind == event.Race)
	if pattern := rp.sweep.KnownPattern(rep); pattern != "" && !isInevitable {
		rep.SetAside = append(rep.SetAside, rerun.Word("-dst.known="+pattern))
	}
}

// newPanic returns a panic of a rerun that neither the report nor any seed has, or nil. It cannot fail a
// seed, since the choice of reruns depends on real time.
func (rp *reporter) newPanic(rerun *trial.Outcome, rep *report.Report) *event.Failure {
	failures := slices.DeleteFunc(slices.Concat(rerun.SetAside, rerun.Failures), func(f event.Failure) bool { return rp.opts.known(&f) })
	if len(failures) == 0 {
		return nil
	}
	f := failures[0]
	isReported := slices.ContainsFunc(rep.Failures, func(own event.Failure) bool { return cause.Of(&own).Same(cause.Of(&f)) })
	if f.Grade < event.GradePanic || isReported || !rp.sweep.IsNew(cause.Of(&f)) {
		return nil
	}
	return &f
}

// noteEarlierFailure adds a note if the minimized run first has a failure that only its diagnosis ignores.
func (rp *reporter) noteEarlierFailure(r *run, rep *report.Report, minimized *trial.Outcome) {
	for _, f := range minimized.SetAside {
		if f.At <= minimized.Failures[0].At && !rp.opts.known(&f) && !r.focus.Alone {
			rep.Notes = append(rep.Notes, "the minimized run has another failure first: "+cause.Summary(f.Message))
			return
		}
	}
}

// writeFiles writes a report as text and, if it has a recorded run, as a page.
func (rp *reporter) writeFiles(t *testing.T, r *run, rep *report.Report) {
	rp.writeFilesWith(t, r.input, rep, func() string { return rep.Text(r.out) })
}

// writeFilesWith is like writeFiles, with a function that formats the text once the report is final.
func (rp *reporter) writeFilesWith(t *testing.T, in input, rep *report.Report, format func() string) {
	if rp.opts.Tool != nil {
		rp.opts.Tool.Edit(rep)
	}
	dir, err := artifact.ReportDir()
	if testbin.Flag("artifacts") == "true" {
		dir, err = t.ArtifactDir(), nil
	}
	base := filepath.Join(dir, rp.test.StoredName()+"_"+in.Subtest())
	if in.focus.Alone && in.file == nil { // another failure of the seed may have its own report
		base += fmt.Sprintf("-%04x", uint16(sched.Thing(fmt.Sprint(in.focus.Essence())).Key())) //nolint:gosec // a short hash
	}
	if err == nil && rep.Account() != nil {
		rep.Page = base + ".html"
		err = writePage(rep)
	}
	if err == nil && !rep.Expected {
		rep.File = base + ".txt"
		err = artifact.WriteString(rep.File, 0o600, format())
	}
	if err != nil {
		rep.File, rep.Page = "", ""
		rep.Notes = slices.Compact(append(rep.Notes, "cannot write the report: "+err.Error()))
	}
}

func writePage(rep *report.Report) error {
	if rep.Page == "" || rep.Account().Run == nil { // the events did not survive a crash
		return nil
	}
	return artifact.Write(rep.Page, 0o600, func(w io.Writer) error { return page.Write(w, rep) })
}

// writeFront writes the page of a sweep with several causes, and returns the line that links it.
func (rp *reporter) writeFront() string {
	if !rp.sweeping() || rp.set.Diagnose != "" { // then dst report has the whole sweep
		return ""
	}
	overview := &report.Overview{Status: report.StatusFailed, Tests: []*report.Outcome{rp.sweep.Outcome()}}
	if len(overview.Causes()) < 2 {
		return ""
	}
	dir, err := rp.pageDir()
	path := filepath.Join(dir, rp.test.StoredName()+"_sweep.html")
	if err == nil {
		err = artifact.Write(path, 0o600, func(w io.Writer) error { return page.WriteSweep(w, overview, dir) })
	}
	if err != nil {
		return fmt.Sprintf("cannot write the page of the sweep: %v\n", err)
	}
	return "all causes: " + path + "\n"
}
