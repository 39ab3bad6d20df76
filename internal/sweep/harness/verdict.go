package harness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/coverage"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// conclude gives the verdict on a sweep that ran to its end.
func (h *harness) conclude() {
	h.t.Helper()
	switch n := h.sweep.Count; {
	case len(h.sweep.Seeds) == 0 && len(h.regressions.saved) == 0:
		h.console.noticeOnce(notice.NoSeeds.With())
		h.markSkipped()
	case n.Ran == 0 && !h.replayed && !h.t.Failed():
		h.console.noticeOnce(notice.SeedsSkipped.With("-run or -skip has excluded every seed of a test"))
		h.markSkipped()
	case n.Skipped > 0 && n.Skipped == n.Ran:
		if h.markSkipped(); h.opts.Tool == nil {
			h.console.notice(notice.SeedsSkipped.With("t.Skip was called under every seed"))
		}
	case h.opts.Expect != nil && n.Ran > 0 && n.Expected == 0:
		advice := "run more seeds, or remove dst.ExpectFailure if the bug is fixed"
		if h.opts.Profile != "" {
			advice = "it may need another profile than " + h.opts.Profile
		}
		h.t.Errorf("dst: expected a failure matching %#q, found none in %s; %s", h.opts.Expect, text.Count(n.Ran, "seed"), advice)
	case h.exhaustive && n.Ran > 1:
		h.console.say(h.t, fmt.Sprintf("%d of %d seeds failed as expected", n.Expected, n.Ran))
	case h.opts.Expect != nil || h.t.Failed():
	case n.Known > 0:
		h.concludeKnown()
	case h.verified != "":
		h.concludeVerification()
	}
}

// concludeKnown gives the verdict on a sweep whose failures are all known.
func (h *harness) concludeKnown() {
	n := h.sweep.Count
	passed := n.Ran - n.Skipped - n.Known
	sequel := ""
	if passed == 0 {
		sequel += ", so the test is skipped"
		h.markSkipped()
	}
	if n.CutShort > 0 {
		sequel += fmt.Sprintf("\nin %s, a known failure ended the run, and the rest of it was not checked", text.Count(n.CutShort, "seed"))
	}
	sequel += "\n" + strings.TrimSuffix(h.sweep.Table(), "\n")
	h.console.notice(notice.KnownFailures.With(passed, text.Count(n.Ran, "seed"), n.Known, sequel))
}

// noticeSeeds shows the notices of the seeds, and those that follow from their probes.
func (h *harness) noticeSeeds() {
	h.t.Helper()
	all := &h.sweep.Count.Notices
	pending := slices.DeleteFunc(slices.Clone(*all), func(t *notice.Tally) bool { return t.Seeds == 0 })
	if h.opts.Expect == nil { // failing runs end early, so they miss probes
		opts := coverage.Options{AllowMissed: h.opts.Missed, Merged: h.requested && h.set.JSON != "", Shard: h.shard.Divided()}
		h.sweep.Count.Probes = coverage.Check(h.t, h.sweep.Probes, opts, func(n notice.Notice) {
			t := all.Add(n)
			if !slices.Contains(pending, t) {
				pending = append(pending, t)
			}
		})
	}
	h.console.showTallies(pending)
	if starved := report.EffectsOf(h.sweep.Probes).Starved(); starved != "" && h.isSearch() {
		h.console.notice(notice.Starved.With(starved))
	}
}

// notePass says what a pass is worth. Like go test, dst has a line for each test under -v, and otherwise
// one for the package, which the supervisor prints.
func (h *harness) notePass() {
	s := h.sweep
	passed := s.Count.CountPassed(0)
	switch {
	case h.t.Failed() || passed == 0 || h.opts.Tool != nil || h.opts.Expect != nil:
	case testing.Verbose():
		h.console.say(h.t, report.Worth(passed, s.Count.Work))
	default:
		s.Vouched = passed
	}
}

// finish completes and presents the reports. Stopped says why the sweep ended early, or is "".
func (h *harness) finish(stopped string) {
	h.t.Helper()
	s := h.sweep
	s.Summarize()
	h.console.failForNotices()
	var err error
	for _, rep := range s.Reports {
		h.reporter.suggestSetAside(rep)
		err = errors.Join(err, h.regressions.saveRate(rep), writePage(rep))
		if h.opts.Tool != nil {
			h.opts.Tool.Show(rep)
		}
	}
	if s.Phase < sweep.Finished {
		s.Count.OtherFailure = h.t.Failed() && !h.inherited && s.Count.Failed == 0 && len(s.Reports) == 0
		s.CPU = h.used()
		s.Count.DiagnosisCPU = h.diagnoser.spent.Diagnosis
		s.Count.Wait = h.diagnoser.expense.usualWait()
		h.notePass()
		s.Finish(stopped)
		h.console.showPoints()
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
		if f := h.regressions.cases[rep]; f != nil && !slices.Contains(h.regressions.saved, f) {
			h.t.Logf("saved seed %d as the regression case %s", rep.Seed, f.Path)
		}
	}
	fmt.Fprint(h.t.Output(), s.Results(), h.reporter.writeFront())
}
