package world

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/livelock"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/check/probes"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simtime"
)

// A World is one simulated run.
type World struct {
	config  *Config
	request *trial.Request
	attempt *attempt
	out     trial.Outcome

	sw     *sched.World
	net    *simnet.Network
	sys    system         // what the hosts' processes have in common
	body   *sched.Process // the test's own
	hosts  hosts
	spread simtime.Spread // of their clocks

	zoneLinks []zoneLink
	s3        []string // see Host.ServeS3
	routes    route.Table

	random    randomness
	programs  programs
	faults    faults
	waits     waits
	helpers   helpers
	generated *calls.Run // nil without a workload of package autocall
	lab       LabRun
	recorder  *record.Recorder // nil unless events were requested

	// These parts judge the run.
	status     status
	checks     checks
	checker    *workload.Checker
	supervisor life.Supervisor
	panics     *panics.Tracker
	probes     probes.Set
	assertions assertions
}

// current returns the world of the calling goroutine, or nil.
func current() *World {
	sw := sched.Current()
	if sw == nil {
		return nil
	}
	w, _ := sw.Owner.(*World) // a test of package sched has none
	return w
}

func newWorld(seed uint64, c *Config, how *trial.Request, a *attempt) *World {
	w := &World{config: c, request: how, attempt: a, sw: sched.New(seed)}
	w.sw.Owner, w.out.World = w, w.sw
	w.programs = programs{w: w}
	w.faults = faults{w: w, paste: paste{w: w}, injector: injector{w: w}, avoided: how.Avoided()}
	w.waits = waits{w: w}
	w.status.w = w
	w.checks = checks{w: w}
	w.supervisor.World = supervised{w}
	w.assertions = assertions{w: w}
	w.probes = probes.Set{
		World: w.sw,
		Host:  func() string { return hostOf(sched.CurrentProcess()).label() },
		Logf:  func(host, format string, args ...any) { w.event(w.hosts.lookup(host), format, args...) },
	}
	if how.Points {
		w.out.Errors = errlog.NewSet()
	}
	w.net = simnet.New(w.sw)
	w.net.Told = func(format string, args ...any) { w.out.Journal.AddLate(w.sw.Now(), format, args) }
	w.supervisor.Inexcusable = how.Terms.Inexcusable
	w.sys.init(w)
	w.random.init(w)
	w.sw.Quirks = !c.NoQuirks
	if c.CollectGarbage || how.Terms.Finalizers {
		w.sw.CollectGarbage()
	}
	limit := cmp.Or(how.Terms.Limit, c.Limit, sched.DefaultLimit)
	w.sw.SetLimit(limit)
	w.panics = panics.NewTracker(adapter{w}, how, &w.out, &a.rehearsals)
	w.faults.scenarios = script.New(adapter{w}, w.net, how, &w.out)
	w.checker = workload.New(adapter{w}, w.net, how, &w.out)
	w.checker.Scenarios, w.checker.AllowedLeaks, w.checker.Limit = w.faults.scenarios, c.AllowedLeaks, limit
	w.checker.Collects = c.CollectGarbage || how.Terms.Finalizers
	if how.Schedule != "" {
		if err := w.sw.SetStrategy(how.Schedule); err != nil {
			panic("dst: " + err.Error()) // the name was checked
		}
	}
	if how.Stalls.Set {
		w.sw.SetMaxStall(how.Stalls.Max)
	}
	livelock.Watch(watched{w}, w.net, c.Resources.Within(how.Memory), how.Watch, &w.out)
	if c.Antithesis {
		w.assertions.start()
	}
	w.prepare(how)
	return w
}

// main is the world's first goroutine.
func (w *World) main(body func(*World)) {
	if w.config.Cgo {
		allowC()
	}
	if w.body = sched.CurrentProcess(); w.request.Visited != nil {
		sched.Enter()
		w.faults.trackPoints(point.All)
		sched.Leave()
	}
	sched.EnterCall()
	w.status.body = sched.CurrentGoroutine()
	sched.LeaveCall()
	defer w.status.awaitEnd() // after t.Fatal too
	body(w)
	sched.Enter()
	w.status.cleanedUp = true
	sched.Leave()
	w.checks.final()
	sched.Enter()
	w.out.Returned, w.status.over = !w.status.lingering, true
	w.sw.EndStalls()
	sched.Leave()
	w.sw.Settle(settleSteps)
	w.checks.awaitStarts()
}

// conclude adds what is known only after the run, which ended with err.
func (w *World) conclude(err error) {
	excess := sched.ExcessOf(err)
	livelock.Conclude(watched{w}, w.net, excess, &w.out)
	w.out.Hurried = w.out.Hurried || excess.Watched && w.request.Patience > 0
	if _, spins := errors.AsType[*sched.SpinError](err); spins && w.request.SpinLimit > 0 {
		w.out.Hurried = true
	}
	w.out.Runaway, w.out.Abandoned = sched.Exhausted(err), err == errAbandoned
	if excess.Memory {
		w.out.MemoryLimit = w.sw.ResourceLimit(limit.Memory)
	}
	w.panics.Conclude(err)
	if w.config.Antithesis {
		w.assertions.conclude()
	}
	w.checker.ConcludeOracles()
	for _, f := range w.supervisor.Conclude() {
		w.out.FailAt(f)
	}
	w.faults.chaos.Tally(&w.out.Faults)
	w.out.Work.Faults += w.faults.chaos.Effective()
	if len(w.out.Witnessed.PowerLosses) > 0 {
		w.out.Faults.Scripted |= point.LostData &^ w.out.Faults.Families
	}
	if err != nil && err != errStopped && err != errAbandoned {
		w.status.failStopped(err)
	}
	w.programs.noteExecutables()
	w.programs.noteCgo(err)
	w.status.noteLostLock()
	w.noteLab()
	w.status.noteUnpriced()
	if w.recorder != nil {
		w.recorder.Finish()
	}
	w.checker.Conclude()
	w.out.Exits = w.supervisor.Exits()
}

// settleSteps bounds for how long hosts go on when body has returned: until they wait, so
// that one which computes without an end is found.
const settleSteps = 1000

// in panics unless the calling goroutine is one of the world.
func (w *World) in() {
	if sched.Current() == w.sw {
		return
	}
	if w.status.ended.Load() {
		panic(fmt.Sprintf("dst: World of seed %d was used after its end", w.sw.Seed()))
	}
	panic(fmt.Sprintf("dst: World of seed %d was used by a goroutine outside of it; only the goroutines of body and of its hosts, and those that they start, belong to it", w.sw.Seed()))
}

func (w *World) Seed() uint64 { return w.sw.Seed() }

func (w *World) Steps() uint64 { return w.sw.Steps() }

func (w *World) Elapsed() time.Duration { return w.sw.Elapsed() }

func (w *World) Fingerprint() uint64 { return w.sw.Fingerprint() }

var _ witness.World = (*World)(nil)

// Witnessed returns what the world's oracles have in common.
func (w *World) Witnessed() *witness.Log { return &w.out.Witnessed }

// Routes returns the table by which the kernel redirects connections. It is used in kernel context.
func (w *World) Routes() *route.Table { return &w.routes }

func (w *World) Net() *simnet.Network {
	w.in()
	return w.net
}

func (w *World) Clocks(s simtime.Spread) {
	s.Check()
	w.in()
	sched.Enter()
	defer sched.Leave()
	w.spread = s
	for _, h := range w.hosts {
		h.m.Clock().Set(s)
	}
}

func (w *World) Logf(format string, args ...any) {
	w.in()
	text := fmt.Sprintf(format, args...)
	sched.Enter()
	h := hostOf(sched.CurrentProcess())
	if w.log(h, text); h != nil {
		w.out.Errors.Logged(h.name, false, text)
	}
	sched.Leave()
}

// log adds a line to the journal, in kernel context.
func (w *World) log(h *Host, text string) { w.out.Journal.Add(w.sw.Now(), h.label(), text) }

func (w *World) HealAll() {
	w.in()
	sched.Enter()
	defer sched.Leave()
	w.faults.healAll()
}

// revive boots the host if it is down and not done. It is called in kernel context.
func (h *Host) revive() {
	if h.m.Process() == nil && !h.current.Done() {
		h.w.event(h, "restarts")
		h.boot()
	}
}
