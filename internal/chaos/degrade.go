package chaos

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// degrade breaks as many hosts as may be down, until the world is healed.
func (e *Engine) degrade() {
	hosts, d := e.targets(), e.draws("broken", 0)
	for i, h := range shuffled(d, hosts)[:min(e.maxDown(len(hosts)), len(hosts))] {
		e.number++
		name := h.String()
		mode := [...]struct {
			key, kind, text string // saved failures hold a hash of key
			kills           bool
			begin           func()
		}{
			{" stays without power", "power losses", " lost power", true, func() { e.world.Kill(h, true, e.number) }},
			{" stays cut off", "partitions", " was partitioned from all other hosts", false, func() { e.net.Partition([]string{name}) }},
			{" stays paused", "pauses", " was paused", false, h.Pause},
		}[d.N(3)]
		f := &fault{e: e, key: sched.Thing(name + mode.key), index: uint64(i), begin: mode.begin}
		f.Fault = Fault{Kind: mode.kind, Hosts: []string{name}, Kills: mode.kills, Text: name + mode.text}
		f.plan = f.Text + " (Degraded: until HealAll)"
		if f.chosen() && h.Running() {
			e.broken = append(e.broken, name)
			e.begin(f)
		}
	}
	e.world.Probe(len(e.broken) > 0)
}

// Broken returns the hosts that Config.Degraded left broken.
func (e *Engine) Broken() []string { return slices.Clone(e.broken) }
