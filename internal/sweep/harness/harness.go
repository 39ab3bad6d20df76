// Package harness connects simulations to package testing. It runs the seeds that package sweep
// schedules as subtests, has their failures diagnosed, and passes the reports to the renderers.
package harness

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/appeal"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/coverage"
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

// Options are a test's own choices.
type Options struct {
	Seeds  uint64 // to run by default
	Twice  bool   // run each seed twice and compare the runs
	Missed bool   // probes that were never true do not fail the test
	Cgo    bool   // hosts may call C, so runs may differ between machines
	trial.Mode

	Expect *regexp.Regexp // the failure that some seed must have, or nil
	Known  *Patterns      // failures that do not fail the test
	Replay *saved.Failure // runs in place of the default seeds, or nil

	// These fields are for a tool that supplies the test itself, such as dst hunt.
	Hooks *trial.Hooks     // of every run, or nil; Returned is reserved for the harness
	Tool  report.Presenter // if set, the test prints no reports, and neither saves nor replays failures
}

func (o *Options) options() *Options { return o }

// Option converts a function that edits Options to a dst.Option, whose parameter embeds them. A tool
// can so pass settings to dst.Run that package dst does not export.
func Option[O ~func(C), C interface{ options() *Options }](edit func(*Options)) O {
	return func(c C) { edit(c.options()) }
}

// A harness serves one call of [Run], or one fuzz input.
type harness struct {
	t        *testing.T // that the body uses; not the subtest of a seed
	state    *testState // of t
	test     artifact.Test
	sim      trial.Simulation
	opts     Options
	set      setting.Settings
	commands testbin.Commands
	sweep    *sweep.Sweep
	pool     *sweep.Pool
	meter    coverage.Meter
	appeals  appeal.Settler
	general  notice.List // see noticeOnce

	shard    dialect.Shard // zero unless the seeds are divided
	allSeeds sweep.Seeds   // likewise

	fuzzing    bool
	inherited  bool          // an earlier call of Run has left the test failed
	quiet      bool          // nothing shows or needs the subtests of passing seeds
	requested  bool          // the user chose the seeds
	exhaustive bool          // all seeds run even after an expected failure
	verified   string        // the conclusion of -dst.verify if all seeds pass, or ""
	replayed   bool          // a saved failure has run
	runaway    bool          // a seed exceeded a resource limit
	allowed    time.Duration // by go test's -timeout, at the start
	longest    time.Duration // real time of the slowest run
	opening    *opening      // or nil
	cutOff     *sweep.Result // of the seed that has outlasted -dst.time, or nil

	seeding    bool      // more seeds may follow
	seedsBegan time.Time // after the latest diagnoses

	raceBuild string // the binary for -dst.race, or ""
	account   account
	expense   expense
	postponed []*task
	overruns  uint64 // seeds that have exceeded a limit without ending the sweep

	saved     []*saved.Failure                  // by earlier sweeps
	cases     map[*report.Report]*saved.Failure // the regression cases of reports
	searched  map[searchRun]event.Failure       // the messages of each run's failure, if any
	searching time.Duration                     // spent on those runs
}

// calls maps each running *testing.T to a pointer to its number of harnesses.
var calls sync.Map

// newHarness ends the test if a setting is invalid.
func newHarness(t *testing.T, sim trial.Simulation, opts Options) *harness {
	t.Helper()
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
		opts.Known = opts.Known.With(set.Known)
	}
	if opts.Replay != nil && opts.Expect != nil {
		t.Fatal("dst: Replay does not go with ExpectFailure; to keep a reproduction that does not fail the test, use KnownFailure")
	}
	opts.Mode = opts.Avoiding(set.Avoid)
	if set.Verify || set.Points || set.Timed() || cmp.Or(set.Trace, set.Pcap, set.Events, set.Compare, set.JSON, set.Diagnose) != "" {
		testbin.BypassCache() // it does not track files outside the module, or the clock
	}
	if set.JSON == report.LogPath && !testbin.OutputShown() {
		t.Fatal("dst: -dst.json=-: go test hides the output of packages that pass; add -v, or name a file")
	}
	set.JSON = sweep.StreamPath(set.JSON)
	opts.Schedule, opts.Twice = cmp.Or(set.Schedule, opts.Schedule), opts.Twice || set.Check
	opts.Stalls = cmp.Or(set.Stalls, opts.Stalls)
	opts.Profile = cmp.Or(set.Profile, opts.Profile)
	count, _ := calls.LoadOrStore(t, new(atomic.Int32))
	t.Cleanup(func() { calls.Delete(t) })
	h := &harness{
		t: t, state: stateOf(t), sim: sim, opts: opts, set: set,
		test:     artifact.Test{Name: t.Name(), Call: int(count.(*atomic.Int32).Add(1)) - 1},
		commands: testbin.CommandsFor(t.Name(), &set, opts.Expect != nil),
		cases:    map[*report.Report]*saved.Failure{}, searched: map[searchRun]event.Failure{},
	}
	h.inherited = h.test.Call > 0 && h.state.get().failed
	h.appeals = appeal.Settler{Control: h.control, Mode: opts.Mode, Seeds: opts.Seeds, Tool: opts.Tool != nil}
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
	h.pool = sweep.NewPool(h.sweep, &h.set, h.opts.Seeds)
	h.account.base = h.pool.CPU() - h.sweep.CPU
}

// Run runs the saved failures and the requested seeds of a simulation, each as a subtest of t.
func Run(t *testing.T, sim trial.Simulation, opts Options) {
	t.Helper()
	h := newHarness(t, sim, opts)
	h.begin(sweep.New, nil)
	watch := &cleanupWatch{h: h, done: make(chan struct{})}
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
	if h.set.Mutate && opts.Expect == nil {
		h.mutate()
		return
	}
	h.beginPoints()
	h.replaySaved()
	// Package testing blames a race on the subtest in which it is found.
	h.quiet = !testing.Verbose() && h.set.Verbose < 1 && !testbin.FiltersSubtests(h.test.Name) &&
		testbin.Flag("failfast") != "true" && testbin.BuildSetting("-race") != "true"
	stopped := h.runSweep()
	h.ensureReports()
	h.checkOpening()
	h.noteUndiagnosed()
	h.checkCleanups()
	if stopped == "" {
		h.conclude()
	}
	if h.opts.Avoid != "" && s.Count.Ran > 0 {
		h.notice(notice.AvoidedFaults.With(h.opts.Avoid))
	}
	h.noticeRaceShare()
	h.noticeExpense()
	h.noticeSeeds()
	if opts.Expect != nil && !t.Failed() {
		h.noticeUnexpected()
	}
	h.finish(stopped)
}

// replaySaved runs the saved failures. A subtest that -run or -skip excludes does not advance the sweep,
// so this loop and that of runSeeds do.
func (h *harness) replaySaved() {
	h.t.Helper()
	s := h.sweep
	for i := s.Replayed; i < len(h.saved) && s.Done == 0 && h.replays(); i++ {
		h.replay(h.saved[i])
		s.Replayed = i + 1
	}
}

// runSweep alternates between seeds and diagnoses. It returns why the sweep is incomplete, or "".
func (h *harness) runSweep() (stopped string) {
	h.t.Helper()
	for {
		stopped, h.seeding = h.runSeeds()
		if h.sweep.Budget > 0 {
			h.pool.Close() // so that the CPU time of the workers is final
		}
		h.diagnoseSamples()
		if !h.seeding || !h.hasSeedsLeft() {
			return stopped
		}
	}
}

// runSeeds runs seeds until they end, or until diagnoses are due. Then more may follow.
func (h *harness) runSeeds() (stopped string, more bool) {
	h.t.Helper()
	s := h.sweep
	h.seedsBegan = time.Now() //dst:ignore wallclock outside of worlds
	h.account.roundCPU = h.used()
	for i := s.Done; i < s.Seeds.Len() && (s.Count.Expected == 0 || h.exhaustive); i++ {
		if s.TimeIsUp() && !h.pool.OwesFailure() {
			break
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
		if h.diagnosesAreDue() && !h.pool.OwesFailure() {
			return "", !s.TimeIsUp()
		}
	}
	return "", false
}

// chooseSeeds loads the saved failures, and returns the seeds to run on this machine.
func (h *harness) chooseSeeds() sweep.Seeds {
	h.t.Helper()
	seeds, err := sweep.Requested(&h.set, h.noticeOnce)
	h.requested = seeds != nil
	if !h.requested && h.opts.Replay == nil {
		seeds = dialect.Count(h.opts.Seeds)
	}
	if err == nil && h.opts.Expect == nil && seeds != nil { // other seeds may have no match
		seeds, err = sweep.Move(seeds, &h.set, h.noticeOnce)
	}
	switch {
	case err != nil || !h.requested:
	case h.opts.Expect == nil:
		seeds, err = h.divide(seeds)
	default: // one shard's seeds may have no match
		h.exhaustive, err = sweep.Unsharded(&h.set)
		h.exhaustive = h.exhaustive && !h.set.Timed()
	}
	if err != nil {
		h.t.Fatalf("dst: %v", err)
	}
	if h.saves() {
		h.loadSaved()
		if err := saved.CheckShipped(h.test); err != nil && h.replays() {
			h.t.Errorf("dst: %v", err)
		}
	}
	if h.opts.Replay != nil {
		h.saved = append(h.saved, h.opts.Replay)
	}
	if h.set.Verify && len(h.saved) > 0 {
		seeds, h.verified = saved.Verification(h.saved)
	} else if h.set.Verify {
		h.noticeOnce(notice.NothingToVerify.With())
	}
	return seeds
}

// failed reports whether a run has failed, in this process or before a crash.
func (h *harness) failed() bool {
	return h.sweep.Count.Failed > 0 || h.sweep.Crashes > 0 || len(h.sweep.Reports) > 0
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
		h.t.Run(s.Current.Subtest(), func(t *testing.T) {
			t.Helper()
			t.Logf("this run ended the test process\nrerun: %s %s", s.Command, s.Current.Flag())
			testbin.FailRecorded(t)
		})
		s.Enter(sweep.Idle)
	}
}

// nextSeed runs the next seed, or takes its result from a worker. A seed that fails in a worker
// runs again in this process, so reporting needs to know nothing about workers.
func (h *harness) nextSeed() {
	seed, _ := h.sweep.Seeds.At(h.sweep.Done)
	in := input{Run: report.Run{Seed: seed}}
	remote := h.nextRemote()
	if remote != nil && remote.CutOff != "" {
		h.cutOff = remote
		return
	}
	if remote != nil && remote.Busy {
		h.appeals.NoteLivelock(seed, h.request(in), remote.Run.Steps)
	}
	if remote != nil && h.isOldNews(remote) {
		h.end(remote)
		before := h.state.get()
		h.t.Run(in.Subtest(), func(t *testing.T) {
			t.Logf("%s\nrerun: %s", text.Printable(remote.Run.Failures[0].Message), h.commandsOf(in).Rerun)
			testbin.FailRecorded(t)
		})
		if testing.Verbose() {
			h.print(string(remote.Output))
		} else {
			h.state.dropLog(before)
		}
		return
	}
	if remote == nil || remote.Run.Verdict == report.Failed || remote.Run.Verdict == report.Expected && h.sweep.Count.Expected == 0 {
		if remote != nil && h.wouldOverrun(remote.Took) {
			h.pool.Close()
		}
		before, reports := h.state.get(), slices.Clone(h.sweep.Reports)
		var passed bool
		if remote == nil && h.quiet && h.sweep.Done >= h.opts.Seeds {
			passed = h.runQuietly(in)
		} else {
			passed = h.t.Run(in.Subtest(), func(t *testing.T) { h.runTest(t, in, remote) })
		}
		if !passed && !testing.Verbose() && h.sweep.Count.Failed > maxListed && slices.Equal(reports, h.sweep.Reports) && len(reports) < maxReports {
			h.state.dropLog(before) // the block of an earlier seed counts this one
		}
		return
	}
	h.end(remote)
	if !testing.Verbose() { // a subtest would stay in memory
		h.print(string(remote.Output))
		return
	}
	h.t.Run(in.Subtest(), func(t *testing.T) {
		h.print(string(remote.Output))
		if remote.Run.Verdict == report.Skipped {
			skip(t, "")
		}
	})
}

// isOldNews reports whether a seed that has failed in a worker is too slow to run again only for its
// report file, since an earlier seed has had its message.
func (h *harness) isOldNews(r *sweep.Result) bool {
	// A run beyond a limit may have to end the sweep.
	special := func(f event.Failure) bool {
		isLoop := r.Busy || f.Key().IsSpin()
		return !f.Kind.Repeats() || f.Kind == event.Runaway && !isLoop
	}
	repeats := !slices.ContainsFunc(r.Run.Failures, special)
	if r.Run.Verdict != report.Failed || !repeats || h.opts.Tool != nil {
		return false
	}
	first := &r.Run.Failures[0]
	slow := r.Run.Steps > diagnose.ManySteps && h.sweep.Count.Failed >= maxListed
	return (slow || first.Key().IsSpin()) && !h.sweep.IsNew(first.Cause())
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

// timeLeft returns the time until go test's deadline.
func (h *harness) timeLeft() time.Duration {
	if end, ok := h.t.Deadline(); ok {
		return time.Until(end) //dst:ignore wallclock outside of worlds
	}
	return math.MaxInt64
}

// conclude gives the verdict on a sweep that ran to its end.
func (h *harness) conclude() {
	h.t.Helper()
	switch n := h.sweep.Count; {
	case len(h.sweep.Seeds) == 0 && len(h.saved) == 0:
		h.noticeOnce(notice.NoSeeds.With())
		h.markSkipped()
	case n.Ran == 0 && !h.replayed && !h.t.Failed():
		h.noticeOnce(notice.SeedsExcluded.With())
		h.markSkipped()
	case n.Skipped > 0 && n.Skipped == n.Ran:
		if h.markSkipped(); h.opts.Tool == nil {
			h.notice(notice.SeedsSkipped.With())
		}
	case h.opts.Expect != nil && n.Ran > 0 && n.Expected == 0:
		advice := "run more seeds, or remove dst.ExpectFailure if the bug is fixed"
		if h.opts.Profile != "" {
			advice = "it may need another profile than " + h.opts.Profile
		}
		h.t.Errorf("dst: expected a failure matching %#q, found none in %s; %s", h.opts.Expect, text.Count(n.Ran, "seed"), advice)
	case h.exhaustive && n.Ran > 1:
		h.say(h.t, fmt.Sprintf("%d of %d seeds failed as expected", n.Expected, n.Ran))
	case h.opts.Expect != nil || h.t.Failed():
	case n.Known > 0:
		h.concludeKnown()
	case h.verified != "" && n.Skipped > 0:
		h.notice(notice.VerifySkipped.With(n.Skipped, text.Count(n.Ran, "seed")))
	case h.verified != "" && h.opts.Profile != "":
		h.notice(notice.VerifyWithProfile.With(h.opts.Profile))
	case h.verified != "" && n.Ran == h.sweep.Seeds.Len():
		h.show(h.verified)
	case h.requested && n.Ran > 1:
		h.say(h.t, fmt.Sprintf("%d of %d seeds passed", n.Ran-n.Skipped, n.Ran))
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
	h.notice(notice.KnownFailures.With(passed, text.Count(n.Ran, "seed"), n.Known, sequel))
}

// markSkipped is like t.SkipNow, but lets the test continue.
func (h *harness) markSkipped() { h.state.set(status{failed: h.t.Failed(), skipped: true}) }
