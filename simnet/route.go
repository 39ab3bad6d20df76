package simnet

import (
	"net/netip"
	"syscall"
)

// A route is where a packet goes.
type route struct {
	dst     netip.Addr // the zero address replaced
	src     netip.Addr // source address
	cast    cast
	local   bool  // does not leave the host
	outside bool  // the default route, which gives a source address but carries no packets
	ifindex int   // the interface it leaves by, or that owns a local address
	path    *path // to the host that has the address, or a NAT; nil if none has, or cast is not unicast
	beyond  *path // the next, if that leads to a NAT
}

// route is lookUpRoute for a caller that sends packets, which cannot reach other networks.
func (s *Stack) route(dst, src netip.Addr, oif int) (route, syscall.Errno) {
	r, errno := s.lookUpRoute(dst, src, oif)
	if r.outside {
		return r, syscall.ENETUNREACH
	}
	return r, errno
}

// lookUpRoute finds the route to dst. If src is not valid, it chooses one. Oif is the interface
// that the program asks for, or 0. Groups, 255.255.255.255 and other networks need an entry in Linux's
// routing table, which machines usually have: here they go through eth0.
func (s *Stack) lookUpRoute(dst, src netip.Addr, oif int) (r route, errno syscall.Errno) {
	if oif != 0 && oif != lo && oif != eth0 {
		return r, syscall.ENODEV
	}
	if src.IsValid() && !s.isLocal(src) {
		return r, syscall.EINVAL
	}
	loAddr, ethAddr := loopback4, s.addr
	if !dst.Is4() {
		loAddr, ethAddr = loopback6, s.addr6
	}
	if dst.IsUnspecified() {
		dst = loAddr
		if src.IsValid() {
			dst = src
		}
	}
	r.dst, r.src, r.ifindex = dst, src, oif
	fromLo := src.IsValid() && src.IsLoopback()
	switch owner := s.InterfaceByAddr(dst); {
	case owner != 0:
		r.local, r.ifindex = true, owner
		if owner == eth0 {
			loAddr = ethAddr
		}
		if !src.IsValid() {
			r.src = loAddr
		}
		return r, 0
	case dst.IsMulticast(), dst == allBroadcast:
		r.cast = multicast
		if dst == allBroadcast {
			r.cast = broadcast
		}
		if oif == 0 && fromLo {
			r.ifindex = lo
		}
	case dst == loBroadcast:
		r.cast, r.ifindex = broadcast, lo
	case dst == ethBroadcast:
		r.cast = broadcast
	case dst.Is4() && ethNet.Contains(dst), !dst.Is4() && ethNet6.Contains(dst):
		if oif == lo {
			return r, syscall.ENETUNREACH
		}
		if to := s.n.neighbour(s, dst); to != nil {
			r.path = s.n.path(s, to)
			if to.gateway != nil && dst != to.addr && dst != to.addr6 {
				if next := s.n.neighbour(to, dst); next != nil {
					r.beyond = s.n.path(to, next)
				}
			}
		}
	case dst.IsGlobalUnicast() && oif != lo && s.up:
		r.outside = true
	default:
		return r, syscall.ENETUNREACH
	}
	if r.ifindex == 0 {
		r.ifindex = eth0
	}
	if r.ifindex == lo {
		if !dst.Is4() {
			return r, syscall.ENETUNREACH // lo has no route to IPv6 groups
		}
		r.local = true
		ethAddr = loAddr
	} else if !s.up {
		s.n.noteHindrance(s, s.peerAt(dst))
		return r, syscall.ENETUNREACH
	} else if fromLo {
		return r, syscall.EINVAL // a loopback source may not leave the host
	}
	if !src.IsValid() {
		r.src = ethAddr
	}
	return r, 0
}

// firstMTU returns the largest IP packet that the interface takes: that of the default link, or
// more. A link with less is like a router further on, of which the host does not know at first.
func (r *route) firstMTU(n *Network) int {
	switch {
	case r.local && r.cast == unicast || r.ifindex == lo:
		return loopbackMTU
	case r.beyond != nil:
		return min(r.path.link.mtu(), r.beyond.link.mtu())
	case r.path != nil:
		return max(n.def.mtu(), r.path.link.mtu())
	}
	return n.def.mtu()
}

// mtu returns the path MTU, as far as the host knows it.
func (r *route) mtu(n *Network) int {
	mtu := r.firstMTU(n)
	if r.path != nil && len(r.path.from.pmtus) > 0 {
		mtu = min(mtu, r.path.from.pathMTU(r.path))
	}
	return mtu
}

// ProbeRoute returns the source address for a unicast destination, or the zero value if there is no
// route. It has the effect of connecting a UDP socket and closing it. It is called in kernel context.
func (s *Stack) ProbeRoute(to netip.Addr) netip.Addr {
	s.ports++
	if r, errno := s.lookUpRoute(to, netip.Addr{}, 0); errno == 0 {
		return r.src
	}
	return netip.Addr{}
}
