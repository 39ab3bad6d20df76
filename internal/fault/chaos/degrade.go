package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A breakage is a way in which a host stays broken.
type breakage struct {
	key, kind, text string // saved failures hold a hash of key
	bit             uint8
	class           sched.Class
	begin           func(*fault, Host)
}

var breakages = [...]breakage{
	{" stays without power", "power losses", " lost power", powerLossesBit, sched.ClassKill, func(f *fault, h Host) { f.takeDown(h, point.PowerLoss) }},
	cutOff,
	{" stays paused", "pauses", " was paused", pausesBit, sched.ClassPause, func(_ *fault, h Host) { h.Pause() }},
	{" stays down", "crashes", " crashed", crashesBit, sched.ClassKill, func(f *fault, h Host) { f.takeDown(h, point.Crash) }},
}

var cutOff = breakage{
	" stays cut off", "partitions", " was partitioned from all other hosts", partitionsBit, sched.ClassNetwork,
	func(f *fault, h Host) { f.e.net.Partition([]string{h.String()}) },
}

// breakages returns those of the selected kinds, or else a partition, which destroys nothing.
func (e *Engine) breakages() []breakage {
	selected := slices.DeleteFunc(slices.Clone(breakages[:]), func(b breakage) bool { return e.config.Kinds&(1<<b.bit) == 0 })
	if len(selected) == 0 {
		return []breakage{cutOff}
	}
	return selected
}

// unready returns the targets that will count as down just after the world has healed.
func (e *Engine) unready() []Host {
	if e.config.Ready == nil {
		return slices.Clone(e.emptied)
	}
	return slices.DeleteFunc(slices.Clone(e.targets()), func(h Host) bool {
		_, stopping := e.stopping[h]
		return h.Running() && !stopping && !e.recovering[h] && !slices.Contains(e.emptied, h)
	})
}

// degrade breaks as many hosts as may be down, until the world is healed. It begins with those that
// count as down anyway.
func (e *Engine) degrade(unready []Host) {
	d := e.draws("broken", 0)
	hosts := shuffled(d, e.targets())
	rank := func(h Host) int {
		if slices.Contains(e.emptied, h) { // it may need all others to recover
			return -1
		}
		return pick(slices.Contains(unready, h), 0, 1)
	}
	slices.SortStableFunc(e.damagedFirst(hosts), func(a, b Host) int { return rank(a) - rank(b) })
	modes := e.breakages()
	units := e.units(hosts)
	for i, h := range slices.Concat(units[:min(e.maxDown(len(units)), len(units))]...) {
		name, f := h.String(), &fault{e: e, index: uint64(i)}
		mode := modes[d.N(len(modes))]
		f.key = sched.Thing(name + mode.key)
		f.begin = func() { mode.begin(f, h) }
		f.Fault = Fault{Kind: mode.kind, Hosts: []string{name}, Class: mode.class, Text: name + mode.text}
		f.plan = f.Text + " (Degraded: until HealAll)"
		if f.chosen() && h.Running() {
			e.broken = append(e.broken, name)
			e.begin(f)
		}
	}
	e.world.Probe(anyFault, len(e.broken) > 0)
}

// Broken returns the hosts that Config.Degraded left broken.
func (e *Engine) Broken() []string { return slices.Clone(e.broken) }
