package harness

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/page"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// say prints a message at once. Without -v, package testing would hold it until the test ends.
func (h *harness) say(t *testing.T, message string) {
	h.sweep.ClearProgress()
	switch {
	case h.opts.Tool != nil:
	case testing.Verbose():
		fmt.Fprintln(t.Output(), message)
	default:
		fmt.Printf("%s: %s\n", h.test.Name, message)
	}
}

// show shows a result that the user has asked for, even if the test passes.
func (h *harness) show(message string) {
	if testbin.ClaimNotice(h.test.Name, message) {
		return
	}
	if testing.Verbose() || testbin.OutputShown() {
		h.say(h.t, strings.ReplaceAll(text.Printable(message), "\n", "\n    "))
	}
	if !testbin.OutputShown() {
		testbin.Notice(fmt.Sprintf("%s %s: %s", testbin.Package(), h.test.Name, message))
	}
}

// print prints between two runs, since a parallel test's world must not block on os.Stdout.
func (h *harness) print(output string) {
	if output != "" {
		running.Lock()
		defer running.Unlock()
		h.sweep.ClearProgress()
		fmt.Print(output)
	}
}

var verdictWords = map[report.Verdict]string{report.Passed: "ok", report.Failed: "FAIL", report.Skipped: "skip", report.Expected: "ok (expected failure)", report.Known: "ok (known failure)"}

// printLine prints a seed's line for -dst.v.
func (h *harness) printLine(t *testing.T, r *run) {
	if h.set.Verbose < 1 || r.file != nil || h.fuzzing {
		return
	}
	o, verdict := r.out, verdictWords[r.result.Run.Verdict]
	if doubts := h.doubts(o); doubts != "" {
		verdict += " (" + doubts + ")"
	}
	fmt.Printf("seed=%d fingerprint=%#016x steps=%d virtual=%v %s\n", r.Seed, o.Fingerprint(), o.Steps(), o.Elapsed(), verdict)
	for _, gap := range o.Gaps {
		fmt.Fprintln(t.Output(), "not simulated:", gap)
	}
}

// doubts returns why the seed may run differently on another machine, or "".
func (h *harness) doubts(o *trial.Outcome) string {
	reasons := o.Slow()
	if h.opts.Cgo {
		reasons = strings.TrimPrefix(reasons+"; hosts may call C", "; ")
	}
	if reasons == "" {
		return ""
	}
	return "may differ elsewhere: " + reasons
}

// writeFiles writes a report as text and, if it has a diagnosis, as a page.
func (h *harness) writeFiles(t *testing.T, r *run, rep *report.Report) {
	if h.opts.Tool != nil {
		h.opts.Tool.Edit(rep)
	}
	dir, err := artifact.ReportDir()
	if testbin.Flag("artifacts") == "true" {
		dir, err = t.ArtifactDir(), nil
	}
	base := filepath.Join(dir, h.test.OutputName()+"_"+r.Subtest())
	if r.ignore != "" && r.file == nil { // an earlier failure of the seed may have its own report
		base += fmt.Sprint("-", 1+strings.Count(r.ignore, "\n"))
	}
	if err == nil && rep.Diagnosis != nil {
		rep.Page = base + ".html"
		err = writePage(rep)
	}
	if err == nil && !rep.Expected {
		rep.File = base + ".txt"
		err = artifact.WriteString(rep.File, 0o600, rep.Text(r.out))
	}
	if err != nil {
		rep.File, rep.Page = "", ""
		rep.Notes = slices.Compact(append(rep.Notes, "cannot write the report: "+err.Error()))
	}
}

func writePage(rep *report.Report) error {
	if rep.Page == "" || rep.Diagnosis.Run == nil { // the events did not survive a crash
		return nil
	}
	return artifact.Write(rep.Page, 0o600, func(w io.Writer) error { return page.Write(w, rep) })
}

// finish completes and presents the reports. Stopped says why the sweep ended early, or is "".
func (h *harness) finish(stopped string) {
	h.t.Helper()
	s := h.sweep
	s.Summarize()
	h.failForNotices()
	var err error
	for _, rep := range s.Reports {
		h.suggestSetAside(rep)
		err = errors.Join(err, h.saveRate(rep), writePage(rep))
		if h.opts.Tool != nil {
			h.opts.Tool.Show(rep)
		}
	}
	if s.Phase < sweep.Finished {
		s.Count.OtherFailure = h.t.Failed() && !h.inherited && s.Count.Failed == 0 && len(s.Reports) == 0
		s.CPU = h.used()
		s.Count.DiagnosisCPU = h.account.cpu
		s.Count.Wait = h.expense.usualWait()
		s.Finish(stopped)
		h.showPoints()
	}
	if err = errors.Join(err, s.Err); err != nil {
		h.t.Errorf("dst: cannot write the results: %v", err)
	}
	if len(s.Reports) == 0 || h.opts.Tool != nil {
		return
	}
	// Under -v the results of all subtests follow the log, and only buffered output follows them.
	if testbin.Flag("v") == "true" {
		defer h.state.buffer()()
	}
	if s.Count.Failed > 0 && s.Count.Ran > 1 {
		h.t.Logf("%d of %d seeds failed", s.Count.Failed, s.Count.Ran)
	}
	for _, rep := range s.Reports {
		if f := h.cases[rep]; f != nil && !slices.Contains(h.saved, f) {
			h.t.Logf("saved seed %d as the regression case %s", rep.Seed, f.Path)
		}
	}
	fmt.Fprint(h.t.Output(), report.Blocks(s.Reports), s.Table(), h.writeFront())
}

// pageDir returns the directory for the pages about the whole sweep.
func (h *harness) pageDir() (string, error) {
	if testbin.Flag("artifacts") == "true" {
		return h.t.ArtifactDir(), nil
	}
	return artifact.ReportDir()
}

// writeFront writes the page of a sweep with several causes, and returns the line that links it.
func (h *harness) writeFront() string {
	if !h.sweeping() || h.set.Diagnose != "" { // then dst report has the whole sweep
		return ""
	}
	overview := &report.Overview{Status: report.StatusFailed, Tests: []*report.Outcome{h.sweep.Outcome()}}
	if len(overview.Causes()) < 2 {
		return ""
	}
	dir, err := h.pageDir()
	path := filepath.Join(dir, h.test.OutputName()+"_sweep.html")
	if err == nil {
		err = artifact.Write(path, 0o600, func(w io.Writer) error { return page.WriteSweep(w, overview, dir) })
	}
	if err != nil {
		return fmt.Sprintf("cannot write the page of the sweep: %v\n", err)
	}
	return "all causes: " + path + "\n"
}
