package simnet

import "net/netip"

// Backlog returns the number of connections that the program has not accepted, and of datagrams
// that it has not read, at an address that [Stack.Listening] returned.
func (s *Stack) Backlog(addr netip.AddrPort) (connections, datagrams int) {
	if b := s.tcp[addr.Port()]; b != nil {
		for _, t := range b.listens {
			if boundTo(t.laddr, t.has6, t.port) == addr {
				connections += t.accepted + t.half
			}
		}
	}
	for u := s.udp[addr.Port()]; u != nil; u = u.next {
		if !u.raddr.IsValid() && boundTo(u.laddr, u.has6, u.port) == addr {
			for d := u.first; d != nil; d = d.next {
				datagrams++
			}
		}
	}
	return connections, datagrams
}
