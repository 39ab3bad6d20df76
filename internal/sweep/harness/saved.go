package harness

import (
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A regressions value holds a test's saved failures. It pursues the old ones, and writes new ones.
type regressions struct {
	*session
	console  *console
	runner   *runner
	saved    []*saved.Failure                  // by earlier sweeps
	cases    map[*report.Report]*saved.Failure // the regression cases of reports
	searches *searchLog
}

// loadSaved reads the test's saved failures.
func (rg *regressions) loadSaved() {
	rg.t.Helper()
	var err error
	rg.saved, err = saved.Load(rg.test, rg.console.noticeOnce)
	if err != nil {
		rg.t.Errorf("dst: %v", err)
	}
	for _, name := range testbin.NamedSaved(rg.test.Name) {
		if err := saved.CheckExists(rg.test, name); err != nil {
			rg.t.Errorf("dst: %v", err)
		}
	}
}

// focusOnSaved returns the run of a saved failure in which that failure is the first.
func (rg *regressions) focusOnSaved(r *run) *run {
	if r.file == nil {
		return r
	}
	i := slices.IndexFunc(r.out.Failures, func(f event.Failure) bool { return r.file.Repeats(&f) })
	if i <= 0 {
		return r
	}
	in := r.input
	in.focus = trial.Focus{Symptom: cause.Of(&r.out.Failures[i]), Alone: true}
	if focused := rg.runner.runAgain(in); focused.out.Failed() {
		return focused
	}
	return r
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
// saved for the worse reports of its cause. An earlier sweep's file is replaced only by a run that surely has
// its failure.
func (rg *regressions) save(r *run, rep *report.Report, d *diagnose.Result, worse []*report.Report) error {
	rg.sweep.Enter(sweep.Diagnosing)
	defer rg.sweep.Enter(sweep.Idle)
	if r.file != nil && r.file.IsInline() {
		return nil
	}
	unlock, err := saved.Lock(rg.test)
	if err != nil {
		return err
	}
	defer unlock()
	failure := &rep.Failures[0]
	switch {
	case r.file == nil:
		return rg.saveSeed(r, rep, d, worse)
	case r.file.Holds(failure) && !r.searched:
		return rg.refine(r, rep, d, r.file, shrink.Size(r.out.Summary().Decisions))
	case r.file.Holds(failure) && rg.replacesFile(r.input):
		return rg.saveAnew(r, rep, d)
	case !r.searched && r.file.Repeats(failure), slices.ContainsFunc(rg.onDisk(), holding(failure)):
		return nil
	}
	f := saved.New(rg.test, r.Seed)
	rep.Notes = append(rep.Notes, fmt.Sprintf("it is saved as %s; %s stays, since it may be about another bug", f.Path, r.file.Path))
	return rg.write(f, r, rep, d)
}

func holding(failure *event.Failure) func(*saved.Failure) bool {
	return func(f *saved.Failure) bool { return f.Holds(failure) }
}

// onDisk returns the test's saved failures as of now.
func (rg *regressions) onDisk() []*saved.Failure {
	list, _ := saved.Load(rg.test, func(notice.Notice) {}) // loadSaved has reported any problem
	return list
}

// saveSeed is save for the run of a seed.
func (rg *regressions) saveSeed(r *run, rep *report.Report, d *diagnose.Result, worse []*report.Report) error {
	failure := &rep.Failures[0]
	own := slices.AppendSeq(slices.Clone(rg.saved), maps.Values(rg.cases))
	ofOtherProcesses := slices.DeleteFunc(rg.onDisk(), func(f *saved.Failure) bool {
		return slices.ContainsFunc(own, func(g *saved.Failure) bool { return g.Path == f.Path })
	})
	if slices.ContainsFunc(ofOtherProcesses, holding(failure)) {
		return nil
	}
	f, size := saved.New(rg.test, r.Seed), math.MaxInt
	var rate saved.Rate
	for _, old := range rg.saved {
		if old.Err != nil || old.IsInline() || !old.Describes(failure) || rg.sweep.Crashes > 0 { // it may be what ended the process
			continue
		}
		got := rg.runner.rerun(old.Seed, rg.request(inputOf(old))).Summary()
		if !got.Symptom.Same(rep.Symptom()) {
			continue
		}
		rate.Improve(old.Rate)
		if old.Seed == r.Seed && old.Holds(failure) {
			f, size = old, shrink.Size(got.Decisions)
		}
	}
	f.Rate.Improve(rate)
	if err := rg.refine(r, rep, d, f, size); err != nil {
		return err
	}
	for _, other := range worse {
		if old := rg.cases[other]; old != nil && old != f && !slices.Contains(rg.saved, old) {
			delete(rg.cases, other)
			return os.Remove(old.Path)
		}
	}
	return nil
}

// refine makes a file the case of a report, and writes the minimized run to it if that is better than its own,
// which has some size.
func (rg *regressions) refine(r *run, rep *report.Report, d *diagnose.Result, f *saved.Failure, size int) error {
	better := d.Size < size && r.file == nil
	if rg.set.Shrink != setting.Unset { // files under version control are refined only on request
		better = d.Size < size || d.Size == size && defaultSteps(d.Plan) > defaultSteps(f.Plan)
	}
	better = better || f.OldRun // or else its pass after the fix would prove nothing
	if better && !f.Shared {
		if f.OldRun {
			rep.Notes = append(rep.Notes, "it is now saved as "+f.Path+" in the current format")
		}
		f.Rate.Improve(rg.rate(rep))
		if err := rg.write(f, r, rep, d); err != nil {
			return err
		}
	}
	rg.cases[rep] = f
	rep.Case = f.Case()
	rerun := rg.commandsOf(inputOf(f)).Rerun
	rg.suggestContinuing(rep, rerun)
	if r.file == nil && d.Minimized {
		rep.RerunMinimized = rerun
	}
	return nil
}

func (rg *regressions) write(f *saved.Failure, r *run, rep *report.Report, d *diagnose.Result) error {
	f.Binaries = r.out.Binaries.Essential()
	rep.Debug = rg.commandsOf(inputOf(f)).Debug
	return f.Replace(d.Plan, d.Scenario, rg.request(r.input).Mode, &d.Failure)
}

// saveAnew replaces a saved failure that no longer applied by the run that a search has found.
func (rg *regressions) saveAnew(r *run, rep *report.Report, d *diagnose.Result) error {
	old, f := r.file, saved.New(rg.test, r.Seed)
	if old.Seed == r.Seed && !old.Shared {
		f.Path = old.Path
	}
	f.Inherit(old)
	if err := rg.write(f, r, rep, d); err != nil {
		return err
	}
	rep.Notes = append(rep.Notes, "it is now saved as "+f.Path)
	path, replaced := old.Path, f.Path != old.Path && !old.Shared
	if *old = *f; replaced {
		return os.Remove(path)
	}
	return nil
}

// replaySource returns the lines of a dst.Replay for a diagnosis that needs one, or nil.
func (rg *regressions) replaySource(r *run, d *diagnose.Result) []string {
	needed := d.ScenarioSeed == nil && (d.Faults > 0 || r.out.Cluster)
	if !needed || !rg.saves() || r.file != nil && r.file.IsInline() {
		return nil
	}
	in := d.Brief.Input()
	f := saved.Failure{Seed: r.Seed}
	if f.Set(in.Plan, in.Scenario, rg.request(r.input).Mode, &d.Failure) != nil {
		return nil
	}
	return f.Source()
}

// defaultSteps returns for how many steps a plan uses the default schedule.
func defaultSteps(p *trial.Plan) (n uint64) {
	const horizon = 1 << 40 // for ranges without an end
	for _, steps := range p.Calm {
		n += min(steps[1], horizon) - min(steps[0], horizon)
	}
	return n - min(n, uint64(len(p.Deviations)))
}

// rate returns how often seeds have failed for a report's cause. A list of seeds is no sample: they were
// probably chosen because they fail. Neither are the seeds of one profile.
func (rg *regressions) rate(rep *report.Report) saved.Rate {
	isList := len(rg.sweep.Seeds) != 1 && rg.set.Diagnose == "" // shards leave gaps
	if isList || rg.opts.Profile != "" {
		return saved.Rate{}
	}
	return saved.Rate{Failed: uint64(len(rg.sweep.SeedsOf(rep))), Ran: rg.sweep.Count.Ran}
}

// saveRate updates a report's regression case if this sweep has a larger sample.
func (rg *regressions) saveRate(rep *report.Report) error {
	f := rg.cases[rep]
	if f == nil || f.Shared || !f.Rate.Improve(rg.rate(rep)) {
		return nil
	}
	f.Mode = rg.request(inputOf(f)).Mode
	rep.Case = f.Case()
	return f.Write()
}
