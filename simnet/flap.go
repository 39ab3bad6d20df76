package simnet

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/sched"
)

// A Flapping is a link or an interface that goes down and comes up again, until
// [Flapping.Stop] or Heal.
type Flapping struct {
	n        *Network
	a, b     *Stack // the link's ends, or the interface's host and nil
	up, down Dist
	off      bool   // down just now
	times    uint64 // up or down, so far
	event    sched.Event
}

// leastFlap is the shortest time up or down: each is a line in the run's log.
const leastFlap = time.Millisecond

// Flap makes the link between two hosts go down and come up again, in both directions. It
// is up for a time drawn from up, then down for one drawn from down, and so on. While it is down,
// packets are lost as after Cut. Each time is at least a millisecond. Flap panics if up or down
// gives nothing above zero.
func (n *Network) Flap(a, b string, up, down Dist) *Flapping {
	sched.Enter()
	defer sched.Leave()
	x, y := n.pair("Flap", a, b)
	n.linked("Flap", x, y)
	return n.flap("Flap", x, y, up, down)
}

// FlapHost does the same with a host's interface. While it is down, it behaves as after Down.
func (n *Network) FlapHost(host string, up, down Dist) *Flapping {
	sched.Enter()
	defer sched.Leave()
	return n.flap("FlapHost", n.host("FlapHost", host), nil, up, down)
}

func (n *Network) flap(call string, a, b *Stack, up, down Dist) *Flapping {
	if up == nil || down == nil {
		panic(fmt.Sprintf("simnet: %s: needs a distribution of the times up, and one of the times down", call))
	}
	for _, d := range []Dist{up, down} {
		c, isConstant := d.(constant)
		u, isUniform := d.(uniform)
		if isConstant && c <= 0 || isUniform && u.max <= 0 {
			panic(fmt.Sprintf("simnet: %s: needs times above zero, found %v", call, d))
		}
	}
	f := &Flapping{n: n, a: a, b: b, up: up, down: down}
	for _, o := range n.flaps {
		if o.a == a && o.b == b || o.a == b && o.b == a {
			panic(fmt.Sprintf("simnet: %s: %s flaps already; stop that first", call, f.name()))
		}
	}
	n.flaps = append(n.flaps, f)
	n.fault(faultFlap, a, b)
	n.tell("%s flaps: up for %v, down for %v", f.name(), up, down)
	if n.w.Injects(sched.ClassNetwork, func() string { return f.name() + " flapped" }) {
		f.arm(up)
	}
	return f
}

func (f *Flapping) name() string {
	if f.b == nil {
		return "the interface of " + f.a.name
	}
	return "the link " + f.a.name + " = " + f.b.name
}

func (f *Flapping) arm(d Dist) {
	f.times++
	f.n.w.Schedule(&f.event, f.n.w.Now()+int64(max(draw(d, f.n.net.On(sched.ChooseOther, sched.Thing(f.name()), f.times)), leastFlap)), (*flapEvent)(f))
}

// flapEvent is the end of a time up or down.
type flapEvent Flapping

func (e *flapEvent) Fire() {
	f := (*Flapping)(e)
	f.set(!f.off)
	if f.off {
		f.n.fault(faultFlapDown, f.a, f.b)
		f.n.tell("%s goes down", f.name())
		f.arm(f.down)
	} else {
		f.n.fault(faultFlapUp, f.a, f.b)
		f.n.tell("%s comes up", f.name())
		f.arm(f.up)
	}
}

func (f *Flapping) set(off bool) {
	f.off = off
	if f.b == nil {
		f.a.flap = off
		f.a.refresh()
		return
	}
	for _, p := range [...]*path{f.n.path(f.a, f.b), f.n.path(f.b, f.a)} {
		p.flapped = off
		p.refresh()
	}
}

// Stop ends the flapping; what is down comes up. Stopping twice is harmless.
func (f *Flapping) Stop() {
	sched.Enter()
	defer sched.Leave()
	if f.end() {
		f.n.fault(faultSteady, f.a, f.b)
		f.n.tell("%s stops flapping", f.name())
	}
}

// end reports whether it had not ended before.
func (f *Flapping) end() bool {
	for i, o := range f.n.flaps {
		if o == f {
			f.n.flaps = append(f.n.flaps[:i], f.n.flaps[i+1:]...)
			f.n.w.Cancel(&f.event)
			f.set(false)
			return true
		}
	}
	return false
}
