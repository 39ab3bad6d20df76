package workload

import (
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/script"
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
	scenarios []*script.Scenario
	targets   []target // of the other faults that the test has scripted
}

// beginRepetitions returns nil if the run must do without them.
func (l *leakCheck) beginRepetitions() *repetitions {
	sched.Enter()
	defer sched.Leave()
	w, r := l.w, &repetitions{leakCheck: l}
	if w.terms.NoRepetitions || w.Broken() {
		return nil
	}
	// A workload that ended before the warm-up has left nothing, and one that is active goes on by itself.
	r.loads = slices.DeleteFunc(slices.Clone(w.workloads), func(c *Clients) bool { return c.end < l.workloads[0].start || c.active() })
	if w.healed() && !w.terms.CalmRepetitions {
		r.engine = w.Chaos()
		var others int
		if r.scenarios, others = w.Scenarios.Repeatable(); len(r.scenarios) == 0 || others > 0 {
			r.targets = w.targets
		}
	}
	w.facts.UntimelyFaults = len(r.scenarios)+len(r.targets) > 0 || r.engine != nil && w.calmInvariant
	for _, h := range w.CheckedHosts() {
		if p := h.UnderTest(); p != nil { // a leak that ran into the limit would seem to level off
			p.LiftDescriptorLimit()
		}
	}
	w.sw.EndStalls()
	w.sw.Unplanned = true
	w.StopRecording()
	w.facts.RepeatedAt = w.sw.Elapsed()
	return r
}

// repeat makes one repetition, and reports whether the workload still works.
func (r *repetitions) repeat(suspects []leaks.Class) bool {
	w := r.w
	endFaults := r.beginFaults(suspects)
	attempts := r.runLoads()
	endFaults()
	r.calls += len(attempts)
	// A cache that the faults let only a few calls reach would grow as steadily as a leak.
	if r.engine != nil && mostlyFailed(attempts) {
		attempts = append(attempts, r.runLoads()...)
	}
	return anySucceeded(attempts) || w.persist(r.workloads[0].load.Patience, func() bool {
		c := r.workloads[0] // the faults may have left no time for a success
		return anySucceeded(c.runBatch(c.ops, len(c.ops)))
	})
}

// runLoads runs all rounds of the workloads.
func (r *repetitions) runLoads() []*attempt {
	var running sync.WaitGroup
	batches := make([][]*attempt, len(r.loads))
	for i, c := range r.loads {
		running.Go(func() { batches[i] = c.runBatch(c.ops, c.rounds()) })
	}
	running.Wait()
	return slices.Concat(batches...)
}

func mostlyFailed(attempts []*attempt) bool {
	failed := 0
	for _, a := range attempts {
		if a.failed {
			failed++
		}
	}
	return 4*failed > 3*len(attempts)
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
	w.Logf("NoLeaks: repetition %d of the workload, for the %vs of %s", r.count, suspects[0].Kind, suspects[0].Host)
	var spared []chaos.Host
	for _, h := range w.Hosts() {
		if slices.ContainsFunc(suspects, func(c leaks.Class) bool { return c.Host == h.String() }) {
			spared = append(spared, h)
		}
	}
	disarm := w.Scenarios.Repeat(r.scenarios, spared)
	var engine *chaos.Engine
	if r.engine != nil {
		var err error
		if engine, err = r.engine.Repeat(w.Chaos(), spared); err != nil {
			w.Warn(notice.LeakNotRepeated.With("any host", "the faults of Chaos").Detailed(err.Error()))
		} else {
			w.SetChaos(engine)
			w.Go(engine.Run)
		}
	}
	r.imitate(spared)
	return func() {
		sched.Enter()
		disarm()
		sched.Leave()
		if engine != nil {
			engine.Stop()
		}
		if len(r.scenarios)+len(r.targets) > 0 {
			w.HealAll()
		}
		w.AwaitRecovery()
	}
}

// imitate stands in for the faults that the body has injected by calls, which only it could repeat.
// Each target gets one fault of its class, for a share of the repetition. It is called in kernel context.
func (r *repetitions) imitate(spared []chaos.Host) {
	w, c := r.w, r.workloads[0]
	share := time.Duration(c.rounds()) * c.load.Interval / time.Duration(2*len(r.targets)+1)
	for i, t := range r.targets {
		h := w.Host(t.host)
		if h == nil { // a NAT
			continue
		}
		w.sw.After(time.Duration(2*i+1)*share, func() {
			switch {
			case t.class == sched.ClassPause:
				w.Interrupt(h, point.Pause)
			case t.class == sched.ClassNetwork:
				w.net.Partition([]string{h.String()})
			case t.class == sched.ClassKill && h.HasMain() && !slices.Contains(spared, h):
				w.Interrupt(h, point.Crash)
			case t.class == sched.ClassKill || t.class == sched.ClassConnection:
				for _, conn := range w.net.Connections(h.String(), "") {
					conn.Reset()
				}
			}
			w.sw.After(share, w.HealAll)
		})
	}
}
