package harness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// running is held while a world runs.
var running sync.Mutex

// skip skips the subtest of a run. It prints no source line, which would take a call of t.Helper
// at every level for every seed.
func skip(t *testing.T, logged string) {
	fmt.Fprint(t.Output(), "t.Skip was called under this seed\n", logged)
	t.SkipNow()
}

// An input determines a run: a seed, possibly with a saved plan or the bytes of a fuzzing engine.
type input struct {
	report.Run
	file      *saved.Failure
	variation int          // of the file's scenario, from 1; 0 for the saved run
	searched  bool         // the seed is from a search for the file's failure
	thorough  bool         // see trial.Mode.Thorough
	again     bool         // it has run before, and has written its files
	aimed     *trial.Input // has the plan and the scenario of that search, if it was at the file's points
	ignore    string       // see trial.Mode.Ignore
	bytes     []byte
	start     time.Duration // see trial.Hooks.Vary
	former    bool          // it is a fuzz input that needs trial.Mode.FormerNumbers
	tidy      bool          // likewise, trial.Mode.Tidy
}

// A run is the first run of an input, which decides its verdict.
type run struct {
	input
	out     *trial.Outcome
	result  sweep.Result
	took    time.Duration // without the runs of its appeals
	logged  string        // through testing.T
	packets string        // the path of the capture, or ""
	note    string        // on what became of a saved failure, or ""

	checkpoint *shrink.Checkpoint // of its diagnosis, while that is postponed
	unrelated  bool               // its failure turned up in the search for another, saved one
}

// request returns what reproduces the run of an input.
func (h *harness) request(in input) trial.Input {
	if in.file == nil {
		mode := h.opts.Mode
		mode.Start = in.start
		mode.FormerNumbers = in.former
		mode.FormerChaos = in.former
		mode.Tidy = in.tidy
		mode.Ignore = in.ignore
		return trial.Input{Mode: mode, Bytes: in.bytes}
	}
	req := trial.Input{Mode: in.file.Mode, Plan: in.file.Plan, Scenario: in.file.Scenario}
	if in.file.Version == 1 { // has no schedule
		req.Mode = h.opts.Mode
		req.Profile = in.file.Profile
	}
	req.FormerNumbers = in.file.FormerNumbers && in.Seed == in.file.Seed
	req.FormerChaos = in.file.FormerChaos && in.Seed == in.file.Seed
	req.Tidy = in.file.Tidy && in.Seed == in.file.Seed
	req.Thorough = in.thorough
	req.Ignore = in.ignore
	if in.aimed != nil {
		req.Plan = in.aimed.Plan
		req.Scenario = in.aimed.Scenario
	} else if in.searched {
		req.Plan, req.Scenario = nil, nil
	} else if in.variation > 0 {
		req.Plan, req.Scenario = shrink.Variation(*req.Plan, req.Scenario, in.variation)
	}
	return req
}

// executeOnce runs a seed; every run goes through it. What the body reports through testing.T becomes
// part of the outcome and does not affect the test's status.
func (h *harness) executeOnce(seed uint64, req trial.Request) (o *trial.Outcome, logged string) {
	before, parallel := h.state.set(status{}), len(*h.state.parallel)
	var atReturn status
	var errorsAtReturn int
	var log tap
	if h.opts.Hooks != nil {
		draws := req.Draws
		req.Hooks = *h.opts.Hooks
		req.Draws = draws
	}
	if !deadline.IsZero() {
		req.Loading = loadUntimed
	}
	if h.opts.Expect != nil || h.opts.Tool != nil { // a later failure may become the first: see revealPanic
		req.Extent = trial.Whole
	}
	if req.Reseed != nil {
		seed = req.Reseed(seed)
	}
	if h.opts.Known != nil || req.Ignore != "" {
		req.Known = h.opts.knownOrIn(req.Ignore)
		log.known = req.Known
	}
	starting := req.Starting
	req.Returned = func() { atReturn, errorsAtReturn = h.state.get(), len(log.errors) }
	req.Starting = func(r trial.Running) {
		if log.run != nil { // the world starts again, and its first attempt does not count
			h.state.rewind(status{logged: before.logged})
			log = tap{known: log.known}
		}
		if log.run = r; starting != nil {
			starting(r)
		}
	}
	sweep.Simulating(h.t.Name())
	restore := h.state.isolate(log.filter, log.watch)
	o = h.sim.Run(seed, req)
	restore()
	for _, line := range log.held {
		fmt.Fprint(h.t.Output(), string(line))
	}
	after := h.state.set(before)
	if o.Returned {
		if after.failed != atReturn.failed || len(log.errors) > errorsAtReturn {
			o.Notices.Add(notice.LateError.With())
		}
		after, log.errors = atReturn, log.errors[:errorsAtReturn]
	}
	logged = h.state.since(before)
	if len(*h.state.parallel) > parallel { // package testing would wait for them forever
		*h.state.parallel = (*h.state.parallel)[:parallel]
		o.Fail(event.Failure{Kind: event.ToolError, Message: "t.Parallel was called in a world: such a subtest waits until the test has ended, which waits for the world; leave it out"})
	}
	switch {
	case after.failed:
		log.fail(o, logged)
	case len(o.Failures)+len(o.SetAside) > 0:
	case after.skipped:
		o.Skipped = true
	case !o.Returned && !o.Abandoned:
		o.Fail(event.Failure{Kind: event.EarlyExit, Message: "body ended early, by runtime.Goexit"})
	}
	if o.EndKnown(); len(o.Failures) > 0 {
		// Existing patterns of ExpectFailure and baselines of hunts name the failure that was recorded first.
		if !h.expects(o.Failures[0]) && h.opts.Tool == nil {
			event.SortFailures(o.Failures)
		}
		h.revealPanic(o)
		expected := h.expects(o.Failures[0])
		o.Expected, o.Known = o.Known || expected, o.Known && !expected
	}
	return o, logged
}

// expects reports whether a failure matches ExpectFailure.
func (h *harness) expects(f event.Failure) bool {
	return h.opts.Expect != nil && f.Matches(h.opts.Expect.MatchString)
}

// revealPanic makes an unexpected, unrecovered panic the first failure of a run that has failed as
// expected.
func (h *harness) revealPanic(o *trial.Outcome) {
	if o.Known || !h.expects(o.Failures[0]) {
		return
	}
	i := slices.IndexFunc(o.Failures, func(f event.Failure) bool {
		return f.Kind == event.Panic && !f.Recovered && !h.expects(f)
	})
	if i < 0 {
		return
	}
	o.Notes = append(o.Notes, "the expected failure came first; if the panic follows from it, add the panic to the pattern of dst.ExpectFailure: "+text.FirstLine(o.Failures[0].Message))
	o.Failures = o.Failures[i:]
}

// execute returns the run that counts for a seed, once its appeals are settled. Of its input, it has
// only the start time.
//
//dst:ignore wallclock outside of worlds
func (h *harness) execute(seed uint64, req trial.Request) *run {
	r := new(run)
	before := h.state.get()
	h.appeals.Settle(seed, req, func(seed uint64, req trial.Request) *trial.Outcome {
		h.state.dropLog(before) // that of a replaced run
		r.start = req.Start
		began := time.Now()
		r.out, r.logged = h.executeOnce(seed, req)
		r.took = time.Since(began)
		return r.out
	})
	return r
}

// control makes a run that is only evidence about another, and discards what the body logs.
func (h *harness) control(seed uint64, req trial.Request) *trial.Outcome {
	defer h.state.buffer()()
	defer h.state.rewind(h.state.get())
	o, _ := h.executeOnce(seed, req)
	return o
}

// rerun runs a seed and discards what the body logs.
func (h *harness) rerun(seed uint64, in trial.Input) *trial.Outcome {
	return h.observe(seed, trial.Request{Input: in})
}

// observe is like rerun, for a run that is recorded or has hooks.
func (h *harness) observe(seed uint64, req trial.Request) *trial.Outcome {
	defer h.state.buffer()()
	defer h.state.rewind(h.state.get())
	before := cpu.Total()
	o := h.execute(seed, req).out
	o.CPU = cpu.Total() - before
	return o
}

// firstRun runs an input with the checks and recordings that the user requested.
//
//dst:ignore wallclock outside of worlds
func (h *harness) firstRun(t *testing.T, in input) *run {
	set := h.set
	if in.file != nil || h.fuzzing { // these files are about a seed's own run
		set.Trace, set.Pcap, set.Compare = "", "", ""
	}
	if h.fuzzing { // inputs share seeds and names
		set.Events = ""
	}
	if in.again {
		set.Trace, set.Events, set.Compare, set.Verbose, set.Stop = "", "", "", 0, setting.Unset
	}
	req := trial.Request{Input: h.request(in)}
	req.Trace, req.Events = h.opts.Twice || set.Trace != "", set.Events != "" || set.Compare != ""
	req.Packets, req.Live = set.Pcap != "", set.Verbose >= 2
	req.Points = h.collectsPoints() && in.file == nil
	if set.Stop != setting.Unset {
		req.Stop = new(set.Stop)
	}
	if h.opts.Expect != nil || h.opts.Known != nil { // the log has to be captured to be matched
		defer h.state.buffer()()
	}
	start, before, failed := time.Now(), h.state.get(), t.Failed()
	if h.opts.Hooks != nil {
		req.Vary = h.opts.Hooks.Vary
	}
	var r *run
	points := h.tally(in.Seed, req, func() *trial.Outcome {
		r = h.execute(in.Seed, req)
		return r.out
	})
	in.start = r.start
	r.input = in
	o := r.out
	selectsProfile := req.Profile != "" && in.file == nil
	if selectsProfile && req.Profile != o.Faults.Profile && o.Returned {
		o.Notices.Add(chaos.ExplainProfile(req.Profile, o.Faults.Profile))
	}
	// An expected failure must not hide those that are found from here on.
	var expected []event.Failure
	if o.Expected {
		expected, o.Failures = o.Failures, nil
		h.state.rewind(before)
	}
	if races := racesOfWorker(); len(races) > 0 || t.Failed() && !failed {
		h.failForRaces(o, races)
	}
	if !o.Skipped && !o.Runaway && !o.Abandoned {
		if err := h.inspect(r, &set); err != nil {
			o.Fail(event.Failure{Kind: event.ToolError, Message: err.Error()})
		}
	}
	if o.Expected = o.Expected && len(o.Failures) == 0; o.Expected {
		o.Failures = expected
	}
	o.Known = o.Known && o.Expected
	r.result = sweep.Result{Run: report.SeedOf(o, in.file != nil), Probes: o.Probes, Points: points, Faults: o.Faults, Took: time.Since(start)}
	r.result.OwnSteps = o.BodySteps - min(o.BatchSteps, o.BodySteps)
	r.result.LongestWait = o.LongestWait
	r.result.Busy = o.Busy
	if !h.fuzzing { // see noticeUncounted
		r.result.Notices = o.Notices
	}
	h.noteOpening(r)
	return r
}

// inspect compares a run with others and writes its artifacts.
func (h *harness) inspect(r *run, set *setting.Settings) error {
	o := r.out
	if h.opts.Twice {
		// This run has no other recordings, which shows that they change nothing.
		other := h.observe(r.Seed, trial.Request{Input: h.request(r.input), Record: trial.Record{Trace: true}})
		if d := o.Trace().Diff(other.Trace()); d != nil {
			o.Diverged(d, "")
		} else if a, b := o.Fingerprint(), other.Fingerprint(); a != b {
			o.Diverged(fmt.Errorf("two runs of one seed have the fingerprints %#x and %#x, though their steps are the same", a, b), "")
		}
	}
	var errs [4]error
	if set.Trace != "" {
		errs[0] = h.test.CompareTrace(set.Trace, o)
	}
	if set.Pcap != "" {
		r.packets, errs[1] = h.test.WritePackets(set.Pcap, o)
	}
	h.label(r.input, o)
	if set.Compare != "" {
		var difference string
		if difference, errs[2] = artifact.CompareEvents(set.Compare, o.Events); errs[2] == nil {
			h.show(difference)
		}
	}
	if set.Events != "" {
		errs[3] = artifact.WriteEvents(set.Events, sweep.CountEvents(set.Events), o.Events)
	}
	return errors.Join(errs[:]...)
}

// label says in a run's events, if it has any, which run they are from.
func (h *harness) label(in input, o *trial.Outcome) {
	if o.Events != nil {
		commands := h.commandsOf(in)
		o.Events.Head = event.Head{
			Package: testbin.Package(), Test: h.test.Name, Call: h.test.Call, Seed: in.Seed, Saved: in.file != nil,
			Rerun: commands.Rerun, Debug: commands.Debug,
			Fingerprint: fmt.Sprintf("%#016x", o.Fingerprint()), Steps: o.Steps(), Schedule: o.Strategy(), End: o.Elapsed(),
		}
	}
}

// commandsOf returns the commands that run an input.
func (h *harness) commandsOf(in input) testbin.Commands {
	commands := h.commands
	if h.fuzzing { // the name of the test selects the input
		return commands
	}
	if in.Saved != "" && !h.replacesFile(in) {
		commands = testbin.CommandsFor(h.t.Name()+"/"+in.Subtest(), &h.set, h.opts.Expect != nil)
	}
	flag := " " + in.Flag()
	if in.aimed != nil && h.set.Verify {
		flag = " -dst.verify"
	}
	commands.Rerun += flag
	commands.Race += flag
	commands.Debug += flag
	return commands
}

// runTest runs an input as the test t and reports the result. Remote is its result in a worker,
// or nil.
func (h *harness) runTest(t *testing.T, in input, remote *sweep.Result) *run {
	running.Lock()
	defer running.Unlock()
	h.sweep.Start(in.Run)
	r := h.timedRun(t, in)
	if in.file != nil {
		r = h.pursue(t, r)
	}
	h.doubtFormerNumbers(r)
	h.endTest(t, r, remote)
	return r
}

// runQuietly is like runTest in a subtest, but starts the subtest only if the seed does not pass.
// It reports whether the subtest has passed.
func (h *harness) runQuietly(in input) bool {
	running.Lock()
	defer running.Unlock()
	h.sweep.Start(in.Run)
	r := h.timedRun(h.t, in)
	if r.result.Run.Verdict != report.Passed {
		return h.t.Run(in.Subtest(), func(t *testing.T) { h.endTest(t, r, nil) })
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
	o := r.out
	if remote != nil {
		adoptRaces(r, remote)
	}
	if remote != nil && remote.Run.Verdict == report.Failed && r.result.Run.Verdict != report.Failed {
		o.Failures, o.Expected, o.Known = []event.Failure{unrepeated(remote)}, false, false
		r.result.Run = report.SeedOf(o, false)
	}
	r.result.Announced = remote != nil && remote.Announced
	h.end(&r.result)
	h.printLine(t, r)
	h.noticeUncounted(r)
	switch r.result.Run.Verdict {
	case report.Failed:
		testbin.FailRecorded(t)
		h.noteRunaway(r)
		h.reportFailure(t, r)
		h.reportLaterRaces(t, r)
	case report.Expected:
		h.reportExpected(t, r)
	case report.Skipped:
		skip(t, r.logged)
	}
}

// unrepeated returns the failure of a worker's run, for a seed that has then passed in this process.
func unrepeated(remote *sweep.Result) event.Failure {
	f := remote.Run.Failures[0]
	if f.Kind == event.Runaway && !remote.Busy {
		f.Detail = strings.TrimSpace(diagnose.ErrNearLimit.Error() + "\n" + f.Detail)
		return f
	}
	f.Kind, f.Detail = event.Divergence, string(remote.Output)
	f.Message += "\nbut only in another process: the test or the program depends on something outside the simulation; find it with -dst.check and -dst.trace"
	return f
}

// end records the result of a run in this process or in a worker.
func (h *harness) end(r *sweep.Result) {
	h.longest = max(h.longest, r.Took)
	h.account.seeds += r.Took
	if r.Run.Verdict == report.Passed && !r.Run.Saved {
		h.expense.add(r.Run.Seed, r.OwnSteps, r.LongestWait)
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

// serve runs a job in a worker.
func (h *harness) serve(job sweep.Job) (result *sweep.Result, announcement string) {
	if job.Rerun != nil {
		o := h.rerun(job.Seed, *job.Rerun)
		return &sweep.Result{Summary: o.Summary(), Run: report.Seed{Fingerprint: o.Fingerprint()}}, ""
	}
	defer h.state.rewind(h.state.get())
	if job.Until > 0 {
		h.sweep.Until = time.UnixMilli(job.Until)
	}
	r := h.timedRun(h.t, input{Run: report.Run{Seed: job.Seed}})
	if r.result.CutOff != "" {
		return &r.result, ""
	}
	h.printLine(h.t, r)
	// The results that a race build has ahead of the sweep are dropped when its share ends.
	if r.result.Run.Verdict == report.Failed && h.opts.Tool == nil && h.set.Race == 0 {
		announcement = h.test.Name + ": " + h.newReport(r).Announcement()
	}
	return &r.result, announcement
}
