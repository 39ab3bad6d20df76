package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// maxPacketDelay is the longest time by which a fault delays a packet. A protocol may rely on such a
// bound, as by forgetting the requests that it has seen.
const maxPacketDelay = time.Second

var (
	aimedDrop = &aim{point.Send, 0, 1, divertible, func(f *fault, _ *sched.Stream, s *scene) {
		f.divert(s, point.Action{Kind: point.Drop})
	}}
	aimedDuplicate = &aim{point.Send, 0, 1, divertible, duplicate}
	aimedLateness  = &aim{point.Send, 0, 1, divertible, delayDatagram}
)

// divertible reports whether the visit is of a datagram from or to a target. The faults of the name
// server are a kind of their own.
func divertible(e *Engine, h Host, v *track.Visit) bool {
	peer := e.host(v.Peer) // nil for a group or a NAT
	if v.Connection != nil || v.Peer == simnet.NameServer || e.spares(v.Host) || peer != nil && e.spares(v.Peer) {
		return false
	}
	return e.IsTarget(h) || e.IsTarget(peer) || peer == nil
}

func (e *Engine) reorders() bool { return e.config.Kinds&(1<<reorderingBit) != 0 }

// lateness draws the delay of a datagram, which ends before the engine stops.
func (f *fault) lateness(d *sched.Stream) time.Duration {
	return between(d, time.Millisecond, f.longestDelay())
}

func (f *fault) longestDelay() time.Duration { return max(0, min(maxPacketDelay, f.remaining)) }

// duplicate makes a datagram arrive twice. If reordering is allowed, the copy usually comes after
// the exchange has moved on.
func duplicate(f *fault, d *sched.Stream, s *scene) {
	a := point.Action{Kind: point.Duplicate}
	if d.N(3) > 0 && f.e.reorders() {
		a.For = f.lateness(d)
	}
	f.divert(s, a)
}

// delayDatagram makes a datagram late, often until just after one of the receiver's timeouts.
func delayDatagram(f *fault, d *sched.Stream, s *scene) {
	delay, longest := f.lateness(d), f.longestDelay()
	if peer := f.e.host(s.Peer); peer != nil && d.N(2) == 0 {
		delay = min(cmp.Or(nearTimeout(d, peer, longest), delay), longest)
	}
	if delay > 0 {
		f.divert(s, point.Action{Kind: point.Late, For: delay})
	}
}

// divert makes f apply an action to the datagram of a scene.
func (f *fault) divert(s *scene, a point.Action) {
	f.Hosts = slices.DeleteFunc([]string{s.Host, s.Peer}, func(name string) bool { return f.e.host(name) == nil })
	f.Text, f.duration = Diverted(&s.Visit, a), max(a.For, time.Nanosecond)
	f.begin = func() {
		f.acted(a)
		Divert(f.e.net, s.verdict, a, fmt.Sprint("chaos: datagram ", f.Number))
		s.verdict.Detour.Orderly = true // the test's link may promise an order
	}
}

// Divert applies an action to the datagram that a call is about to send. Observers of the network
// see the effect as that of a rule, whose name must be unique.
func Divert(n *simnet.Network, verdict *point.Verdict, a point.Action, rule string) {
	verdict.Detour = &simnet.Detour{Late: a.For, Twice: a.Kind == point.Duplicate, Lost: a.Kind == point.Drop, Rule: rule}
	n.NoteDetour(rule)
}

// Diverted returns a clause for the effect of an action on the datagram of a visit.
func Diverted(v *track.Visit, a point.Action) string {
	subject := fmt.Sprintf("the datagram %q from %s", v.Subject, v.Host)
	if protocol.IsSizeClass(v.Subject) {
		subject = fmt.Sprintf("a %d-byte datagram from %s", v.Size, v.Host)
	}
	if v.Peer != "" {
		subject += " to " + v.Peer
	}
	switch {
	case a.Kind == point.Drop:
		return subject + " was dropped"
	case a.Kind == point.Late:
		return subject + " was delayed by " + text.Span(a.For)
	case a.For > 0:
		return subject + " was duplicated, and the copy delayed by " + text.Span(a.For)
	}
	return subject + " was duplicated"
}
