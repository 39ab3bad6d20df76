package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A fault is filled in by the draw function of its kind.
type fault struct {
	Fault
	e         *Engine
	kind      *kind         // nil for the faults of degrade
	key       sched.Thing   // of the fault's decision
	index     uint64        // among the decisions with that key
	order     []Host        // the targets in random order; a fault on one host uses the first
	remaining time.Duration // until the engine stops

	duration   time.Duration // zero if the fault does not end at a fixed time
	plan       string        // logged instead of Text, if set
	resource   resource      // reserved on the claimed hosts
	claimed    []Host
	links      []link // cut at some time during the fault
	excuses    bool   // the claimed hosts may exit with an error
	rots       bool   // its damage to their disks outlasts it
	empties    bool   // the claimed host loses its disk
	begin, end func() // end is optional

	site       *track.Site        // that it is aimed at, or nil
	connection *simnet.Connection // that it applies to, or nil

	action    point.Action // of a step or a fault at a line
	act       *track.Act   // noted ahead of the first effect, which it stands for, or nil
	latest    *track.Act   // or nil
	displaces bool         // see Engine.inTheWay

	cutsShutdown bool // it kills a host that another fault has claimed: see Engine.mayCutShutdown

	postponed time.Duration // in total
	ended     bool

	crashes, powerLosses int // so far
}

func (f *fault) Key() uint64    { return f.key.Key() }
func (f *fault) String() string { return f.Text }

func (e *Engine) newFault(k *kind, key sched.Thing, index uint64) *fault {
	return &fault{Fault: Fault{Kind: k.name, Class: k.class}, e: e, kind: k, key: key, index: index, remaining: time.Duration(e.end - e.sim.Now())}
}

// acted notes an effect of the fault that begins now.
func (f *fault) acted(a point.Action) *track.Act {
	if noted := f.act; noted != nil {
		f.act = nil
		return noted
	}
	a.Origin = f.Kind
	act := &track.Act{
		Action: a, Connection: f.connection, Site: f.site,
		Decision: sched.Decision{Choice: sched.ChooseFault, Key: f.Key(), Nth: f.index}, Chaos: f.e.nth - 1, From: f.e.firstVisit,
		Start: time.Duration(f.e.start - sched.Epoch),
	}
	f.e.points.Acted(act)
	f.latest = act
	return act
}

// inject draws a timed fault and attempts it.
func (e *Engine) inject(index uint64, remaining time.Duration) {
	e.SetDefaults()
	if e.adaptMix(); len(e.selection.kinds) == 0 {
		return
	}
	d := e.draws("fault", index)
	k := e.selection.kind(d)
	f := e.newFault(k, sched.Thing(fmt.Sprint("chaos ", e.nth)), index)
	// A draw may set timers, which change the run even if the fault never begins. So a rerun skips what
	// the seed has skipped, unless its plan lists that.
	if e.rests() && !f.listed() && !f.hasListedSequence() {
		return
	}
	f.remaining, f.duration, f.order = remaining, e.profile.duration(d), e.profile.order(d, e.targets())
	if len(f.order) == 0 || e.leftToTargets(f) {
		return
	}
	if k.class == sched.ClassNetwork && !k.zonal {
		f.involveNetworkOnly()
	}
	k.draw(f, d)
	e.attempt(f)
}

// attempt begins a fault, unless it is incomplete or the limits or the run's plan exclude it.
func (e *Engine) attempt(f *fault) (begun bool) {
	if f.begin == nil || e.avoids(f) || e.exceedsMax(f) {
		return false
	}
	displaced := e.inTheWay(f)
	if !e.allowsWithout(f, displaced) || !f.chosen() {
		return false
	}
	e.begin(f)
	e.displace(displaced)
	e.world.Probe(anyFault, true)
	return true
}

// chosen makes the decision through which a plan can omit the fault.
func (f *fault) chosen() bool {
	if r := f.e.config.repeats; r != nil {
		return f.listed() && !f.ends(r.spared)
	}
	return f.e.sim.Stream("chaos").On(sched.ChooseFault, f, f.index).Uint64() != 0
}

func (e *Engine) begin(f *fault) {
	e.number++
	f.Number = e.number
	e.world.Logf("fault %d: %s", f.Number, cmp.Or(f.plan, f.Text))
	e.world.FaultBegan(f.Fault)
	e.active, e.begun = append(e.active, f), append(e.begun, f)
	if f.rots && !slices.Contains(e.damaged, f.claimed[0]) {
		e.damaged = append(e.damaged, f.claimed[0])
	}
	if f.empties {
		e.emptied = append(e.emptied, f.claimed[0])
	}
	e.act(f.begin)
	if f.duration > 0 {
		f.after(f.duration, func() {
			e.finish(f)
			e.drawSequel(f)
		})
	}
}

func (e *Engine) finish(f *fault) {
	f.ended = true
	e.world.FaultEnded(f.Number)
	if f.excuses {
		for _, h := range f.claimed {
			h.Excuse(f.rots)
		}
	}
	e.active = slices.DeleteFunc(e.active, func(other *fault) bool { return other == f })
	if f.end != nil {
		e.act(f.end)
	}
}

// Heal ends all active faults.
func (e *Engine) Heal() {
	for len(e.active) > 0 {
		e.finish(e.active[0])
	}
}

// Excuses reports whether an active fault or lasting damage allows h to exit with an error or panic.
func (e *Engine) Excuses(h Host) bool {
	if e.isDamaged(h) {
		return true
	}
	return slices.ContainsFunc(e.active, func(f *fault) bool { return f.excuses && slices.Contains(f.claimed, h) })
}

// HoldsDisk reports whether a fault of e, which may be nil, affects the disk of h.
func (e *Engine) HoldsDisk(h Host) bool { return e != nil && e.holds(h, disk) }

// after runs step after d and any postponement in the meantime, unless the fault has ended.
func (f *fault) after(d time.Duration, step func()) {
	before := f.postponed
	f.e.sim.After(d, func() {
		if f.postponed > before {
			f.after(f.postponed-before, step)
		} else {
			f.apply(step)
		}
	})
}

// apply runs step, unless the fault has ended.
func (f *fault) apply(step func()) {
	if !f.ended {
		f.e.act(step)
	}
}

// prolong usually returns d, but sometimes up to two thirds of the run, to outlast failure detectors,
// leases and retry budgets. Only some seeds do so, because a long outage blocks others.
func (f *fault) prolong(d time.Duration) time.Duration {
	if !f.e.profile.longOutages {
		return d
	}
	draws := f.e.draws("long outage", f.index)
	if draws.N(3) > 0 {
		return d
	}
	return max(d, between(draws, f.e.length(longTimeout), 2*f.e.length(longestFault)))
}

// describe sets the fault's text to a clause followed by its duration.
func (f *fault) describe(format string, args ...any) {
	f.Text = fmt.Sprintf(format, args...) + " for " + text.Span(min(f.duration, f.remaining))
}
