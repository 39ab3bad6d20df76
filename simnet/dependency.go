package simnet

import (
	"net/netip"
	"slices"
	"time"
)

// A Dependency is a host that the process on a [Stack] relies on: it has dialed that host, or has sent it
// a datagram before receiving one from it. Its times count from the start of the world, and are
// negative for what has not happened.
type Dependency struct {
	Host     string        // or [NameServer]
	Hindered time.Duration // when the network last dropped, held, delayed or damaged a packet between the two
	Refused  time.Duration // when the host last had no socket for a dial or a datagram
}

// A contact is what the process on a stack has had to do with another host.
type contact struct {
	Dependency
	heard, needed bool
	ports         []uint16 // that it has dialed
}

// contact returns the contact of the current process with a peer.
func (s *Stack) contact(peer *Stack) *contact {
	return s.contactAt((peer.index+1)%(serverIndex+1), peer.name) // the name server comes first
}

func (s *Stack) contactAt(slot int, host string) *contact {
	for len(s.contacts) <= slot {
		s.contacts = append(s.contacts, nil)
	}
	c := s.contacts[slot]
	if c == nil {
		c = &contact{Dependency: Dependency{Host: host, Hindered: -1, Refused: -1}}
		s.contacts[slot] = c
	}
	return c
}

// Dependencies returns those of the stack's process. Like the two methods that follow, it is the
// simulator's own, and is called in kernel context.
func (s *Stack) Dependencies() (list []Dependency) {
	for slot, c := range s.contacts {
		if c == nil || !c.needed {
			continue
		}
		d := c.Dependency
		if s.behind != nil { // beyond a NAT, the packets have its address
			outside := s.behind.contactAt(slot, d.Host)
			d.Hindered = max(d.Hindered, outside.Hindered)
			d.Refused = max(d.Refused, outside.Refused)
		}
		list = append(list, d)
	}
	return list
}

// DependOn adds a dependency that the process reaches without the network, through a socket file.
func (s *Stack) DependOn(peer *Stack) { s.contact(peer).needed = true }

// HasDialed reports whether the stack's process has dialed a TCP port of the host with an address.
func (s *Stack) HasDialed(to netip.AddrPort) bool {
	peer := s.peerAt(to.Addr())
	return peer != nil && slices.Contains(s.contact(peer).ports, to.Port())
}

// Retransmits reports whether TCP is repeating a segment between the stack and the host with an address, in
// either direction. It is the simulator's own, and is called in kernel context.
func (s *Stack) Retransmits(addr netip.Addr) bool {
	peer := s.peerAt(addr)
	return peer != nil && (s.retransmitsTo(peer) || peer.retransmitsTo(s))
}

func (s *Stack) retransmitsTo(peer *Stack) bool {
	for t := s.sockets.first; t != nil; t = t.nextSock {
		if !t.dead() && t.retries > 0 && s.peerAt(t.remote.Addr()) == peer {
			return true
		}
	}
	return false
}

// peerAt returns the other host that has an address, or nil.
func (s *Stack) peerAt(a netip.Addr) *Stack {
	if peer := s.n.byAddr(a.Unmap()); peer != s {
		return peer
	}
	return nil
}

func (s *Stack) noteDial(to netip.AddrPort) {
	peer := s.peerAt(to.Addr())
	if peer == nil {
		return
	}
	c := s.contact(peer)
	c.needed = true
	if !slices.Contains(c.ports, to.Port()) {
		c.ports = append(c.ports, to.Port())
	}
}

func (s *Stack) noteDatagramTo(a netip.Addr) {
	if peer := s.peerAt(a); peer != nil {
		c := s.contact(peer)
		c.needed = c.needed || !c.heard
	}
}

func (s *Stack) noteDatagramFrom(a netip.Addr) {
	if peer := s.peerAt(a); peer != nil {
		s.contact(peer).heard = true
	}
}

// noteOffline records that the process has found its interface down, so it may not even try to reach a host.
// The name server stands for those hosts.
func (s *Stack) noteOffline() {
	c := s.contactAt(0, NameServer)
	c.needed, c.Hindered = true, s.n.w.Elapsed()
}

// noteHindrance records that a fault affects the traffic between two hosts, either of which may be nil.
func (n *Network) noteHindrance(a, b *Stack) {
	if a != nil && b != nil && a != b {
		a.contact(b).Hindered = n.w.Elapsed()
		b.contact(a).Hindered = n.w.Elapsed()
	}
}

// noteFate records what a packet's fate means for the hosts at its ends.
func (n *Network) noteFate(what Verb, p *Datagram) {
	switch what {
	case Lost, BurstLost, Corrupted, Mangled, QueueDropped, CutOff, Unreachable, HeldBack, RuleDropped, Rejected, RuleDelayed, NATDropped:
		n.noteHindrance(n.byAddr(p.src.Addr()), n.byAddr(p.dst.Addr()))
	case NoPort:
		from, to := n.byAddr(p.src.Addr()), n.byAddr(p.dst.Addr())
		isRequest := p.proto == protoUDP || p.seg.flags&flagSYN != 0
		if from != nil && to != nil && isRequest {
			from.contact(to).Refused = n.w.Elapsed()
		}
	default:
	}
}
