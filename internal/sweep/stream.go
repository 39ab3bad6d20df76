package sweep

import (
	"fmt"
	"testing"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/report"
)

// emit adds an entry to the results stream, if there is one.
func (r *runner) emit(e report.Entry) {
	if path, _ := streaming.value(); path != "" {
		e.Package, e.Test = PackagePath(), r.t.Name()
		if err := report.Append(path, e); err != nil {
			r.t.Errorf("dst: cannot write the results: %v", err)
		}
	}
}

func (r *runner) emitSweep() {
	s := &report.Sweep{Seeds: count(r.sweep.seeds), Ran: r.ran, Failed: uint64(len(r.sweep.failed)), Crashed: uint64(r.sweep.crashes), Skipped: r.skipped, Expected: r.matched}
	if len(r.sweep.left()) > 0 {
		s.Incomplete = r.stops()
	}
	r.emit(report.Entry{Sweep: s})
}

func (o *Outcome) result() *report.Seed {
	s := &report.Seed{Seed: o.Seed(), Verdict: report.Passed, Failures: o.Failures, Gaps: o.Gaps, Strategy: fmt.Sprint(o.Strategy())}
	switch {
	case len(o.Failures) > 0:
		s.Verdict = report.Failed
	case o.expected != nil:
		s.Verdict, s.Failures = report.Expected, o.expected
	case o.Skipped:
		s.Verdict = report.Skipped
	}
	return s
}

// present hands a failure to [report.Tool], and reports whether there is one.
func (r *runner) present(t *testing.T, w *Outcome, seeds string) bool {
	if report.Tool == nil {
		return false
	}
	t.Fail()
	if r.foundAs(w).seeds > 1 {
		return true
	}
	rep := &report.Report{Package: PackagePath(), Test: r.t.Name(), Seed: w.Seed(), Ran: r.ran, Failures: w.Failures, Gaps: w.Gaps, Rerun: r.rerun(seeds)}
	if r.reruns && !w.Runaway {
		if d, err := diagnose.Diagnose(diagnose.Case{Runs: rerunner{r, t, w.Seed()}, Failed: w.Outcome, Budget: r.spare}); err == nil {
			rep.Diagnosis = d.Diagnosis
		}
	}
	report.Tool.Edit(rep)
	r.emit(report.Entry{Report: rep})
	report.Tool.Show(rep)
	return true
}
