// Package harness connects simulations to package testing. It runs the seeds that package sweep
// schedules as subtests, has their failures diagnosed, and passes the reports to the renderers.
package harness

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/appeal"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/planner"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

func init() {
	if testing.Testing() {
		setting.CompleteArgs()
		testbin.Args = os.Args
	}
	if sched.Available() && testing.Testing() {
		sweep.Supervise(checkPackage)
		_ = os.Unsetenv(rerun.Notices) // programs that the tests start print their own
	}
	if testing.Testing() {
		setting.AcceptShort()
		setting.ExplainMisspelled()
	}
}

// A harness serves one call of [Run], or one fuzz input. It runs the seeds and gives the verdict. Each of
// its parts uses only those above it.
type harness struct {
	*session
	console     *console
	runner      *runner
	reporter    *reporter
	regressions *regressions
	diagnoser   *diagnoser

	selection
	inherited bool          // an earlier call of Run has left the test failed
	quiet     bool          // nothing shows or needs the subtests of passing seeds
	replayed  bool          // a saved failure has run
	runaway   bool          // a seed exceeded a resource limit
	overruns  uint64        // seeds that have exceeded a limit without ending the sweep
	raceMark  time.Duration // the sweep's CPU time when nextRemote last returned
	cutOff    *sweep.Result // of the seed that has outlasted -dst.time, or nil
}

// harnesses maps each running *testing.T to a pointer to its number of harnesses.
var harnesses sync.Map

// newHarness ends the test if a setting is invalid.
func newHarness(t *testing.T, sim trial.Simulation, opts Options) *harness {
	t.Helper()
	sweep.RequireSimulatedDate(t)
	set, err := setting.Load()
	if err != nil {
		t.Fatalf("dst: %v", err)
	}
	if opts.Tool != nil { // it has a budget and a baseline of its own
		set.Time, set.Known = setting.Unset, nil
		set.Notices = nil
		set.Budget = setting.Unset
		set.Avoid = nil
		set.Race = 0
		set.Diagnose = ""
	} else if set.Known != nil {
		opts.Known = append(slices.Clip(opts.Known), set.Known)
	}
	if opts.Replay != nil && opts.Expect != nil {
		t.Fatal("dst: Replay does not go with ExpectFailure; to keep a reproduction that does not fail the test, use KnownFailure")
	}
	opts.Mode = opts.Avoiding(set.Avoid)
	if set.Verify || set.Points || set.Calibrate || set.Timed() || cmp.Or(set.Trace, set.Pcap, set.Events, set.Compare, set.JSON, set.Diagnose) != "" {
		testbin.BypassCache() // it does not track files outside the module, or the clock
	}
	if set.JSON == report.LogPath && !testbin.OutputShown() {
		t.Fatal("dst: -dst.json=-: go test hides the output of packages that pass; add -v, or name a file")
	}
	set.JSON = sweep.StreamPath(set.JSON)
	opts.Schedule, opts.Twice = cmp.Or(set.Schedule, opts.Schedule), opts.Twice || set.Check
	opts.Stalls = cmp.Or(set.Stalls, opts.Stalls)
	opts.Profile = cmp.Or(set.Profile, opts.Profile)
	count, _ := harnesses.LoadOrStore(t, new(atomic.Int32))
	t.Cleanup(func() { harnesses.Delete(t) })
	se := &session{
		t: t, state: stateOf(t), opts: opts, set: set,
		test:     artifact.Test{Name: t.Name(), Call: int(count.(*atomic.Int32).Add(1)) - 1},
		commands: testbin.CommandsFor(t.Name(), &set, opts.Expect != nil),
	}
	se.loadCalibration()
	h := &harness{session: se, inherited: se.test.Call > 0 && se.state.get().failed}
	h.console = &console{session: se}
	h.runner = &runner{session: se, console: h.console, sim: sim}
	h.runner.appeals = appeal.Settler{Control: h.runner.control, Mode: opts.Mode, Tool: opts.Tool != nil}
	h.reporter = &reporter{session: se, console: h.console}
	h.regressions = &regressions{
		session: se, console: h.console, runner: h.runner,
		cases: map[*report.Report]*saved.Failure{}, searches: newSearchLog(),
	}
	h.diagnoser = &diagnoser{session: se, console: h.console, runner: h.runner, reporter: h.reporter, regressions: h.regressions}
	return h
}

// begin creates the sweep with [sweep.Begin] or [sweep.New].
func (h *harness) begin(create func(sweep.Plan) *sweep.Sweep, seeds sweep.Seeds) {
	plan := sweep.Plan{Test: h.test, Seeds: seeds, Command: h.commands.Rerun, Stream: h.set.JSON}
	if seeds.Len() > 1 { // a single seed, as of a fuzz input, is never divided
		if alone, _ := sweep.Unsharded(&h.set); !alone { // the seeds that it is given are this shard's
			plan.Command += " -dst.part=1/1"
		}
	}
	if h.set.Time != setting.Unset {
		plan.Until = time.Now().Add(h.set.Time) //dst:ignore wallclock outside of worlds
	}
	plan.Budget = max(h.set.Budget, 0)
	if plan.Stream != "" && h.opts.Tool == nil {
		plan.Head = h.head(seeds)
		plan.Shard = h.shard.N
	}
	h.sweep, h.allowed = create(plan), h.timeLeft()
	h.sweep.Count.Avoided = h.opts.Avoided()
	h.pool = sweep.NewPool(h.sweep, &h.set, h.opts.Seeds)
	if h.named && h.raceBuild != "" { // only that has the failure of a seed with a data race
		h.pool.Delegate()
	}
	h.baseCPU = h.pool.CPU() - h.sweep.CPU
}

// Run runs the saved failures and the requested seeds of a simulation, each as a subtest of t.
func Run(t *testing.T, sim trial.Simulation, opts Options) {
	t.Helper()
	h := newHarness(t, sim, opts)
	h.begin(sweep.New, nil)
	watch := &cleanupWatch{se: h.session, done: make(chan struct{})}
	t.Cleanup(watch.stop)
	defer t.Cleanup(watch.start) // cleanups run in reverse order
	if test, ok := sweep.Assignment(); ok {
		if test == h.test {
			h.serveJobs()
			t.SkipNow() // the code after Run is for the test process
		}
		return
	}
	if h.set.Diagnose != "" {
		h.diagnoseResults()
		return
	}
	h.findRaceBuild()
	seeds := h.chooseSeeds()
	if opts.Expect != nil && seeds.Len() <= opts.Seeds && h.set.Workers == setting.Unset {
		h.set.Workers = 0 // they repeat the test's setup and cleanup, which could fail a passing test
	}
	h.begin(sweep.Begin, seeds)
	defer h.pool.Close()
	s := h.sweep
	t.Cleanup(func() { s.Enter(sweep.Over) })
	h.resume()
	if h.set.Calibrate {
		h.calibrate()
		return
	}
	if h.set.Mutate && opts.Expect == nil {
		h.mutate()
		return
	}
	h.beginPoints()
	h.replaySaved()
	h.recheckFindings()
	// Package testing blames a race on the subtest in which it is found.
	h.quiet = !testing.Verbose() && h.set.Verbose < 1 && !testbin.FiltersSubtests(h.test.Name) &&
		testbin.Flag("failfast") != "true" && testbin.BuildSetting("-race") != "true"
	stopped := h.runSweep()
	h.diagnoser.ensureReports()
	h.diagnoser.checkOpening()
	h.checkCleanups()
	if stopped == "" {
		h.conclude()
	}
	if h.opts.Avoid != "" && s.Count.Ran > 0 {
		h.console.notice(notice.AvoidedFaults.With(h.opts.Avoid))
	}
	h.console.noticeRaceShare()
	h.diagnoser.noticeExpense()
	h.noticeSeeds()
	if opts.Expect != nil && !t.Failed() {
		h.console.noticeUnexpected()
	}
	h.finish(stopped)
}

// replaySaved runs the saved failures. A subtest that -run or -skip excludes does not advance the sweep,
// so this loop and that of runSeeds do.
func (h *harness) replaySaved() {
	h.t.Helper()
	s := h.sweep
	for i := s.Replayed; i < len(h.regressions.saved) && s.Done == 0 && h.replays(); i++ {
		h.replay(h.regressions.saved[i])
		s.Replayed = i + 1
	}
}

// replay runs a saved failure as a subtest.
func (h *harness) replay(f *saved.Failure) {
	in := inputOf(f)
	h.t.Run(in.Subtest(), func(t *testing.T) {
		if h.replayed && h.hasUsed(1) {
			h.regressions.searches.cutShort = true
			h.console.notice(notice.SavedLost.With(f.Path+" has not run", "raise -dst.budget"))
			t.SkipNow()
		}
		h.replayed = true
		defer func() {
			if err := cmp.Or(f.Err, f.Suspect); err != nil && !t.Failed() {
				t.Fail()
				fmt.Fprintf(t.Output(), "dst: %s: %v; correct or remove the file, or get it back from version control\n", f.Path, err)
			}
		}()
		if f.Err != nil {
			return
		}
		if r := h.runTest(t, in, nil); r.result.Run.Replay == report.Lost && !t.Failed() && f.Suspect == nil {
			h.console.notice(notice.SavedLost.With(r.note, adviceFor(f)))
			t.SkipNow()
		}
	})
}

// runSweep alternates between seeds and diagnoses. It returns why the sweep is incomplete, or "".
func (h *harness) runSweep() string {
	h.t.Helper()
	for {
		stopped, more := h.runSeeds()
		h.diagnoser.round.paused = more
		if h.sweep.Budget > 0 {
			h.pool.Close()              // so that the CPU time of the workers is final
			h.diagnoser.ensureReports() // since diagnoses may take the rest
			h.diagnoser.checkOpening()
		}
		h.diagnoser.diagnoseSamples()
		if !more || !h.hasSeedsLeft() {
			return stopped
		}
	}
}

// runSeeds runs seeds until they end, or until diagnoses are due. Then more may follow.
func (h *harness) runSeeds() (stopped string, more bool) {
	h.t.Helper()
	s := h.sweep
	h.diagnoser.round = round{began: time.Now(), cpu: h.used()} //dst:ignore wallclock outside of worlds
	due := h.replayed && h.hasUsed(1)
	for i := s.Done; i < s.Seeds.Len() && (s.Count.Expected == 0 || h.exhaustive); i++ {
		if (due || s.TimeIsUp()) && !h.pool.Drain() {
			return "", !s.TimeIsUp()
		}
		if stopped = h.mustStop(); stopped != "" {
			h.t.Logf("dst: stopped %s\n%v", stopped, s)
			testbin.FailRecorded(h.t)
			return stopped, false
		}
		h.nextSeed()
		if h.cutOff != nil {
			return h.reportCutOff(h.cutOff), false
		}
		s.Done = i + 1
		s.ShowProgress()
		due = due || h.diagnoser.areDue()
	}
	return "", false
}

// resume applies to the test what its sweep found in earlier processes.
func (h *harness) resume() {
	h.t.Helper()
	if h.failed() {
		testbin.FailRecorded(h.t)
	}
	if s := h.sweep; s.Phase == sweep.Over {
		h.finish("")
		h.t.Skip("dst: this test had ended before a seed of another one ended the test process")
	} else if s.Phase == sweep.Crashed {
		h.t.Run(h.subtest(s.Current), func(t *testing.T) {
			t.Helper()
			t.Logf("this run ended the test process\nrerun: %s %s", s.Command, s.Current.Flag())
			testbin.FailRecorded(t)
		})
		s.Enter(sweep.Idle)
	}
}

// mustStop returns why the next seed cannot run, or "".
func (h *harness) mustStop() string {
	switch {
	case h.failed() && testbin.Flag("failfast") == "true":
		return "by -failfast"
	case h.sweep.Crashes >= sweep.MaxCrashes:
		return fmt.Sprintf("after %d seeds ended the test process", sweep.MaxCrashes)
	case h.runaway:
		return "after a seed exceeded a resource limit"
	case h.sweep.Err != nil:
		return "because the results cannot be written"
	case h.timeLeft() < time.Second+h.longest+h.reserve():
		return "before go test's -timeout ends the process"
	}
	return ""
}

// reserve returns the part of go test's -timeout that is kept for diagnoses.
func (h *harness) reserve() time.Duration {
	if !h.sweeping() || h.sweep.Count.Failed == 0 || h.set.Shrink == 0 {
		return 0
	}
	return planner.Reserve(h.set.Shrink, h.longest, h.allowed)
}
