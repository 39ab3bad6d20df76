// Package sweep runs a test under many seeds, and tells what came of it: which seeds there are
// and who runs them (parts of machines, worker processes), how far it has come, and of a
// failure why it happened, in the smallest run that still has it.
//
// What a run is, it does not know: that is a [Simulation], which package dst has. Beside the
// test's own log, all that the two tell each other is a [Request] and an [Outcome].
package sweep

import (
	"fmt"
	"iter"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

type Simulation = trial.Simulation

// Options are what a test says about its seeds.
type Options struct {
	Seeds    uint64 // to run when nobody asked for others
	Twice    bool   // each, and compare the runs
	Missed   bool   // probes are no failure
	Cgo      bool   // hosts may call C: a run may be another one elsewhere
	Schedule string // how the next goroutine is chosen; "" is as the seed says

	Expect *regexp.Regexp // the failure that some seed must have, or nil
}

// Run runs the simulation under the seeds that were asked for, each as a subtest of t.
func Run(t *testing.T, sim Simulation, o Options) {
	t.Helper()
	r := newRunner(t, sim, o)
	spans, err := r.chooseSeeds()
	if err != nil {
		t.Fatalf("dst: %v", err)
	}
	if j, ok := readJob(); ok {
		if j.test == t.Name() && j.call == r.call {
			r.work(t, j)
		}
		return
	}
	if o.Expect == nil {
		r.loadSaved(t)
	}
	switch {
	case !r.verifies:
	case len(r.saved) > 0:
		spans = r.freshSeeds()
	default:
		notice("-dst.verify: tests without saved failures have nothing to verify, and ran their usual seeds")
	}
	r.sweep = sweeps.begin(t.Name(), r.command(), spans)
	nextSaved := r.resume(t)
	t.Cleanup(func() { sweeps.set(r.sweep, over, r.sweep.seed) })
	if r.mutates && o.Expect == nil {
		r.runMutations(t, spans)
		return
	}
	if o.Expect == nil { // failing runs end early, so they miss probes
		defer r.tellProbes(t)
	}
	if !askedOneSeed() || r.verifies {
		r.runSaved(t, nextSaved)
	}
	if err := r.plan(); err != nil {
		t.Fatalf("dst: %v", err)
	}
	defer r.saveRates(t)
	defer r.emitSweep()
	defer r.dismiss()
	defer r.progress.clear()
	// A range loop would put the iterator between t.Helper's frames and the user's call of Run.
	next, stop := iter.Pull(eachSeed(r.sweep.left()))
	defer stop()
	for seed, ok := next(); ok && (r.matched == 0 || r.exhaustive); seed, ok = next() {
		if why := r.stops(); why != "" {
			t.Errorf("dst: stopped %s\n%s", why, r.sweep)
			return
		}
		r.next(t, seed)
		r.progress.show(r.sweep)
	}
	r.summarize(t)
	r.conclude(t)
}

// conclude gives the verdict on a sweep that ran to its end.
func (r *runner) conclude(t *testing.T) {
	t.Helper()
	switch {
	case len(r.sweep.seeds) == 0 && len(r.saved) == 0:
		notice("tests with no seeds to run and no saved failures were skipped")
		fallthrough
	case r.skipped > 0 && r.skipped == r.ran:
		r.flags.set(Verdict{failed: t.Failed(), skipped: true})
	case r.c.Expect != nil && r.ran > 0:
		r.checkExpected(t)
	case t.Failed():
	case r.rarest != nil && r.ran == count(r.sweep.seeds):
		r.notice(t, r.rarest.verified())
	case r.requested && r.ran > 1:
		r.say(fmt.Sprintf("%d of %d seeds passed", r.ran-r.skipped, r.ran), t.Log)
	}
}

// next runs a seed, or takes the outcome from a worker.
func (r *runner) next(t *testing.T, seed uint64) {
	t.Helper()
	there := r.elsewhere(seed)
	if there != nil && there.Failed == "" && (!there.Expected || r.matched > 0) {
		r.accept(t, there)
		return
	}
	t.Run("seed="+strconv.FormatUint(seed, 10), func(t *testing.T) {
		t.Helper()
		failed := r.failed
		r.run(t, seed)
		if there != nil && there.Failed != "" && r.failed == failed {
			r.onlyThere(t, there)
		}
	})
}

// stops tells what keeps the next seed from running, or "".
func (r *runner) stops() string {
	if r.failed > 0 && testFlag("failfast") == "true" {
		return "by -failfast"
	}
	if r.sweep.crashes >= maxCrashes {
		return fmt.Sprintf("after %d seeds ended the test process", maxCrashes)
	}
	if r.runaway {
		return "after a seed exceeded a resource limit"
	}
	if end, ok := r.t.Deadline(); ok && time.Until(end) < time.Second+r.longest { //dst:ignore wallclock outside of worlds
		return "before go test's -timeout ends the process"
	}
	return ""
}

// A runner runs the seeds of one test.
type runner struct {
	t         *testing.T // that Run was called with
	sim       Simulation
	c         Options
	level     int  // of -dst.v
	checked   bool // -dst.check
	scheduled bool // -dst.schedule
	failed    int  // seeds so far
	skipped   uint64
	flags     *Flags // of t
	sweep     *sweep
	longest   time.Duration        // that a seed took
	saved     []*saved             // the failures that earlier sweeps saved
	rarest    *rate                // that -dst.verify has to rule out, or nil
	spare     time.Duration        // for making failures smaller
	reruns    bool                 // failures may be run again
	stop      []time.Duration      // at which a debugger is to stop
	found     map[event.Key]*found // by their causes, the failures that were
	call      int                  // of Run by this test, from 0
	own       uint64               // seeds that run in this process before workers have the others
	workers   int                  // at most
	dealt     *workers             // or nil
	progress  progress
	causes    []*cause // of failures
	bytes     []byte   // of a fuzzing engine

	mutates    bool   // -dst.mutate
	verifies   bool   // -dst.verify
	requested  bool   // a flag or the environment chose the seeds
	exhaustive bool   // all seeds run even after an expected failure
	runaway    bool   // a seed exceeded a resource limit
	ran        uint64 // seeds that this process or its workers ran, skipped ones included
	matched    uint64 // seeds with the expected failure
}

// running is held while a world runs.
var running sync.Mutex

// run runs one seed, whose subtest is t, and tells how that went.
func (r *runner) run(t *testing.T, seed uint64) {
	t.Helper()
	running.Lock()
	defer running.Unlock()
	sweeps.set(r.sweep, runs, seed)
	r.emit(report.Entry{Started: &seed})
	start := time.Now() //dst:ignore wallclock outside of worlds
	w, skipped, logged := r.judge(t, seed, nil)
	r.longest = max(r.longest, time.Since(start)) //dst:ignore wallclock outside of worlds
	sweeps.probed(r.sweep, w.Probes)
	r.ran++
	switch {
	case len(w.Failures) > 0:
		r.runaway = w.Runaway
		r.failed++
		r.count(w)
		sweeps.fail(r.sweep, seed)
	case skipped:
		r.skipped++
	}
	sweeps.set(r.sweep, pauses, seed)
	r.line(t, w, skipped)
	r.emit(report.Entry{Ended: w.result()})
	if w.CaptureErr != nil {
		r.notice(t, w.CaptureErr.Error())
	}
	switch {
	case len(w.Failures) > 0 && r.settled(w):
		r.tellAgain(t, w)
	case len(w.Failures) > 0:
		r.tell(t, w, seedFlag(seed), nil)
	case w.expected != nil:
		r.foundExpected(t, w)
	case skipped:
		t.Skip("t.Skip was called under this seed\n" + logged)
	}
}

// line tells of a run in a line, if that was asked for.
func (r *runner) line(t *testing.T, w *Outcome, skipped bool) {
	if r.level < 1 {
		return
	}
	result := "ok"
	switch {
	case len(w.Failures) > 0:
		result = "FAIL"
	case w.expected != nil:
		result = "ok (expected failure)"
	case skipped:
		result = "skip"
	}
	if doubts := r.doubts(w); doubts != "" {
		result += " (may differ elsewhere: " + doubts + ")"
	}
	fmt.Fprintf(os.Stdout, "seed=%d fingerprint=%#016x steps=%d virtual=%v %s\n", w.Seed(), w.Fingerprint(), w.Steps(), w.Elapsed(), result)
	for _, gap := range w.Gaps {
		t.Logf("not simulated: %s", gap)
	}
}

// judge runs the world of a seed, and finds what is wrong with it. Skipped reports whether
// the test is not for this seed, and logged is what it wrote to its log. Plan is that of a saved
// failure, or nil.
func (r *runner) judge(t *testing.T, seed uint64, plan *sched.Plan) (w *Outcome, skipped bool, logged string) {
	if r.c.Expect != nil { // what t.Error logs has to be captured to be matched
		defer r.flags.silence()()
	}
	before := r.flags.Get()
	twice := r.c.Twice || r.checked
	traces, _ := tracing.value()
	captures, _ := capturing.value()
	events, _ := recording.value()
	other, _ := comparing.value()
	seeds := seedFlag(seed)
	if plan != nil { // these files are about the seed's own run
		seeds, traces, captures, other = keptSeeds, "", "", ""
	}
	if r.bytes != nil { // the inputs of a fuzz test share seeds and names
		traces, captures, events, other = "", "", "", ""
	}
	w, skipped, logged = r.once(t, seed, Request{
		Plan:  plan,
		Trace: twice || traces != "", Events: events != "" || other != "", Packets: captures != "", Stop: r.stop, Live: r.level >= 2,
	})
	if r.excuse(w); w.expected != nil {
		r.flags.forget(before)
	}
	if skipped || w.Runaway {
		return w, skipped, logged
	}
	if twice {
		other := r.again(t, seed, Request{Plan: plan, Trace: true}) // a capture changes nothing, and this shows it
		w.compare(other)
	}
	if traces != "" {
		r.compareFile(traces, w)
	}
	if captures != "" {
		r.writeCapture(captures, w)
	}
	if other != "" {
		r.compareEvents(t, other, w)
	}
	if events != "" {
		r.writeEvents(events, w, seeds)
	}
	return w, skipped, logged
}

// once runs a seed and finds what is wrong with it.
func (r *runner) once(t *testing.T, seed uint64, how Request) (w *Outcome, skipped bool, logged string) {
	before, waiting, failed := r.flags.set(Verdict{}), len(*r.flags.sub), t.Failed()
	var returned Verdict
	how.Returned, how.Schedule, how.Bytes = func() { returned = r.flags.Get() }, r.c.Schedule, r.bytes
	reattach := r.flags.detach()
	w = &Outcome{Outcome: r.sim.Run(seed, how)}
	reattach()
	told := r.flags.set(before)
	if w.Returned {
		told = returned
	}
	logged = r.flags.since(before)
	skipped = told.skipped && !told.failed && len(w.Failures) == 0
	if r.flags.parallel(waiting) > waiting { // package testing would wait for them without end
		w.Fail("t.Parallel was called in a world: such a subtest waits until the test has ended, which waits for the world; leave it out", "")
	}
	switch {
	case told.failed:
		w.Fail(failedByT, logged)
	case len(w.Failures) > 0:
	case t.Failed() && !failed: // a data race: package testing has said so
		w.Fail("the race detector or package testing found the failure that is told above", "")
	case w.exited() && !skipped && !w.Abandoned:
		w.Fail("body ended early, by runtime.Goexit", "")
	}
	w.Skipped, w.Expected = skipped, r.expects(w)
	return w, skipped, logged
}

// doubts tells what may have made the run another one than its seed gives elsewhere.
func (r *runner) doubts(w *Outcome) string {
	slow := w.Slow()
	switch {
	case !r.c.Cgo:
		return slow
	case slow == "":
		return "hosts may call C"
	}
	return slow + "; hosts may call C"
}

// exited tells whether body ended by runtime.Goexit, as t.FailNow and t.SkipNow
// end it, and not by a failure of the world.
func (w *Outcome) exited() bool { return !w.Returned && len(w.Failures) == 0 }

// compare fails the seed if the other run of it differs.
func (w *Outcome) compare(other *Outcome) {
	if d := w.Trace().Diff(other.Trace()); d != nil {
		w.parted(d, "")
	} else if a, b := w.Fingerprint(), other.Fingerprint(); a != b {
		w.Fail(fmt.Sprintf("two runs of one seed have the fingerprints %#x and %#x, though their steps are the same", a, b), "")
	}
}

func (w *Outcome) parted(d *sched.Divergence, note string) {
	text, rest, _ := strings.Cut(d.Error(), "\n")
	w.Fail(text+note, strings.TrimPrefix(rest, "\n"))
}
