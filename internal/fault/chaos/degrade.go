package chaos

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// degrade breaks as many hosts as may be down, until the world is healed.
func (e *Engine) degrade() {
	hosts, d := e.targets(), e.draws("broken", 0)
	for i, h := range e.damagedFirst(shuffled(d, hosts))[:min(e.maxDown(len(hosts)), len(hosts))] {
		name, f := h.String(), &fault{e: e, index: uint64(i)}
		mode := [...]struct {
			key, kind, text string // saved failures hold a hash of key
			class           sched.Class
			begin           func()
		}{
			{" stays without power", "power losses", " lost power", sched.ClassKill, func() { f.takeDown(h, true) }},
			{" stays cut off", "partitions", " was partitioned from all other hosts", sched.ClassNetwork, func() { e.net.Partition([]string{name}) }},
			{" stays paused", "pauses", " was paused", sched.ClassPause, h.Pause},
		}[d.N(3)]
		f.key, f.begin = sched.Thing(name+mode.key), mode.begin
		f.Fault = Fault{Kind: mode.kind, Hosts: []string{name}, Class: mode.class, Text: name + mode.text}
		f.plan = f.Text + " (Degraded: until HealAll)"
		if f.chosen() && h.Running() {
			e.broken = append(e.broken, name)
			e.begin(f)
		}
	}
	e.world.ProbeChaos(len(e.broken) > 0)
}

// Broken returns the hosts that Config.Degraded left broken.
func (e *Engine) Broken() []string { return slices.Clone(e.broken) }
