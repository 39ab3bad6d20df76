package dst

import (
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// repetitions repeat the load and the faults of a run after its body. They only measure what the run
// has left behind, so minimization cannot change them, and a diagnosis does not see them.
type repetitions struct {
	*leakCheck
	loads        []*Clients
	count, calls int

	// These are the faults to repeat. There are none if one is still in effect.
	engine    *chaos.Engine
	scenarios []*Scenario
	targets   []target // of the other faults that the test has scripted
}

// beginRepetitions returns nil if the run must do without them.
func (l *leakCheck) beginRepetitions() *repetitions {
	sched.Enter()
	defer sched.Leave()
	w, r := l.w, &repetitions{leakCheck: l}
	if w.terms.noRepetitions || w.failed {
		return nil
	}
	// A workload that ended before the warm-up has left nothing, and one that is active goes on by itself.
	r.loads = slices.DeleteFunc(slices.Clone(w.workloads), func(c *Clients) bool { return c.end < l.workloads[0].start || c.active() })
	if w.healed() {
		r.engine = w.chaos
		r.scenarios = slices.DeleteFunc(slices.Clone(w.scenarios), func(s *Scenario) bool { return !s.endsByItself() })
		if len(r.scenarios) == 0 || len(r.scenarios) < len(w.scenarios) {
			r.targets = w.injector.targets
		}
	}
	for _, h := range w.hosts {
		if h.underTest() { // a leak that ran into the limit would seem to level off
			h.m.Process().LiftDescriptorLimit()
		}
	}
	w.sw.EndStalls()
	hook.Of(w.sw).Unplanned = true
	if w.points != nil {
		w.points.History = nil
	}
	if w.recorder != nil {
		w.recorder.Stop()
	}
	w.repeatedAt = w.sw.Elapsed()
	return r
}

// endsByItself reports whether the scenario's fault has happened, and needs no help to end.
func (s *Scenario) endsByItself() bool {
	a := s.trigger.Action
	return s.phase == begun && (a.Kind.OnCall() || a.Kind.OnConnection() || a.For > 0)
}

// repeat makes one repetition, and reports whether the workload still works.
func (r *repetitions) repeat(suspects []leaks.Class) bool {
	w := r.w
	endFaults := r.beginFaults(suspects)
	var running sync.WaitGroup
	batches := make([][]*attempt, len(r.loads))
	for i, c := range r.loads {
		running.Go(func() { batches[i] = c.runBatch(c.ops, c.rounds()) })
	}
	running.Wait()
	endFaults()
	attempts := slices.Concat(batches...)
	r.calls += len(attempts)
	return anySucceeded(attempts) || w.persist(r.workloads[0].load.Patience, func() bool {
		c := r.workloads[0] // the faults may have left no time for a success
		return anySucceeded(c.runBatch(c.ops, len(c.ops)))
	})
}

func anySucceeded(attempts []*attempt) bool {
	return slices.ContainsFunc(attempts, func(a *attempt) bool { return !a.failed })
}

// beginFaults starts the faults of a repetition. A restart would erase a leak, so no fault ends the
// process of a suspect. The result ends the faults, and waits for the hosts.
func (r *repetitions) beginFaults(suspects []leaks.Class) (end func()) {
	sched.Enter()
	defer sched.Leave()
	w := r.w
	r.count++
	w.event(nil, "NoLeaks: repetition %d of the workload, for the %vs of %s", r.count, suspects[0].Kind, suspects[0].Host)
	var spared []chaos.Host
	for _, h := range w.hosts {
		if slices.ContainsFunc(suspects, func(c leaks.Class) bool { return c.Host == h.name }) {
			spared = append(spared, chaosHost{h.m, h})
		}
	}
	own := w.scenarios
	r.armScenarios(spared)
	var engine *chaos.Engine
	if r.engine != nil {
		var err error
		if engine, err = r.engine.Repeat(w.chaos, spared); err != nil {
			w.warn("NoLeaks could not repeat the faults of Chaos: " + err.Error())
		} else {
			w.chaos.Tally(&w.out.Faults)
			w.chaos = engine
			w.body.Go(engine.Run)
		}
	}
	r.imitate(spared)
	return func() {
		sched.Enter()
		w.scenarios = own
		sched.Leave()
		if engine != nil {
			engine.Stop()
		}
		if len(r.scenarios)+len(r.targets) > 0 {
			w.HealAll()
		}
		w.awaitRecovery()
	}
}

// armScenarios adds a copy of each scenario to the world. It is called in kernel context.
func (r *repetitions) armScenarios(spared []chaos.Host) {
	copies := map[*Scenario]*Scenario{}
	for _, s := range r.scenarios {
		step := s.trigger.Step
		hits := func(h chaos.Host) bool {
			return slices.Contains(step.Hosts, h.String()) || len(step.Hosts) == 0 && h.String() == s.host.name
		}
		if slices.Contains([]point.Kind{point.Crash, point.PowerLoss, point.Stop}, step.Kind) && slices.ContainsFunc(spared, hits) {
			continue
		}
		again := *s
		again.trigger, again.phase, again.previous, again.over = point.Trigger{Step: step}, awaiting, copies[s.previous], make(chan struct{})
		copies[s], r.w.scenarios = &again, append(r.w.scenarios, &again)
	}
}

// imitate stands in for the faults that the body has injected by calls, which only it could repeat.
// Each target gets one fault of its class, for a share of the repetition. It is called in kernel context.
func (r *repetitions) imitate(spared []chaos.Host) {
	w, c := r.w, r.workloads[0]
	share := time.Duration(c.rounds()) * c.load.Interval / time.Duration(2*len(r.targets)+1)
	for i, t := range r.targets {
		h := w.lookup(t.host)
		if h == nil { // a NAT
			continue
		}
		w.sw.After(time.Duration(2*i+1)*share, func() {
			switch {
			case t.class == sched.ClassPause:
				h.Pause()
			case t.class == sched.ClassNetwork:
				w.net.Partition([]string{h.name})
			case t.class == sched.ClassKill && h.main != nil && !slices.Contains(spared, chaos.Host(chaosHost{h.m, h})):
				h.Crash()
			case t.class == sched.ClassKill || t.class == sched.ClassConnection:
				for _, conn := range w.net.Connections(h.name, "") {
					conn.Reset()
				}
			}
			w.sw.After(share, w.healAll)
		})
	}
}
