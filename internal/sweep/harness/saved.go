package harness

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/sched"
)

// saves reports whether the test has regression cases. Go saves fuzz inputs itself.
func (h *harness) saves() bool { return h.opts.Expect == nil && !h.fuzzing && h.opts.Tool == nil }

// loadSaved reads the test's saved failures.
func (h *harness) loadSaved() {
	h.t.Helper()
	var err error
	h.saved, err = saved.Load(h.test, h.noticeOnce)
	if err != nil {
		h.t.Errorf("dst: %v", err)
	}
}

// describes reports whether a file was saved for a failure, by this release or an earlier one.
func describes(file *saved.Failure, f event.Failure) bool {
	return f.Matches(file.Describes) || f.Displaced != nil && f.Displaced.Matches(file.Describes)
}

// changedBinaries lists the binaries of a run that differ from those of its saved failure.
func changedBinaries(f *saved.Failure, out *trial.Outcome) string {
	const listed = 4
	names := f.Binaries.Changed(out.Binaries)
	if more := len(names) - listed; more > 0 {
		names = append(names[:listed], fmt.Sprint(more, " more"))
	}
	return strings.Join(names, ", ")
}

// save stores a minimized run as the regression case of a report, in place of those that this sweep has
// saved for the worse reports of its cause. An earlier sweep's file is replaced only by a smaller run of its seed and failure.
func (h *harness) save(r *run, rep *report.Report, d *diagnose.Result, worse []*report.Report) error {
	h.sweep.Enter(sweep.Diagnosing)
	defer h.sweep.Enter(sweep.Idle)
	f, size, rate := saved.New(h.test, r.Seed), math.MaxInt, h.rate(rep)
	if r.file != nil {
		if r.file.IsInline() || !describes(r.file, rep.Failures[0]) {
			return nil
		} else if h.replacesFile(r.input) {
			return h.saveAnew(r, rep, d)
		} else if r.searched {
			return nil
		}
		f, size = r.file, shrink.Size(r.out.Summary().Decisions)
	}
	for _, old := range h.saved {
		if r.file != nil || old.Err != nil || h.sweep.Crashes > 0 { // it may be what ended the process
			continue
		}
		if old.IsInline() || !describes(old, rep.Failures[0]) {
			continue
		}
		o := h.rerun(old.Seed, h.request(inputOf(old)))
		if got := o.Summary(); got.Key == rep.Key() && describes(old, o.Failures[0]) && o.Failures[0].Cause().Like(rep.Failures[0].Cause()) {
			if rate.Improve(old.Rate); old.Seed == r.Seed {
				f, size = old, shrink.Size(got.Decisions)
			}
		}
	}
	commands := h.commandsOf(inputOf(f))
	better := d.Size < size && r.file == nil
	if h.set.Shrink != setting.Unset { // files under version control are refined only on request
		better = d.Size < size || d.Size == size && defaultSteps(d.Plan) > defaultSteps(f.Plan)
	}
	if better && !f.Shared {
		f.Rate.Improve(rate)
		f.Binaries = r.out.Binaries.Essential()
		if err := f.Replace(d.Plan, d.Scenario, h.request(r.input).Mode, d.Failure.Message); err != nil {
			return err
		}
		rep.Debug = commands.Debug
	}
	h.cases[rep] = f
	rep.Case = f.Case()
	h.suggestContinuing(rep, commands.Rerun)
	if r.file == nil && d.Minimized {
		rep.RerunMinimized = commands.Rerun
	}
	for _, other := range worse {
		if old := h.cases[other]; old != nil && old != f && !slices.Contains(h.saved, old) {
			delete(h.cases, other)
			return os.Remove(old.Path)
		}
	}
	return nil
}

// replacesFile reports whether a run takes the place of the saved failure in whose search it was found,
// perhaps under another name. A file that still applies stays, since the run may have another bug with
// its message. Under -dst.verify, the user has tried to fix the file's bug.
func (h *harness) replacesFile(in input) bool {
	return in.searched && (in.aimed == nil || h.set.Verify)
}

// saveAnew replaces a saved failure that no longer applied by the run that a search has found.
func (h *harness) saveAnew(r *run, rep *report.Report, d *diagnose.Result) error {
	old, f := r.file, saved.New(h.test, r.Seed)
	if old.Seed == r.Seed && !old.Shared {
		f.Path = old.Path
	}
	f.Rate, f.Binaries = old.Rate, r.out.Binaries.Essential()
	if err := f.Replace(d.Plan, d.Scenario, h.request(r.input).Mode, d.Failure.Message); err != nil {
		return err
	}
	rep.Notes = append(rep.Notes, "it is now saved as "+f.Path)
	rep.Debug = h.commandsOf(inputOf(f)).Debug
	path, replaced := old.Path, f.Path != old.Path && !old.Shared
	if *old = *f; replaced {
		return os.Remove(path)
	}
	return nil
}

// defaultSteps returns for how many steps a plan uses the default schedule.
func defaultSteps(p *sched.Plan) (n uint64) {
	const horizon = 1 << 40 // for ranges without an end
	for _, steps := range p.Calm {
		n += min(steps[1], horizon) - min(steps[0], horizon)
	}
	return n - min(n, uint64(len(p.Deviations)))
}

// rate returns how often seeds have failed for a report's cause. A list of seeds is no sample: they were
// probably chosen because they fail. Neither are the seeds of one profile.
func (h *harness) rate(rep *report.Report) saved.Rate {
	isList := len(h.sweep.Seeds) != 1 && h.set.Diagnose == "" // shards leave gaps
	if isList || h.opts.Profile != "" {
		return saved.Rate{}
	}
	return saved.Rate{Failed: uint64(len(h.sweep.SeedsOf(rep))), Ran: h.sweep.Count.Ran}
}

// saveRate updates a report's regression case if this sweep has a larger sample.
func (h *harness) saveRate(rep *report.Report) error {
	f := h.cases[rep]
	if f == nil || f.Shared || !f.Rate.Improve(h.rate(rep)) {
		return nil
	}
	f.Mode = h.request(inputOf(f)).Mode
	rep.Case = f.Case()
	return f.Write()
}
