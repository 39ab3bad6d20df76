//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/bits"
	"net/netip"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Package net learns of interfaces, their addresses and routes by netlink
// (rtnetlink(7)): it sends a request to the kernel and reads messages until one
// says that it was the last. Only such questions are answered. Interfaces
// cannot be changed by programs: that is for the test.

// maxNetlink bounds the datagrams of a dump. Package syscall reads them into a
// buffer of one page.
const maxNetlink = 4096

// bindNetlink gives a netlink socket its address: the port number that it asks
// for, or one that is free (netlink(7)).
func (p *Process) bindNetlink(s *socket, a *sockaddr, ptr unsafe.Pointer) syscall.Errno {
	var sa syscall.RawSockaddrNetlink
	switch {
	case a.length < unsafe.Sizeof(sa), a.family != syscall.AF_NETLINK:
		return syscall.EINVAL
	}
	if errno := get(&sa, ptr); errno != 0 {
		return errno
	}
	if sa.Pid != 0 && s.portID != 0 && sa.Pid != s.portID {
		return syscall.EINVAL
	}
	if s.portID = sa.Pid; sa.Pid == 0 {
		p.nameNetlink(s)
	}
	return 0
}

// nameNetlink gives a socket without an address one: the process's pid, or, if
// another of its sockets has that, a number that is no pid.
func (p *Process) nameNetlink(s *socket) {
	if s.portID != 0 {
		return
	}
	s.portID = uint32(p.pid)
	for i := range p.high {
		if f := p.high[i].f; f != nil && f.sock != nil && f.sock != s && f.kind == kindNetlink && f.sock.portID == s.portID {
			p.cookies++
			s.portID = ^uint32(4096) - p.cookies
			return
		}
	}
}

// sendNetlink sends a request to the kernel, which is answered at once. These
// are the dumps that package net makes for [net.Interfaces] and the like: see
// rtnetlink(7).
func (p *Process) sendNetlink(c *Call, s *socket, b []byte) (uintptr, syscall.Errno) {
	p.nameNetlink(s)
	var req [256]byte
	n := min(len(b), len(req))
	if n == 0 {
		return 0, 0
	}
	sched.CopyIn(req[:n], unsafe.Pointer(unsafe.SliceData(b)))
	h := (*syscall.NlMsghdr)(unsafe.Pointer(&req[0]))
	if n < syscall.NLMSG_HDRLEN || h.Len < syscall.NLMSG_HDRLEN || int(h.Len) > len(b) {
		return uintptr(len(b)), 0 // Linux ignores it without an error
	}
	if h.Flags&syscall.NLM_F_REQUEST == 0 || h.Type < syscall.NLMSG_MIN_TYPE {
		return uintptr(len(b)), 0
	}
	// Every request of a dump begins with the address family that is wanted.
	family := byte(syscall.AF_UNSPEC)
	if n > syscall.NLMSG_HDRLEN {
		family = req[syscall.NLMSG_HDRLEN]
	}
	d := dump{port: s.portID, seq: h.Seq}
	dumping := h.Flags&syscall.NLM_F_DUMP == syscall.NLM_F_DUMP
	switch {
	case dumping && h.Type == syscall.RTM_GETLINK:
		for _, ifi := range p.stack.Interfaces() {
			d.link(&ifi)
		}
		d.done()
	case dumping && h.Type == syscall.RTM_GETADDR:
		for _, ifi := range p.stack.Interfaces() {
			for _, a := range ifi.Addrs {
				if fam := familyOf(a.Addr().Is4()); family == syscall.AF_UNSPEC || family == fam {
					d.address(&ifi, a, fam)
				}
			}
		}
		d.done()
	case dumping && h.Type == syscall.RTM_GETROUTE:
		for _, ifi := range p.stack.Interfaces() {
			for _, a := range ifi.Addrs {
				fam := familyOf(a.Addr().Is4())
				if !a.Addr().IsLoopback() && ifi.Flags&syscall.IFF_UP != 0 && (family == syscall.AF_UNSPEC || family == fam) {
					d.route(&ifi, a, fam)
				}
			}
		}
		d.done()
	default:
		errno := p.Lacks(c.Trap, netlinkMessage, uint32(h.Type))
		d.begin(syscall.NLMSG_ERROR, 0)
		d.uint32(-uint32(errno))
		d.b = append(d.b, req[:syscall.NLMSG_HDRLEN]...)
		d.end()
		d.flush()
	}
	s.replies = append(s.replies, d.out...)
	return uintptr(len(b)), 0
}

// familyOf returns the address family of IPv4 or IPv6.
func familyOf(v4 bool) byte {
	if v4 {
		return syscall.AF_INET
	}
	return syscall.AF_INET6
}

// nextNetlink returns the next datagram from the kernel, or makes the call
// wait.
func (p *Process) nextNetlink(c *Call, f *file, flags int) ([]byte, syscall.Errno) {
	s := f.sock
	if len(s.replies) == 0 {
		return nil, p.mayBlock(c, f, flags)
	}
	r := s.replies[0]
	if flags&syscall.MSG_PEEK == 0 {
		s.replies = s.replies[1:]
	}
	return r, 0
}

// receiveNetlink reads a datagram and returns how much of it fitted, and its
// full length.
func (p *Process) receiveNetlink(c *Call, f *file, b []byte, flags int) (n, full int, errno syscall.Errno) {
	r, errno := p.nextNetlink(c, f, flags)
	if errno != 0 {
		return 0, 0, errno
	}
	if n = min(len(b), len(r)); n > 0 {
		sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), r[:n])
	}
	return n, len(r), 0
}

// A dump builds the datagrams of an answer. A message is made by begin,
// attributes and end; when a datagram would become too long, end moves the last
// message to the next one.
//
//	| nlmsghdr | ifinfomsg, ifaddrmsg or rtmsg | rtattr | rtattr | … | nlmsghdr | …
type dump struct {
	port, seq uint32
	out       [][]byte
	b         []byte // the datagram being made
	start     int    // of the message being made
}

// uint16 and uint32 append a number in the byte order of the machine; both
// architectures are little-endian.
func (d *dump) uint16(v uint16) { d.b = append(d.b, byte(v), byte(v>>8)) }
func (d *dump) uint32(v uint32) { d.b = append(d.b, byte(v), byte(v>>8), byte(v>>16), byte(v>>24)) }

// begin starts a message with its header (struct nlmsghdr).
func (d *dump) begin(typ uint16, flags uint16) {
	d.start = len(d.b)
	d.uint32(0) // end fills in the length
	d.uint16(typ)
	d.uint16(flags)
	d.uint32(d.seq)
	d.uint32(d.port)
}

// attr adds an attribute (struct rtattr), padded to 4 bytes.
func (d *dump) attr(typ uint16, value ...byte) {
	d.uint16(uint16(syscall.SizeofRtAttr + len(value)))
	d.uint16(typ)
	d.b = append(d.b, value...)
	for len(d.b)%4 != 0 {
		d.b = append(d.b, 0)
	}
}

func (d *dump) attr32(typ uint16, v uint32) {
	d.attr(typ, byte(v), byte(v>>8), byte(v>>16), byte(v>>24))
}

// end finishes a message.
func (d *dump) end() {
	n := len(d.b) - d.start
	*(*uint32)(unsafe.Pointer(&d.b[d.start])) = uint32(n)
	// The last message does not fit any more: the datagram ends before it, and
	// it begins the next one.
	if len(d.b) > maxNetlink && d.start > 0 {
		last := append([]byte(nil), d.b[d.start:]...)
		d.out = append(d.out, d.b[:d.start:d.start])
		d.b = last
	}
}

// flush finishes the datagram.
func (d *dump) flush() {
	if len(d.b) > 0 {
		d.out = append(d.out, d.b)
		d.b = nil
	}
}

// done ends a dump by NLMSG_DONE, in a datagram of its own: a reader asks for
// datagrams until it sees that.
func (d *dump) done() {
	d.flush()
	d.begin(syscall.NLMSG_DONE, syscall.NLM_F_MULTI)
	d.uint32(0)
	d.end()
	d.flush()
}

// hardwareType returns the interface's type: ARPHRD_LOOPBACK or ARPHRD_ETHER.
func hardwareType(ifi *simnet.Iface) uint16 {
	if ifi.Flags&syscall.IFF_LOOPBACK != 0 {
		return syscall.ARPHRD_LOOPBACK
	}
	return syscall.ARPHRD_ETHER
}

// link adds an RTM_NEWLINK message: an interface with its name, MTU and
// hardware addresses.
func (d *dump) link(ifi *simnet.Iface) {
	d.begin(syscall.RTM_NEWLINK, syscall.NLM_F_MULTI)
	d.b = append(d.b, syscall.AF_UNSPEC, 0)
	d.uint16(hardwareType(ifi))
	d.uint32(uint32(ifi.Index))
	d.uint32(ifi.Flags)
	d.uint32(0)
	d.attr(syscall.IFLA_IFNAME, append([]byte(ifi.Name), 0)...)
	d.attr32(syscall.IFLA_TXQLEN, 1000)
	d.attr32(syscall.IFLA_MTU, uint32(ifi.MTU))
	d.attr(syscall.IFLA_ADDRESS, ifi.HardwareAddr[:]...)
	all := [6]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}
	if hardwareType(ifi) == syscall.ARPHRD_LOOPBACK {
		all = [6]byte{}
	}
	d.attr(syscall.IFLA_BROADCAST, all[:]...)
	d.end()
}

// address adds an RTM_NEWADDR message: an address of an interface. The scope
// says how far the address is valid.
func (d *dump) address(ifi *simnet.Iface, a netip.Prefix, family byte) {
	const permanent = 0x80 // IFA_F_PERMANENT
	scope := byte(syscall.RT_SCOPE_UNIVERSE)
	switch {
	case a.Addr().IsLoopback():
		scope = syscall.RT_SCOPE_HOST
	case a.Addr().IsLinkLocalUnicast():
		scope = syscall.RT_SCOPE_LINK
	}
	d.begin(syscall.RTM_NEWADDR, syscall.NLM_F_MULTI)
	d.b = append(d.b, family, byte(a.Bits()), permanent, scope)
	d.uint32(uint32(ifi.Index))
	raw := a.Addr().AsSlice()
	d.attr(syscall.IFA_ADDRESS, raw...)
	if family == syscall.AF_INET {
		d.attr(syscall.IFA_LOCAL, raw...)
		if scope != syscall.RT_SCOPE_HOST && a.Bits() < 31 {
			// The broadcast address has all bits of the host part set; a
			// network of one or two addresses has none (RFC 3021).
			all := append([]byte(nil), raw...)
			mask := bits.ReverseBytes32(^uint32(0) >> a.Bits())
			for i := range all {
				all[i] |= byte(mask >> (8 * i))
			}
			d.attr(syscall.IFA_BROADCAST, all...)
		}
		d.attr(syscall.IFA_LABEL, append([]byte(ifi.Name), 0)...)
	}
	d.end()
}

// route adds an RTM_NEWROUTE message: the route to the network that an
// interface is in. There are no others, as there are no routers.
func (d *dump) route(ifi *simnet.Iface, a netip.Prefix, family byte) {
	const kernel = 2 // RTPROT_KERNEL
	scope := byte(syscall.RT_SCOPE_UNIVERSE)
	if family == syscall.AF_INET {
		scope = syscall.RT_SCOPE_LINK
	}
	d.begin(syscall.RTM_NEWROUTE, syscall.NLM_F_MULTI)
	d.b = append(d.b, family, byte(a.Bits()), 0, 0, syscall.RT_TABLE_MAIN, kernel, scope, syscall.RTN_UNICAST)
	d.uint32(0)
	d.attr32(syscall.RTA_TABLE, syscall.RT_TABLE_MAIN)
	d.attr(syscall.RTA_DST, a.Masked().Addr().AsSlice()...)
	if family == syscall.AF_INET {
		d.attr(syscall.RTA_PREFSRC, a.Addr().AsSlice()...)
	}
	d.attr32(syscall.RTA_OIF, uint32(ifi.Index))
	d.end()
}
