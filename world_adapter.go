package dst

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// newChaos installs an engine that is ready to run.
func (w *World) newChaos(c Chaos) *chaos.Engine {
	sched.Enter()
	defer sched.Leave()
	var sqlErrors []point.SQLError
	for _, e := range c.SQLErrors {
		sqlErrors = append(sqlErrors, point.SQLError(e))
	}
	engine, err := chaos.New(adapter{w}, w.sw, w.net, w.trackPoints(point.All), w.chaos, chaos.Config{
		Hosts: c.Hosts, NetworkOnly: c.NetworkOnly, Clients: c.Clients, Down: c.Down, Split: c.Split, Ready: c.Ready,
		Until: c.Until, Kinds: chaos.Kinds(c.Kinds), SQLErrors: sqlErrors, Degraded: c.Degraded,
		KeepsDamage: w.checker.Has(workload.Recovers | workload.NoLeaks),
		Former:      w.request.FormerChaos,
		Listed:      listedFaults(w.request.Plan), Scenario: w.request.Scenario,
	})
	if err != nil {
		panic("dst: Chaos: " + err.Error())
	}
	w.setChaos(engine)
	engine.SetDefaults()
	return engine
}

func (w *World) setChaos(engine *chaos.Engine) {
	w.chaos.Tally(&w.out.Faults)
	w.chaos = engine
}

// listedFaults returns the faults that a plan keeps, or nil if it is nil or keeps all.
func listedFaults(p *sched.Plan) []sched.Decision {
	if p == nil || p.KeepsAll(sched.ChooseFault) {
		return nil
	}
	return slices.DeleteFunc(append([]sched.Decision{}, p.Keep...), func(d sched.Decision) bool { return d.Choice != sched.ChooseFault })
}

// trackPoints starts to name fault points, unless it has, and adds to the operations whose visits
// are passed on. It is called in kernel context.
func (w *World) trackPoints(wanted point.Op) *track.Tracker {
	if w.points == nil {
		w.points = track.New(w.net)
		w.points.Visited, w.points.Locate, w.points.History = w.visited, w.request.Points, w.out.History
		w.points.KeepSQL = w.request.Statements
		w.points.Change = w.request.Change.Stall
		w.points.Held = w.held
		w.sys.trackPoints(w.points)
	}
	w.points.Wanted |= wanted
	return w.points
}

// visited passes a visit to a hunt, to the test's scenarios, and then to Chaos.
func (w *World) visited(v *track.Visit, verdict *point.Verdict) {
	if w.hooks.Visited != nil {
		w.hooks.Visited(v, verdict)
	}
	w.scenarios.Visit(v, verdict)
	if w.chaos.Running() {
		w.chaos.Visit(v, verdict)
	}
}

func (w *World) held(a point.Action) {
	if w.recorder != nil {
		w.recorder.Held(a)
	}
}

// closePoints is called when an attempt at the run has ended.
func (w *World) closePoints() {
	if w.points == nil {
		return
	}
	if w.points.Close(); w.request.Points {
		w.out.Points = w.points.Tallies()
	}
}

// An adapter implements [workload.World], which includes the worlds of Chaos and of scenarios.
type adapter struct{ w *World }

func (a adapter) Logf(format string, args ...any) { a.w.event(nil, format, args...) }
func (a adapter) Warn(n notice.Notice)            { a.w.warn(n) }
func (a adapter) Note(text string)                { a.w.out.Note(text) }
func (a adapter) Probe(site trial.Site, ok bool)  { a.w.probe(site, ok) }
func (a adapter) Fail(f event.Failure)            { a.w.fail(f) }
func (a adapter) Failed() bool                    { return a.w.failed }
func (a adapter) Stop()                           { a.w.stop() }
func (a adapter) Go(f func())                     { a.w.body.Go(f) }
func (a adapter) HealAll()                        { a.w.HealAll() }
func (a adapter) AwaitRecovery()                  { a.w.awaitRecovery() }
func (a adapter) Recorder() *record.Recorder      { return a.w.recorder }

func (a adapter) Chaos() *chaos.Engine     { return a.w.chaos }
func (a adapter) SetChaos(e *chaos.Engine) { a.w.setChaos(e) }
func (a adapter) ClocksDrift() bool        { return a.w.spread.Drift != 0 }
func (a adapter) ProbeChaos(injected bool) { a.w.probe(trial.Site{Kind: probing.Chaos}, injected) }

func (a adapter) ChaosEnded() {
	a.w.supervisor.Healed()
	a.w.healAll()
	if !a.w.scenarios.NeedLines() {
		a.w.points.UnwatchLines()
	}
}

func (a adapter) FaultBegan(f chaos.Fault) {
	a.w.supervisor.Fault(false)
	a.w.checker.ChaosFault()
	if r := a.w.recorder; r != nil {
		r.FaultBegan(f.Number, event.Event{Kind: event.Fault, Fault: f.Kind, Class: f.Class, Hosts: f.Hosts, Text: f.Text})
	}
}

func (a adapter) FaultEnded(number int) {
	a.w.supervisor.Aftermath()
	if r := a.w.recorder; r != nil {
		r.Fault(number).End = a.w.sw.Elapsed()
	}
}

func (a adapter) TookStep(s point.Step) {
	w := a.w
	if w.failed || w.checker.Repeating() {
		return
	}
	if w.out.Taken == nil {
		w.out.Taken = &point.Scenario{Chaos: w.request.Scenario.Chaos}
	}
	w.out.Taken.Steps = append(w.out.Taken.Steps, s)
}

func (a adapter) Hosts() []chaos.Host { return slices.Clone(a.w.chaosHosts) }

func (a adapter) CheckedHosts() (all []workload.Host) {
	for _, h := range a.w.hosts {
		all = append(all, chaosHost{h.m, h})
	}
	return all
}

func (a adapter) Host(name string) chaos.Host {
	if h := a.w.lookup(name); h != nil {
		return chaosHost{h.m, h}
	}
	return nil
}

func (a adapter) Starved() time.Duration { return a.w.checker.Starved() }

func (a adapter) Postponement(host chaos.Host) time.Duration {
	h := host.(chaosHost).h
	h.due = a.w.injector.next()
	return h.due.delay
}

func (a adapter) Kill(host chaos.Host, power bool, number int) {
	h := host.(chaosHost).h
	if h.due == nil {
		h.due = a.w.injector.next()
	}
	due := h.due
	h.due, h.current.killer = nil, &due.Injection
	if r := a.w.recorder; r != nil {
		due.Fault = r.Fault(number)
	}
	switch {
	case due.omit:
	case power:
		h.losePower()
	default:
		h.crash()
	}
}

func (adapter) Interrupt(host chaos.Host, kind point.Kind) (await func()) {
	switch h := host.(chaosHost).h; kind {
	case point.Crash:
		h.Crash()
	case point.PowerLoss:
		h.PowerLoss()
	case point.Pause:
		h.Pause()
	case point.Stop:
		if t := h.beginStop(); t != nil {
			return func() { t.park("a scenario's Stop") }
		}
	}
	return nil
}

func (adapter) Restore(host chaos.Host, kind point.Kind) {
	if h := host.(chaosHost).h; kind == point.Pause {
		h.resume()
	} else {
		h.revive()
	}
}

func (a adapter) StopRecording() {
	if a.w.points != nil {
		a.w.points.History = nil
	}
	if a.w.recorder != nil {
		a.w.recorder.Stop()
	}
}

// chaosHost implements [workload.Host], which includes [chaos.Host].
type chaosHost struct {
	*machine
	h *Host
}

func (c chaosHost) String() string { return c.h.name }
func (c chaosHost) HasMain() bool  { return c.h.main != nil }
func (c chaosHost) Running() bool  { return c.Process() != nil }
func (c chaosHost) Done() bool     { return c.h.current.Done() }
func (c chaosHost) Boot()          { c.h.boot() }
func (c chaosHost) Terminate()     { c.h.current.killer = nil; c.h.terminate() }

func (c chaosHost) Excuse(rots bool)                { c.h.current.DiskFault(rots) }
func (c chaosHost) Move()                           { c.h.move() }
func (c chaosHost) EndsSessions() bool              { return c.h.endsSessions() }
func (c chaosHost) EndSession(s *simnet.Connection) { c.h.endSession(s) }

func (c chaosHost) StopSignal() string { return c.h.stopSignalName() }

func (c chaosHost) SetStalls(on bool)          { c.scheduled().SetStalls(on) }
func (c chaosHost) WatchLines(everyVisit bool) { c.h.w.points.WatchLines(c.scheduled(), everyVisit) }
func (c chaosHost) OwnsLocks() bool            { return c.h.current.pkg != nil }

func (c chaosHost) scheduled() *sched.Machine {
	return c.h.w.sw.Machines()[slices.Index(c.h.w.hosts, c.h)]
}

func (c chaosHost) Life() *life.Process             { return c.h.current.Process }
func (c chaosHost) Installed() bool                 { return c.h.current.pkg != nil && c.h.current.pkg.installed }
func (c chaosHost) Stop()                           { c.h.Stop() }
func (c chaosHost) Log(line string)                 { c.h.w.log(c.h, line) }
func (c chaosHost) Logf(format string, args ...any) { c.h.w.event(c.h, format, args...) }
func (c chaosHost) LastOutput() life.Output         { return c.h.lastOutput() }

func (c chaosHost) StopPolicy() (syscall.Signal, time.Duration) {
	return c.h.server.StopSignal, c.h.grace()
}

func (c chaosHost) UnderTest() workload.Process {
	if !c.h.underTest() {
		return nil
	}
	return c.Process()
}

func (c chaosHost) Tasks() map[uint32]bool {
	tasks := map[uint32]bool{}
	for _, t := range c.h.current.tasks {
		tasks[t.goroutine] = true
	}
	return tasks
}

func (c chaosHost) MainGoroutine() uint32 {
	for _, t := range c.h.current.tasks {
		if t.kind == taskMain {
			return t.goroutine
		}
	}
	return 0
}

func (c chaosHost) Start(origin workload.Origin, f func()) workload.Task {
	job := &task{kind: taskDo, method: "Clients", caller: origin}
	return &operation{delegate{c.h, job}, c.h.do(job, f)}
}

// An operation implements [workload.Task].
type operation struct {
	delegate
	pending *wait
}

func (o *operation) Goroutine() uint32 { return o.goroutine }
func (o *operation) Alive() bool       { return o.pending.b.End == nil }
func (o *operation) HeldUp() bool      { return o.host.w.heldUp(o.delegate) }
func (o *operation) AwaitsOpen() bool  { return o.host.w.awaitsOpen(o.goroutine) }
func (o *operation) Wait(why string)   { o.pending.park(why) }
func (o *operation) Abandon()          { o.pending.finish() }

// heldUp reports whether a fault keeps a task from running, or one that it waits for on another host.
func (w *World) heldUp(d delegate) bool {
	return d.task != nil && (d.host.m.Paused() || w.chaos.HoldsDisk(chaosHost{d.host.m, d.host}) || w.heldUp(w.delegates[d.goroutine]))
}
