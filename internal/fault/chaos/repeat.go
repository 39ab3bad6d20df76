package chaos

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// A repetition makes an engine inject the faults of an earlier one again.
type repetition struct {
	of     *Engine
	spared []Host
}

// Repeat returns an engine that injects the faults of e again, at the same times and points, except
// those that end the process of a spared host. Latest is the world's last engine, which has stopped.
func (e *Engine) Repeat(latest *Engine, spared []Host) (*Engine, error) {
	c := e.config
	c.repeats, c.Listed = &repetition{e, spared}, []sched.Decision{}
	for _, f := range e.begun {
		if f.kind != nil && !f.ends(spared) {
			c.Listed = append(c.Listed, sched.Decision{Choice: sched.ChooseFault, Key: f.Key(), Nth: f.index})
		}
	}
	return New(e.world, e.sim, e.net, e.points, latest, c)
}

// listed reports whether the fault is in Config.Listed.
func (f *fault) listed() bool {
	return slices.ContainsFunc(f.e.config.Listed, func(d sched.Decision) bool { return d.Key == f.Key() && d.Nth == f.index })
}

// ends reports whether the fault ends the process of one of some hosts.
func (f *fault) ends(hosts []Host) bool {
	mayEnd := f.kind.endsProcesses() || f.kind.custom != nil
	return mayEnd && slices.ContainsFunc(f.claimed, func(h Host) bool { return slices.Contains(hosts, h) })
}

func (k *kind) endsProcesses() bool {
	return k.class == sched.ClassKill || k.class == sched.ClassShutdown
}
