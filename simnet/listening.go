package simnet

import (
	"net/netip"
	"slices"
)

// Listening returns the sorted local addresses of the host's listening TCP sockets, and of its UDP
// sockets that are bound but not connected.
func (s *Stack) Listening() (tcp, udp []netip.AddrPort) {
	for port, b := range s.tcp {
		for _, t := range b.listens {
			tcp = append(tcp, boundTo(t.laddr, t.has6, port))
		}
	}
	for port, first := range s.udp {
		for u := first; u != nil; u = u.next {
			if !u.raddr.IsValid() {
				udp = append(udp, boundTo(u.laddr, u.has6, port))
			}
		}
	}
	slices.SortFunc(tcp, netip.AddrPort.Compare)
	slices.SortFunc(udp, netip.AddrPort.Compare)
	return slices.Compact(tcp), slices.Compact(udp)
}

// boundTo returns a socket's local address, which is the wildcard if laddr is not valid.
func boundTo(laddr netip.Addr, has6 bool, port uint16) netip.AddrPort {
	switch {
	case laddr.IsValid():
	case has6:
		laddr = netip.IPv6Unspecified()
	default:
		laddr = netip.IPv4Unspecified()
	}
	return netip.AddrPortFrom(laddr, port)
}
