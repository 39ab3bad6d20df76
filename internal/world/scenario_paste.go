package world

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A paste runs the lines that a report offers in place of World.Chaos, so that the report can say
// whether they reproduce its failure. It makes the calls that point.Script.Source prints.
type paste struct {
	w     *World
	calls int       // of World.Chaos so far
	last  *Scenario // of the lines; its Wait stands in for those of Faults
}

// replacesChaos is called by World.Chaos, and reports whether the run's scenario replaces that call.
func (p *paste) replacesChaos() bool {
	w := p.w
	lines := w.request.Paste
	if lines == nil {
		return false
	}
	if p.calls++; p.calls != lines.Chaos+1 {
		return false
	}
	if lines.Latency {
		w.net.SetDefault(simnet.Link{Latency: simnet.Uniform(point.MinLatency, point.MaxLatency)})
	}
	var previous *script.Scenario
	for _, step := range lines.Steps {
		if step.Peer == "" && step.After && step.Op&point.Messages != 0 { // only To and From select a direction
			step.Op = point.Messages
		}
		s := w.newScenario(w.Host(step.Host), point.Step{Place: step.Place, Nth: step.Nth}, previous)
		if step.Later > 0 {
			s.Later(step.Later)
		}
		if step.Stall > 0 {
			s.Stall(step.Stall)
		}
		s.pasteFault(step.Host, step.Action)
		p.last, previous = s, s.state
	}
	return true
}

func (s *Scenario) pasteFault(host string, a point.Action) {
	near, far := point.Sides(a.Links)
	switch k := a.Kind; {
	case k == "":
		sched.Enter()
		defer sched.Leave()
		s.state.Counts = true
	case k == point.Partition && len(a.Links) == 2*len(near)*len(far):
		if slices.Contains(far, host) {
			near, far = far, near
		}
		s.Partition(far...).On(near...).For(a.For)
	case k == point.Inject || k == point.Apply:
		s.Inject(a.Origin).edit("Inject", func(step *point.Step) { step.Action = a })
	case k.Interrupts() || k == point.LoseDisk:
		s.Choose(string(k), k, nil).On(a.Hosts...).For(a.For)
	case k == point.Late:
		s.Delay(a.For)
	case k.OnCall() || k.OnConnection():
		s.Choose(string(k), k, func(step *point.Step) { step.Action = a })
	default:
		s.Do(func() { time.AfterFunc(a.For, s.w.faults.paste.beginFault(a)) }) //dst:ignore wallclock virtual: it runs in a world
	}
}

// beginFault begins a fault for which Scenario has no method, and returns the function that ends it.
func (p *paste) beginFault(a point.Action) (end func()) {
	w := p.w
	switch a.Kind {
	case point.Move:
		h := w.Host(a.Hosts[0])
		h.Crash()
		h.ChangeAddr()
		return h.Restart
	case point.FlipBit, point.CutFile:
		h := w.Host(a.Hosts[0])
		h.Crash()
		sched.Enter()
		defer sched.Leave()
		h.m.Disk().Damage(a.File, a.Keep, a.Kind == point.CutFile)
		return h.Restart
	case point.ClockStep:
		c := w.Host(a.Hosts[0]).Clock()
		c.Step(a.By)
		return func() { c.Step(-a.By) }
	case point.Unplug:
		w.net.Down(a.Hosts[0])
	case point.Rule:
		for _, rule := range a.Rules() {
			w.net.Rule(rule, rule)
		}
	case point.Partition:
		for _, l := range a.Links {
			w.net.Cut(l[0], l[1])
		}
	}
	return w.net.Heal
}
