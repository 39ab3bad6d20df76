package simnet

import (
	"net/netip"
	"time"
)

// A Detour makes a datagram arrive late, twice or never. Later datagrams overtake a late one.
type Detour struct {
	Late  time.Duration // added to the time that the datagram takes
	Twice bool          // the datagram is on time, and Late applies to a copy
	Lost  bool

	Orderly bool   // on a link that keeps the order of packets, later ones wait instead
	Rule    string // the name under which observers see its effect, or ""
}

// A Flow is the source and the destination of a datagram.
type Flow struct{ From, To netip.AddrPort }

// A Courier takes over the datagrams that a host sends to itself.
type Courier interface {
	// Carry is called on the sending goroutine. Each call of deliver, now or later, delivers a copy.
	Carry(f Flow, payload []byte, deliver func())

	// Read is called on a goroutine that reads a datagram.
	Read(Flow)
}

// noteDetour records the effect of a datagram's detour, and removes that from the datagram.
func (n *Network) noteDetour(from, to *Stack, d *Datagram) *Detour {
	detour, verb := d.detour, RuleDelayed
	if detour.Lost {
		verb = RuleDropped
	} else if detour.Twice {
		verb = RuleDuplicated
	}
	d.detour, n.ruling = nil, detour.Rule
	n.note(verb, from, to, d)
	n.ruling = ""
	return detour
}

// divert schedules a datagram that has a detour and would otherwise arrive after delay.
func (p *path) divert(d *Datagram, delay time.Duration) {
	switch detour := p.n.noteDetour(p.from, p.to, d); {
	case detour.Lost:
		p.c.RuleDrops++
		p.n.put(d)
	case detour.Orderly && (p.instant || p.link.InOrder):
		p.schedule(d, delay+detour.Late, p.link.InOrder)
	default: // unlike schedule, this does not hold up the packets that follow
		p.inflight++
		p.n.w.Schedule(&d.event, p.n.w.Now()+int64(delay+min(detour.Late, longest)), (*arrival)(d))
	}
}

// loopBack delivers a datagram to the host that has sent it.
func (s *Stack) loopBack(d *Datagram) {
	switch {
	case d.detour != nil:
		s.divert(d)
	case s.n.Courier != nil:
		s.handOver(d)
	default:
		s.input(d)
	}
}

// handOver passes a datagram to the courier. That may keep it, so it does not return to the pool.
func (s *Stack) handOver(d *Datagram) {
	n, delivered := s.n, false
	n.Courier.Carry(Flow{From: d.src, To: d.dst}, d.Payload, func() {
		if delivered {
			n.note(Duplicated, s, s, d)
		}
		if delivered = true; s.on {
			s.input(n.clone(d))
		}
	})
	if !delivered {
		n.note(Lost, s, s, d)
	}
}

// divert is [path.divert] for a datagram within a host.
func (s *Stack) divert(d *Datagram) {
	n, late := s.n, d
	detour := n.noteDetour(s, s, d)
	if detour.Lost {
		n.put(d)
		return
	} else if detour.Twice {
		late = n.clone(d)
		s.input(d)
	}
	n.w.After(detour.Late, func() {
		if s.on {
			s.input(late)
		} else {
			n.put(late)
		}
	})
}
