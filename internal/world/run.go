package world

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/platform"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/sweep/harness"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// noSimulator is the one line that a test says when it cannot simulate, given the command that can.
func noSimulator(command string) string {
	if !platform.Supported(runtime.GOOS, runtime.GOARCH) {
		return "dst: simulation runs on linux (amd64, arm64), not on " + runtime.GOOS + "/" + runtime.GOARCH +
			"; " + platform.Remedy(runtime.GOOS, runtime.GOARCH)
	}
	return "dst: this test binary was built without the simulator; run: " + command
}

func Run(t *testing.T, body func(*World), c Config) {
	t.Helper()
	s := newSimulation(t, body, c)
	defer sched.Rest()
	harness.Run(t, s, s.c.Options)
}

func Fuzz(f *testing.F, body func(*World), c Config) {
	f.Helper()
	s := newSimulation(f, body, c)
	defer sched.Rest()
	harness.Fuzz(f, s, s.c.Options)
}

func newSimulation(t testing.TB, body func(*World), c Config) *simulation {
	t.Helper()
	if sw := sched.Current(); sw != nil {
		t.Fatalf("dst: Run was called inside of a world (seed %d); worlds do not nest: call Run from the test itself", sw.Seed())
	}
	if !sched.Available() {
		t.Fatal(noSimulator("go test -tags dst " + testbin.Package()))
	}
	s := &simulation{body: body, c: c}
	// A hunt needs no guard, since it runs all code on a host.
	if linked.HasTag(linked.SwapTag) && !linked.HasTag(linked.SwappedTag) && s.c.Tool == nil {
		t.Fatalf("dst: expected swapped imports for the tag %s, found the original ones, which can reach the real machine; "+
			"run dst test, or go test without dst env, or omit the tag", linked.SwapTag)
	}
	if err := s.c.ResolveLimits(); err != nil {
		t.Fatalf("dst: %v", err)
	}
	return s
}

// A simulation is what a sweep runs its seeds with: each in a world of its own.
type simulation struct {
	body func(*World)
	c    Config
}

// Run makes a world and runs it to its end.
func (s *simulation) Run(seed uint64, how trial.Request) *trial.Outcome {
	w := s.run(seed, how)
	if how.Finished != nil {
		how.Finished(&w.out)
	}
	return &w.out
}

// An attempt holds what the attempts at a run pass on to each other.
type attempt struct {
	missing    *recipe // that has ended the latest one: see Host.CacheDir
	restarts   int     // other than rehearsals
	rehearsals panics.Rehearsals
}

// run starts again whenever the body has needed a directory of Host.CacheDir that was not loaded,
// a hunt can run its call of C in another way, or the attempt was one of the [panics.Rehearsals].
func (s *simulation) run(seed uint64, how trial.Request) *World {
	shown := 0 // lines of the log; each attempt repeats those of the one before
	var a attempt
	for n := 0; ; n++ {
		a.missing = nil
		a.restarts = n - a.rehearsals.Count()
		w, written := newWorld(seed, &s.c, &how, &a), 0
		if how.Live {
			w.out.Journal.Live = func(l journal.Line, text string) {
				if written++; written > shown {
					shown++
					live(l, text)
				}
			}
		}
		err := s.attempt(w, &how)
		if call := callOfC(err); call != nil && how.CalledC != nil && how.CalledC(seed, call.Stack) {
			shown = 0 // the next attempt has another log
			continue
		}
		if a.missing == nil && w.panics.Rehearsed() {
			if how.Live {
				live(journal.Line{At: w.sw.Now()}, "the run starts again, since it has waited in vain for a panic")
			}
			shown = 0
			continue
		}
		if a.missing == nil {
			w.conclude(err)
			w.out.Probes, w.out.Hosts = w.probes.Reached(), w.hosts
			return w
		}
		if how.Loading != nil {
			how.Loading(a.missing.load)
		} else {
			a.missing.load()
		}
	}
}

func (s *simulation) attempt(w *World, how *trial.Request) error {
	if how.Timeout > 0 {
		defer time.AfterFunc(how.Timeout, func() { w.sw.Interrupt(errAbandoned) }).Stop() //dst:ignore wallclock outside of worlds
	}
	if how.Starting != nil {
		how.Starting(running{w, how})
	}
	err := w.sw.Run(func() { w.main(s.body) })
	w.status.ended.Store(true)
	if err := w.net.StopCaptures(); err != nil {
		w.warn(notice.DoubtfulSetting.With(err))
	}
	w.sys.close()
	w.faults.closePoints()
	if late, ok := errors.AsType[*sched.OvertimeError](err); ok {
		if stack := event.ProgramStack(late.Stack); len(stack) > 0 {
			w.out.BusyLine = fmt.Sprintf("it was busy in %s (%v)", stack[0].Func(), stack[0])
		}
		return errAbandoned
	}
	return err
}

// prepare has a world that is about to run do what a sweep wants to know.
func (w *World) prepare(how *trial.Request) {
	w.out.Knows, w.out.Focus = how.Known, how.Focus
	w.sw.Deadline = harness.Deadline()
	w.sw.SpinLimit = how.SpinLimit
	if how.Trace {
		w.sw.Record()
	}
	if how.Decisions {
		w.sw.RecordDecisions()
	}
	w.sw.Unrecorded = how.NoDecisions
	if how.Plan != nil {
		w.sw.Follow(&how.Plan.Plan)
	}
	if how.Draws != nil {
		w.sw.ObserveDraws(how.Draws())
	}
	if how.Bytes != nil {
		w.sw.Change(how.Bytes)
	}
	if how.Future != 0 {
		w.sw.Redraw(sched.Epoch+int64(how.From), how.Future)
		w.sw.At(sched.Epoch+int64(how.From), func() { w.faults.chaos.Redraw() })
	}
	if how.Events {
		w.record()
	}
	if how.Attempt.Goroutine != 0 {
		w.waits.watch(how.Attempt)
	}
	if how.Accesses != nil {
		w.recorder.Watch(*how.Accesses)
	}
	if how.History {
		w.out.History = new(track.History)
	}
	w.sw.Observe(&w.faults.injector)
	w.sw.NoClauses = w.recorder == nil
	if how.Stop != nil {
		w.sw.Reaches = w.breakIfDue
	} else if how.Horizon > 0 {
		w.sw.Reaches = w.abandonIfDue
	}
	if how.Packets {
		w.net.Capture(&w.out.Packets, simnet.CaptureOptions{})
	}
	w.faults.mutate(how.Mutation)
}

// breakpoint stops in the debugger. A test replaces it.
var breakpoint = runtime.Breakpoint

// breakIfDue stops once at the time of -dst.stop. An event for that time would change the run.
func (w *World) breakIfDue(now int64) {
	if w.request.Stop != nil && w.sw.Reaches != nil && now-sched.Epoch >= int64(*w.request.Stop) {
		w.sw.Reaches = nil
		breakpoint()
	}
}

// abandonIfDue ends a run that has reached its horizon without a failure.
func (w *World) abandonIfDue(now int64) {
	if now-sched.Epoch < int64(w.request.Horizon) {
		return
	}
	waiting := w.request.FinishWaits && w.checks.waitsSince(w.request.Horizon)
	mayFail := w.status.failed || w.panics.Unwinding() || waiting
	if !mayFail {
		w.sw.Interrupt(errAbandoned)
	}
}

// Simulate runs body under one seed, without a sweep.
func Simulate(body func(*World), c Config, seed uint64, how trial.Request) *trial.Outcome {
	return (&simulation{body: body, c: c}).Run(seed, how)
}
