package dst

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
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
	engine, err := chaos.New(chaosWorld{w}, w.sw, w.net, w.trackPoints(), w.chaos, chaos.Config{
		Hosts: c.Hosts, NetworkOnly: c.NetworkOnly, Clients: c.Clients, Down: c.Down, Split: c.Split, Ready: c.Ready,
		Until: c.Until, Kinds: chaos.Kinds(c.Kinds), Degraded: c.Degraded,
		KeepsDamage: w.checker.Has(workload.Recovers | workload.NoLeaks),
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

// trackPoints starts to name fault points, unless it has. It is called in kernel context.
func (w *World) trackPoints() *track.Tracker {
	if w.points == nil {
		w.points = track.New(w.net)
		w.points.Visited, w.points.Locate, w.points.History = w.visited, w.request.Points, w.out.History
		w.sys.trackPoints(w.points)
	}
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

// closePoints is called when an attempt at the run has ended.
func (w *World) closePoints() {
	if w.points == nil {
		return
	}
	if w.points.Close(); w.request.Points {
		w.out.Points = w.points.Tallies()
	}
}

// chaosWorld implements [chaos.World].
type chaosWorld struct{ w *World }

func (c chaosWorld) HealAll()                        { c.w.supervisor.Healed(); c.w.healAll() }
func (c chaosWorld) ClocksDrift() bool               { return c.w.spread.Drift != 0 }
func (c chaosWorld) Logf(format string, args ...any) { c.w.event(nil, format, args...) }
func (c chaosWorld) Probe(injected bool)             { c.w.probe(trial.Site{Kind: probing.Chaos}, injected) }

func (c chaosWorld) FaultBegan(f chaos.Fault) {
	c.w.supervisor.Fault(false)
	c.w.checker.ChaosFault()
	if r := c.w.recorder; r != nil {
		r.FaultBegan(f.Number, event.Event{Kind: event.Fault, Fault: f.Kind, Class: f.Class, Hosts: f.Hosts, Text: f.Text})
	}
}

func (c chaosWorld) FaultEnded(number int) {
	c.w.supervisor.Aftermath()
	if r := c.w.recorder; r != nil {
		r.Fault(number).End = c.w.sw.Elapsed()
	}
}

func (c chaosWorld) Hosts() (all []chaos.Host) {
	for _, h := range c.w.hosts {
		all = append(all, chaosHost{h.m, h})
	}
	return all
}

func (c chaosWorld) Postponement(host chaos.Host) time.Duration {
	h := host.(chaosHost).h
	h.due = c.w.injector.next()
	return h.due.delay
}

func (c chaosWorld) Kill(host chaos.Host, power bool, number int) {
	h := host.(chaosHost).h
	if h.due == nil {
		h.due = c.w.injector.next()
	}
	due := h.due
	h.due, h.current.killer = nil, &due.Injection
	if r := c.w.recorder; r != nil {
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

// scriptWorld implements [script.World].
type scriptWorld struct{ chaosWorld }

func (s scriptWorld) Go(f func())         { s.w.body.Go(f) }
func (s scriptWorld) AwaitRecovery()      { s.w.awaitRecovery() }
func (s scriptWorld) Warn(message string) { s.w.warn(message) }

func (scriptWorld) Interrupt(host chaos.Host, kind point.Kind) (await func()) {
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

func (scriptWorld) Restore(host chaos.Host, kind point.Kind) {
	if h := host.(chaosHost).h; kind == point.Pause {
		h.resume()
	} else {
		h.revive()
	}
}

// chaosHost implements [chaos.Host] and, with the methods in clients_adapter.go, [workload.Host].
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
func (c chaosHost) Timeouts() []time.Duration       { return c.h.timeouts() }
func (c chaosHost) EndsSessions() bool              { return c.h.endsSessions() }
func (c chaosHost) EndSession(s *simnet.Connection) { c.h.endSession(s) }

func (c chaosHost) StopSignal() string { return c.h.stopSignalName() }

func (c chaosHost) SetStalls(on bool) {
	c.h.w.sw.Machines()[slices.Index(c.h.w.hosts, c.h)].SetStalls(on)
}
