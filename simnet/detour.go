package simnet

import "time"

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
	if d.detour == nil {
		s.input(d)
	} else {
		s.divert(d)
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
