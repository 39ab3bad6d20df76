package simnet

import (
	"time"

	"github.com/dstkit/dst/internal/base/hook"
)

// divert schedules a datagram that has a detour and would otherwise arrive after delay. Unlike
// [path.schedule], it does not hold up the packets that follow.
func (p *path) divert(d *Datagram, delay time.Duration) {
	detour := d.detour
	if d.detour = nil; !detour.Twice {
		p.n.note(RuleDelayed, p.from, p.to, d)
	}
	p.inflight++
	p.n.w.Schedule(&d.event, p.n.w.Now()+int64(delay+detour.Late), (*arrival)(d))
}

// loopBack delivers a datagram to the host that has sent it.
func (s *Stack) loopBack(d *Datagram) {
	switch {
	case d.detour != nil:
		s.divert(d)
	case s.n.own().Courier != nil:
		s.handOver(d)
	default:
		s.input(d)
	}
}

// handOver passes a datagram to the courier. That may keep it, so it does not return to the pool.
func (s *Stack) handOver(d *Datagram) {
	n, delivered := s.n, false
	n.own().Courier.Carry(hook.Flow{From: d.src, To: d.dst}, d.Payload, func() {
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
	n, detour, late := s.n, d.detour, d
	if d.detour = nil; detour.Twice {
		late = n.clone(d)
		n.note(Duplicated, s, s, d)
		s.input(d)
	} else {
		n.note(RuleDelayed, s, s, d)
	}
	n.w.After(detour.Late, func() {
		if s.on {
			s.input(late)
		} else {
			n.put(late)
		}
	})
}
