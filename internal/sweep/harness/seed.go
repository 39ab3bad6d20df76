package harness

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// nextSeed runs the next seed, or takes its result from a worker. A seed with a new failure runs again in
// this process, since its report needs more than a worker sends.
func (h *harness) nextSeed() {
	seed, _ := h.sweep.Seeds.At(h.sweep.Done)
	in := input{Run: report.Run{Seed: seed}}
	remote := h.nextRemote()
	if remote != nil && remote.CutOff != "" {
		h.cutOff = remote
		return
	}
	differs := func(q sweep.Question) bool { return h.runner.lists(q.Symptom) != q.Listed }
	if remote != nil && slices.ContainsFunc(remote.Asked, differs) { // or results would depend on the workers
		remote = nil
	}
	if remote != nil && h.isOldNews(remote) {
		h.end(remote)
		before := h.state.get()
		h.t.Run(h.subtest(in.Run), func(t *testing.T) {
			h.console.print(string(remote.Output))
			fmt.Fprintf(t.Output(), "%s\nrerun: %s\n", text.Printable(remote.Run.Failures[0].Message), h.commandsOf(in).Rerun)
			testbin.FailRecorded(t)
		})
		if !testing.Verbose() {
			h.state.dropLog(before)
		}
		return
	}
	if remote == nil || remote.Run.Verdict == report.Failed || remote.Run.Verdict == report.Expected && h.sweep.Count.Expected == 0 {
		before, reports := h.state.get(), slices.Clone(h.sweep.Reports)
		var passed bool
		if remote == nil && h.quiet && h.sweep.Done >= h.opts.Seeds {
			passed = h.runQuietly(in)
		} else {
			passed = h.t.Run(h.subtest(in.Run), func(t *testing.T) { h.runTest(t, in, remote) })
		}
		if !passed && !testing.Verbose() && h.sweep.Count.Failed > maxListed && slices.Equal(reports, h.sweep.Reports) && len(reports) < maxReports {
			h.state.dropLog(before) // the block of an earlier seed counts this one
		}
		return
	}
	h.end(remote)
	if !testing.Verbose() { // a subtest would stay in memory
		h.console.print(string(remote.Output))
		return
	}
	h.t.Run(h.subtest(in.Run), func(t *testing.T) {
		h.console.print(string(remote.Output))
		if remote.Run.Verdict == report.Skipped {
			skip(t, "")
		}
	})
}

// isOldNews reports whether a seed that has failed in a worker needs no report, since an earlier seed
// has had its failure.
func (h *harness) isOldNews(r *sweep.Result) bool {
	// A run beyond a limit may have to end the sweep.
	special := func(f event.Failure) bool {
		isLoop := r.Busy || f.IsSpin()
		return !f.Kind.Repeats() || f.Kind == event.Runaway && !isLoop
	}
	repeats := !slices.ContainsFunc(r.Run.Failures, special)
	if r.Run.Verdict != report.Failed || !repeats || h.opts.Tool != nil {
		return false
	}
	return !h.sweep.IsNew(cause.Of(&r.Run.Failures[0]))
}

// runTest runs an input as the test t and reports the result. Remote is its result in a worker,
// or nil.
func (h *harness) runTest(t *testing.T, in input, remote *sweep.Result) *run {
	running.Lock()
	defer running.Unlock()
	h.sweep.Start(in.Run)
	before := h.state.get()
	r := h.runner.timedRun(t, in)
	if in.file != nil {
		r = h.regressions.pursue(t, r)
	}
	isSecondRun := remote != nil && r.result.CutOff == ""
	if isSecondRun {
		adoptRaces(r, remote)
	}
	failedInWorker := isSecondRun && remote.Run.Verdict == report.Failed
	if failedInWorker && !r.repeats(remote) {
		h.state.dropLog(before)
		h.endUnrepeated(t, r, remote)
		return r
	}
	h.endTest(t, r, remote)
	if failedInWorker && r.departsFrom(remote) { // it has failed again by chance
		h.diagnoser.compareOnce(r.input, cause.Of(&r.out.Failures[0]))
	}
	return r
}

// runQuietly is like runTest in a subtest, but starts the subtest only if the seed does not pass.
// It reports whether the subtest has passed.
func (h *harness) runQuietly(in input) bool {
	running.Lock()
	defer running.Unlock()
	h.sweep.Start(in.Run)
	r := h.runner.timedRun(h.t, in)
	if r.result.Run.Verdict != report.Passed {
		return h.t.Run(h.subtest(in.Run), func(t *testing.T) { h.endTest(t, r, nil) })
	}
	h.endTest(h.t, r, nil)
	return true
}

// endTest records and reports the result of a first run.
func (h *harness) endTest(t *testing.T, r *run, remote *sweep.Result) {
	if r.result.CutOff != "" {
		if remote != nil { // there was no time to repeat its failure
			r.result.Run = remote.Run
		}
		h.cutOff = &r.result
		if t != h.t {
			t.SkipNow()
		}
		return
	}
	r.result.Announced = remote != nil && remote.Announced
	h.end(&r.result)
	h.console.printLine(t, r)
	h.console.noticeUncounted(r)
	switch r.result.Run.Verdict {
	case report.Failed:
		testbin.FailRecorded(t)
		h.noteRunaway(r)
		h.diagnoser.reportFailure(t, r)
		h.reporter.reportLaterRaces(t, r)
	case report.Expected:
		h.diagnoser.reportExpected(t, r)
	case report.Skipped:
		skip(t, r.logged)
	}
}

// skip skips the subtest of a run. It prints no source line, which would take a call of t.Helper
// at every level for every seed.
func skip(t *testing.T, logged string) {
	fmt.Fprint(t.Output(), "t.Skip was called under this seed\n", logged)
	t.SkipNow()
}

// end records the result of a run in this process or in a worker.
func (h *harness) end(r *sweep.Result) {
	h.longest = max(h.longest, r.Took)
	h.diagnoser.spent.SeedTime += r.Took
	if r.Run.Verdict == report.Passed && !r.Run.Saved {
		h.diagnoser.expense.add(r.Run.Seed, r.OwnSteps, r.LongestWait)
	}
	h.sweep.End(r)
}

// noteRunaway ends the sweep after a seed that has exceeded a resource limit. A livelock ends it
// only if most seeds have exceeded one, and so does any limit in a timed sweep.
func (h *harness) noteRunaway(r *run) {
	const several = 3
	o := r.out
	switch {
	case r.file != nil || o.Busy:
	case o.Livelock, o.Runaway && h.set.Timed():
		h.overruns++
		h.runaway = h.overruns >= several && 2*h.overruns > h.sweep.Count.Ran
	default:
		h.runaway = o.Runaway
	}
}

// serve runs a job in a worker. Its share of memory must not decide a verdict.
func (h *harness) serve(job sweep.Job) (result *sweep.Result, announcement string) {
	if !h.runner.serving {
		h.runner.serving, h.runner.listed = true, job.Listed
	}
	h.runner.memory = job.Memory
	result, announcement = h.resultOf(job)
	if h.runner.outgrown {
		return &sweep.Result{Outgrown: true}, ""
	}
	return result, announcement
}

// resultOf is serve for a job whose runs have enough memory.
func (h *harness) resultOf(job sweep.Job) (result *sweep.Result, announcement string) {
	if job.Digests != nil {
		return h.runner.trace(job.Seed, *job.Rerun).compareWith(job.Digests), ""
	}
	if job.Rerun != nil {
		o := h.runner.rerun(job.Seed, *job.Rerun)
		return &sweep.Result{Summary: o.Summary(), Run: report.Seed{Fingerprint: o.Fingerprint()}}, ""
	}
	defer h.state.rewind(h.state.get())
	if job.Until > 0 {
		h.sweep.Until = time.UnixMilli(job.Until)
	}
	r := h.runner.timedRun(h.t, input{Run: report.Run{Seed: job.Seed}})
	if r.result.CutOff != "" {
		return &r.result, ""
	}
	h.console.printLine(h.t, r)
	if r.result.Run.Verdict == report.Failed {
		r.result.LogTail = logTail(r.out)
		for _, f := range r.out.Failures {
			if f.Kind == event.Leak && !h.runner.lists(cause.Of(&f)) {
				h.runner.listed = append(h.runner.listed, cause.Of(&f))
			}
		}
	}
	// The results that a race build has ahead of the sweep are dropped when its share ends.
	if r.result.Run.Verdict == report.Failed && h.opts.Tool == nil && h.set.Race == 0 {
		announcement = h.test.Name + ": " + h.reporter.newReport(r).Announcement()
	}
	return &r.result, announcement
}
