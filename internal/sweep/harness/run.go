package harness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/check/appeal"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/coverage"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// A runner turns inputs into outcomes.
type runner struct {
	*session
	console *console
	sim     trial.Simulation
	meter   coverage.Meter
	appeals appeal.Settler
	opening *opening // or nil

	serving  bool            // this process is a worker
	listed   []cause.Symptom // as far as the worker knows
	memory   int64           // of the worker's current job, or 0
	outgrown bool            // a run has needed more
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

	settled trial.Input // of out, after its appeals

	unrelated bool // its failure turned up in the search for another, saved one
}

// executeOnce runs a seed; every run goes through it. What the body reports through testing.T becomes
// part of the outcome and does not affect the test's status.
func (rn *runner) executeOnce(seed uint64, req trial.Request) (o *trial.Outcome, logged string) {
	before, parallel := rn.state.set(status{}), len(*rn.state.parallel)
	var log tap
	if rn.opts.Hooks != nil {
		draws := req.Draws
		req.Hooks = *rn.opts.Hooks
		req.Draws = draws
	}
	req.Calls = cmp.Or(req.Calls, &rn.calls)
	req.Memory = rn.memory
	if !deadline.IsZero() {
		req.Loading = loadUntimed
	}
	if rn.opts.Expect != nil || rn.opts.Tool != nil { // a later failure may become the first: see revealPanic
		req.Extent = trial.Whole
	}
	if req.Reseed != nil {
		seed = req.Reseed(seed)
	}
	if rn.opts.Known != nil {
		req.Known = rn.opts.known
	}
	log.known = req.Known
	starting := req.Starting
	req.Starting = func(r trial.Running) {
		if log.run != nil { // the world starts again, and its first attempt does not count
			rn.state.rewind(status{logged: before.logged})
			log = tap{known: log.known}
		}
		if log.run = r; starting != nil {
			starting(r)
		}
	}
	sweep.Simulating(rn.t.Name())
	restore := rn.state.isolate(log.filter, log.watch)
	o = rn.sim.Run(seed, req)
	restore()
	if rn.memory > 0 && o.MemoryLimit == rn.memory {
		rn.outgrown = true
	}
	for _, line := range log.held {
		fmt.Fprint(rn.t.Output(), string(line))
	}
	after := rn.state.set(before)
	logged = rn.state.since(before)
	if len(*rn.state.parallel) > parallel { // package testing would wait for them forever
		*rn.state.parallel = (*rn.state.parallel)[:parallel]
		o.Fail(event.Failure{Kind: event.ToolError, Message: "t.Parallel was called in a world: such a subtest waits until the test has ended, which waits for the world; leave it out"})
	}
	switch {
	case after.failed:
		log.fail(o, logged)
	case len(o.Ignored) > 0:
		for _, f := range o.Ignored {
			o.Fail(f)
		}
	case len(o.Failures)+len(o.SetAside) > 0:
	case after.skipped:
		o.Skipped = true
	case !o.Returned && !o.Abandoned:
		o.Fail(event.Failure{Kind: event.EarlyExit, Message: "body ended early, by runtime.Goexit"})
	}
	if o.EndKnown(); len(o.Failures) > 0 {
		for i := 0; i < len(o.Failures) && rn.opts.Tool == nil; i++ {
			o.Failures[i].HideSecrets()
		}
		// Existing patterns of ExpectFailure and baselines of hunts name the failure that was recorded first.
		if !rn.expects(o.Failures[0]) && rn.opts.Tool == nil {
			event.SortFailures(o.Failures)
		}
		rn.revealPanic(o)
		expected := rn.expects(o.Failures[0])
		o.Expected, o.Known = o.Known || expected, o.Known && !expected
	}
	return o, logged
}

// revealPanic makes an unexpected, unrecovered panic the first failure of a run that has failed as
// expected.
func (rn *runner) revealPanic(o *trial.Outcome) {
	if o.Known || !rn.expects(o.Failures[0]) {
		return
	}
	i := slices.IndexFunc(o.Failures, func(f event.Failure) bool {
		return f.Kind == event.Panic && !f.Recovered && !rn.expects(f)
	})
	if i < 0 {
		return
	}
	o.Notes = append(o.Notes, "the expected failure came first; if the panic follows from it, add the panic to the pattern of dst.ExpectFailure: "+cause.Summary(o.Failures[0].Message))
	o.Failures = o.Failures[i:]
}

// execute returns the run that counts for a seed, once its appeals are settled. Of its input, it has
// only the start time.
//
//dst:ignore wallclock outside of worlds
func (rn *runner) execute(seed uint64, req trial.Request) *run {
	r := new(run)
	before := rn.state.get()
	rn.appeals.Settle(seed, req, func(seed uint64, req trial.Request) *trial.Outcome {
		rn.state.dropLog(before) // that of a replaced run
		r.start, r.settled = req.Start, req.Input
		began := time.Now()
		r.out, r.logged = rn.executeOnce(seed, req)
		r.took = time.Since(began)
		return r.out
	})
	if focus := &req.Focus; focus.Kind != "" && !focus.Alone && r.out.Failed() {
		focus.Alone = true
		if focus.Excludes(&r.out.Failures[0]) {
			rn.state.dropLog(before)
			return rn.execute(seed, req)
		}
	}
	return r
}

// control makes a run that is only evidence about another, and discards what the body logs.
func (rn *runner) control(seed uint64, req trial.Request) *trial.Outcome {
	defer rn.state.buffer()()
	defer rn.state.rewind(rn.state.get())
	o, _ := rn.executeOnce(seed, req)
	return o
}

// rerun runs a seed and discards what the body logs.
func (rn *runner) rerun(seed uint64, in trial.Input) *trial.Outcome {
	return rn.observe(seed, trial.Request{Input: in})
}

// observe is like rerun, for a run that is recorded or has hooks.
func (rn *runner) observe(seed uint64, req trial.Request) *trial.Outcome {
	defer rn.state.buffer()()
	defer rn.state.rewind(rn.state.get())
	before := cpu.Total()
	o := rn.execute(seed, req).out
	o.CPU = cpu.Total() - before
	return o
}

// firstRun runs an input with the checks and recordings that the user requested.
//
//dst:ignore wallclock outside of worlds
func (rn *runner) firstRun(t *testing.T, in input) *run {
	set := rn.set
	if in.file != nil || rn.fuzzing { // these files are about a seed's own run
		set.Trace, set.Pcap, set.Compare = "", "", ""
	}
	if rn.fuzzing { // inputs share seeds and names
		set.Events = ""
	}
	if in.again {
		set.Trace, set.Events, set.Compare, set.Verbose, set.Stop = "", "", "", 0, setting.Unset
	}
	req := trial.Request{Input: rn.request(in)}
	req.Trace, req.Events = rn.opts.Twice || set.Trace != "", set.Events != "" || set.Compare != ""
	req.Packets, req.Live = set.Pcap != "", set.Verbose >= 2
	req.Points = rn.collectsPoints() && in.file == nil
	if set.Stop != setting.Unset {
		req.Stop = new(set.Stop)
	}
	if rn.opts.Expect != nil || rn.opts.Known != nil { // the log has to be captured to be matched
		defer rn.state.buffer()()
	}
	start, before, failed := time.Now(), rn.state.get(), t.Failed()
	if rn.opts.Hooks != nil {
		req.Vary = rn.opts.Hooks.Vary
	}
	var asked []sweep.Question
	if rn.mayPresume(in, req) {
		req.Listed = func(f *event.Failure) bool {
			symptom := cause.Of(f)
			asked = append(asked, sweep.Question{Symptom: symptom, Listed: rn.lists(symptom)})
			return asked[len(asked)-1].Listed
		}
	}
	if !rn.serving {
		req.Reports = func(f *event.Failure) bool { return in.again || in.file != nil || rn.sweep.IsNew(cause.Of(f)) }
	}
	var r *run
	points := rn.tally(in.Seed, req, func() *trial.Outcome {
		r = rn.execute(in.Seed, req)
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
		rn.state.rewind(before)
	}
	if races := racesOfWorker(); len(races) > 0 || t.Failed() && !failed {
		rn.failForRaces(o, races)
	}
	if !o.Skipped && !o.Runaway && !o.Abandoned {
		if err := rn.inspect(r, &set); err != nil {
			o.Fail(event.Failure{Kind: event.ToolError, Message: err.Error()})
		}
	}
	if o.Expected = o.Expected && len(o.Failures) == 0; o.Expected {
		o.Failures = expected
	}
	o.Known = o.Known && o.Expected
	r.result = sweep.Result{Run: report.SeedOf(o, in.file != nil), Probes: o.Probes, Points: points, Faults: o.Faults, Work: o.Work, Took: time.Since(start)}
	r.result.OwnSteps = o.BodySteps - min(o.BatchSteps, o.BodySteps)
	r.result.LongestWait = o.LongestWait
	r.result.Busy = o.Busy
	r.result.Asked = asked
	if !rn.fuzzing { // see noticeUncounted
		r.result.Notices = o.Notices
	}
	rn.noteOpening(r)
	return r
}

// lists reports whether an earlier seed of the sweep has had a symptom.
func (rn *runner) lists(c cause.Symptom) bool {
	if rn.serving {
		return slices.ContainsFunc(rn.listed, c.Same)
	}
	return slices.ContainsFunc(rn.sweep.Listed(), c.Same)
}

// mayPresume reports whether a run may rely on the earlier seeds of its sweep. One that is compared with another may not.
func (rn *runner) mayPresume(in input, req trial.Request) bool {
	isPlainSeed := in.file == nil && !in.again && !rn.fuzzing
	isCompared := req.Trace || req.Events
	return isPlainSeed && !isCompared && rn.opts.Tool == nil
}

// runAgain repeats the first run of an input, and discards what the body logs.
func (rn *runner) runAgain(in input) *run {
	defer rn.state.buffer()()
	defer rn.state.rewind(rn.state.get())
	in.again = true
	return rn.firstRun(rn.t, in)
}

// confirm runs an input that has failed in a rerun. If it does not fail again, that is its failure.
func (rn *runner) confirm(t *testing.T, in input) *run {
	r := rn.firstRun(t, in)
	if o := r.out; !o.Failed() {
		o.Failures, o.Expected, o.Known = nil, false, false
		comparison := rn.compareRuns(in.Seed, rn.request(r.input))
		o.Diverged(fmt.Errorf("%w\n%s", diagnose.ErrNotReproduced, comparison), "")
		r.result.Run = report.SeedOf(o, true)
	}
	return r
}

// inspect compares a run with others and writes its artifacts.
func (rn *runner) inspect(r *run, set *setting.Settings) error {
	o := r.out
	if rn.opts.Twice {
		// This run has no other recordings, which shows that they change nothing.
		other := rn.observe(r.Seed, trial.Request{Input: rn.request(r.input), Record: trial.Record{Trace: true}})
		if d := o.Trace().Diff(other.Trace()); d != nil {
			o.Diverged(d, "")
		} else if a, b := o.Fingerprint(), other.Fingerprint(); a != b {
			o.Diverged(fmt.Errorf("two runs of one seed have the fingerprints %#x and %#x, though their steps are the same", a, b), "")
		}
	}
	var errs [4]error
	if set.Trace != "" {
		errs[0] = rn.test.CompareTrace(set.Trace, o)
	}
	if set.Pcap != "" {
		r.packets, errs[1] = rn.test.WritePackets(set.Pcap, o)
	}
	rn.label(r.input, o)
	if set.Compare != "" {
		var difference string
		if difference, errs[2] = artifact.CompareEvents(set.Compare, o.Events); errs[2] == nil {
			rn.console.show(difference)
		}
	}
	if set.Events != "" {
		errs[3] = artifact.WriteEvents(set.Events, sweep.CountEvents(set.Events), o.Events)
	}
	return errors.Join(errs[:]...)
}

// label says in a run's events, if it has any, which run they are from.
func (rn *runner) label(in input, o *trial.Outcome) {
	if o.Events != nil {
		commands := rn.commandsOf(in)
		o.Events.Head = event.Head{
			Package: testbin.Package(), Test: rn.test.Name, Call: rn.test.Call, Seed: in.Seed, Saved: in.file != nil,
			Rerun: commands.Rerun, Debug: commands.Debug,
			Fingerprint: fmt.Sprintf("%#016x", o.Fingerprint()), Steps: o.Steps(), Schedule: o.Strategy(), End: o.Elapsed(),
		}
	}
}
