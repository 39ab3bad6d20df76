//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/simnet"
)

// A socket has a part in this package and one in package simnet. What is here
// knows about Linux: descriptors, structures and their sizes, errnos, options
// that are only read back. What is there knows about networks: addresses,
// ports, packets, timers, buffers. The functions of this file that are named
// after system calls translate between the two.
//
// Differences between kinds of sockets are small and many, so each call has one
// function for all kinds, which begins with what they have in common. Only Unix
// sockets, which need no network, have functions of their own (unix.go).

// These constants are missing from package syscall, or have a second meaning
// there.
const (
	protoMPTCP  = 262 // IPPROTO_MPTCP
	sioOutq     = syscall.TIOCOUTQ
	sioInq      = syscall.TIOCINQ
	sioAtMark   = 0x8905 // SIOCATMARK
	msgMore     = 0x8000
	noBlock     = syscall.SOCK_NONBLOCK
	kindOfSock  = 0xf // SOCK_TYPE_MASK
	msgNoSignal = syscall.MSG_NOSIGNAL
)

// A socket is what a file has in addition if it is a socket. Exactly one of udp
// and tcp is set for an IP socket; a Unix socket has file.unix instead, and
// uses only the options here.
type socket struct {
	dialed netip.AddrPort // the argument of connect, if the kernel observes sockets

	family   int
	kind     int // SOCK_DGRAM, …
	protocol int
	udp      *simnet.UDP // kindUDP
	tcp      *simnet.TCP // kindStream
	opts     options

	cookie uint64  // SO_COOKIE, 0 until asked for
	detour *detour // or nil

	forgotten bool // Kernel.Sent has declined its further bytes

	portID  uint32   // kindNetlink: own address, 0 before bind
	replies [][]byte // kindNetlink: datagrams to be read

	label string // for reports, made when first needed
}

// name returns what reports call an IP socket: its protocol and addresses.
func (s *socket) name() string {
	if s.label == "" {
		local, remote := s.addrs()
		label := append(make([]byte, 0, 128), "udp "...)
		if s.tcp != nil {
			copy(label, "tcp")
		}
		if label = local.AppendTo(label); remote.IsValid() {
			label = remote.AppendTo(append(label, "->"...))
		}
		s.label = string(label)
	}
	return s.label
}

// addrs returns the addresses of an IP socket. That of the peer is not valid if
// the socket is not connected.
func (s *socket) addrs() (local, remote netip.AddrPort) {
	if s.tcp != nil {
		return s.tcp.LocalAddr(), s.tcp.RemoteAddr()
	}
	return s.udp.LocalAddr(), s.udp.RemoteAddr()
}

// v6only reports whether an AF_INET6 socket is for IPv6 alone (IPV6_V6ONLY in
// ipv6(7)).
func (s *socket) v6only() bool {
	if s.tcp != nil {
		return s.tcp.V6Only()
	}
	return s.udp.V6Only()
}

// forgetLabel makes reports call the socket by its new addresses.
func (f *file) forgetLabel() {
	f.sock.label = ""
	for _, pd := range f.polls {
		pd.half[0].reason, pd.half[1].reason = "", ""
	}
}

// sysSocket is socket(2). The errnos for what is not modelled are those of a
// Linux that lacks it, on which programs do without or say what is missing.
func (p *Process) sysSocket(c *Call) (uintptr, syscall.Errno) {
	family, typ, proto := int(c.Arg[0]), int(c.Arg[1]), int(c.Arg[2])
	if typ&^(kindOfSock|syscall.SOCK_CLOEXEC|noBlock) != 0 {
		return 0, syscall.EINVAL
	}
	s := &socket{family: family, kind: typ & kindOfSock, protocol: proto}
	f := &file{owner: p, flags: syscall.O_RDWR | typ&noBlock, sock: s}
	refuse := func(errno syscall.Errno, what string) (uintptr, syscall.Errno) {
		p.unsupported(c.Trap, uint64(family)<<32|uint64(s.kind)<<16|uint64(uint16(proto)), what)
		return 0, errno
	}
	switch family {
	case syscall.AF_INET, syscall.AF_INET6:
		switch s.kind {
		case syscall.SOCK_DGRAM:
			switch proto {
			case 0, syscall.IPPROTO_UDP:
				s.protocol = syscall.IPPROTO_UDP
			case syscall.IPPROTO_ICMP, syscall.IPPROTO_ICMPV6:
				// As for a group outside of net.ipv4.ping_group_range
				// (icmp(7)).
				return refuse(syscall.EACCES, "an ICMP socket")
			default:
				return 0, syscall.EPROTONOSUPPORT
			}
			f.kind = kindUDP
			s.udp = p.stack.NewUDP(family)
			s.udp.Notify = f.changed
		case syscall.SOCK_STREAM:
			switch proto {
			case 0, syscall.IPPROTO_TCP:
				s.protocol = syscall.IPPROTO_TCP
			case protoMPTCP: // package net asks for it at its start, and uses TCP if there is none
				return 0, syscall.EPROTONOSUPPORT
			default:
				return 0, syscall.EPROTONOSUPPORT
			}
			f.kind = kindStream
			s.tcp = p.stack.NewTCP(family)
			s.tcp.Notify = f.changed
		case syscall.SOCK_RAW:
			return refuse(syscall.EPROTONOSUPPORT, "a raw IP socket")
		default:
			return 0, p.Lacks(c.Trap, socketType, uint32(s.kind))
		}
	case syscall.AF_NETLINK:
		if s.kind != syscall.SOCK_RAW && s.kind != syscall.SOCK_DGRAM {
			return 0, syscall.ESOCKTNOSUPPORT
		}
		if proto != syscall.NETLINK_ROUTE {
			return 0, p.Lacks(c.Trap, netlinkProtocol, uint32(proto))
		}
		f.kind = kindNetlink
	case syscall.AF_UNIX:
		if errno := f.newUnix(); errno != 0 {
			return 0, errno
		}
	case syscall.AF_PACKET:
		return refuse(syscall.EAFNOSUPPORT, "a packet socket")
	default:
		return 0, p.Lacks(c.Trap, addressFamily, uint32(family))
	}
	s.opts.init()
	return p.enterNew(f, typ&syscall.SOCK_CLOEXEC != 0)
}

// socketOf returns the socket of a descriptor.
func (p *Process) socketOf(fd uintptr) (*file, syscall.Errno) {
	f := p.lookup(fd)
	switch {
	case f == nil || f.flags&oPath != 0:
		return nil, syscall.EBADF
	case f.sock == nil:
		return nil, syscall.ENOTSOCK
	}
	return f, 0
}

// sysBind is bind(2). What is wrong with an address depends on the family of
// the socket, which the address need not share.
func (p *Process) sysBind(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindUnix {
		return 0, p.bindUnix(f.unix, c.Ptr[1], c.Arg[2])
	}
	a, errno := getSockaddr(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	s := f.sock
	switch s.family {
	case syscall.AF_NETLINK:
		return 0, p.bindNetlink(s, &a, c.Ptr[1])
	case syscall.AF_INET:
		if a.length < syscall.SizeofSockaddrInet4 {
			return 0, syscall.EINVAL
		}
		// For compatibility with old programs, Linux takes AF_UNSPEC for
		// AF_INET if the address is the wildcard.
		if a.family != syscall.AF_INET && (a.family != syscall.AF_UNSPEC || !a.addr.Addr().IsUnspecified()) {
			return 0, syscall.EAFNOSUPPORT
		}
	case syscall.AF_INET6:
		if a.length < minSockaddr6 {
			return 0, syscall.EINVAL
		}
		if a.family != syscall.AF_INET6 {
			return 0, syscall.EAFNOSUPPORT
		}
	}
	if a.scope == 0 && a.addr.Addr().IsLinkLocalUnicast() && a.family == syscall.AF_INET6 {
		return 0, syscall.EINVAL // a link-local address needs its interface (sin6_scope_id in ipv6(7))
	}
	if f.kind == kindStream {
		errno = s.tcp.Bind(a.addr)
	} else if errno = s.udp.Bind(a.addr); errno == 0 && a.addr.Port() != 0 {
		p.m.noteListening(a.addr.Port())
	}
	f.forgetLabel()
	return 0, errno
}

// sysConnect is connect(2). A datagram socket can be connected again, to
// another peer, and AF_UNSPEC disconnects it.
func (p *Process) sysConnect(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindUnix {
		return 0, p.connectUnix(c, f.unix)
	}
	a, errno := getSockaddr(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	s := f.sock
	if a.length < 2 {
		return 0, syscall.EINVAL
	}
	switch f.kind {
	case kindNetlink:
		if a.family != syscall.AF_NETLINK {
			return 0, syscall.EINVAL
		}
		return 0, 0
	case kindStream:
		return p.connectStream(c, f, &a)
	}
	if a.family == syscall.AF_UNSPEC {
		s.udp.Disconnect()
		f.forgetLabel()
		return 0, 0
	}
	if errno := s.checkAddr(&a); errno != 0 {
		return 0, errno
	}
	errno = s.udp.Connect(a.addr)
	f.forgetLabel()
	return 0, errno
}

// checkAddr reports, as an errno, whether connect may take an address for this
// socket.
func (s *socket) checkAddr(a *sockaddr) syscall.Errno {
	// An IPv6 socket for datagrams takes an AF_INET address, too; one for
	// streams wants it in mapped form (::ffff:a.b.c.d).
	if s.family == syscall.AF_INET6 && (a.family != syscall.AF_INET || s.tcp != nil) {
		switch {
		case a.length < minSockaddr6:
			return syscall.EINVAL
		case a.family != syscall.AF_INET6:
			return syscall.EAFNOSUPPORT
		}
		return 0
	}
	switch {
	case s.family == syscall.AF_INET6 && s.udp.V6Only():
		return syscall.EAFNOSUPPORT
	case a.length < syscall.SizeofSockaddrInet4:
		return syscall.EINVAL
	case a.family != syscall.AF_INET:
		return syscall.EAFNOSUPPORT
	}
	return 0
}

// sysSockname is getsockname and, with peer, getpeername.
func (p *Process) sysSockname(c *Call, peer bool) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindUnix {
		return 0, f.unix.sockname(c, peer)
	}
	var raw rawSockaddr
	var n uint32
	switch s := f.sock; f.kind {
	case kindNetlink:
		sa := syscall.RawSockaddrNetlink{Family: syscall.AF_NETLINK, Pid: s.portID}
		if peer {
			sa.Pid = 0
		}
		return 0, putSockaddr(c.Ptr[1], c.Ptr[2], bytesOf(&sa))
	default:
		addr, remote := s.detour.shown(s.addrs())
		if peer {
			if addr = remote; !addr.IsValid() {
				return 0, syscall.ENOTCONN
			}
			f.forgetLabel() // a connect that did not wait may have succeeded since
		}
		n = raw.encode(s.family, addr, p.scopeOf(addr.Addr()))
	}
	return 0, putSockaddr(c.Ptr[1], c.Ptr[2], bytesOf(&raw)[:n])
}

// scopeOf returns the interface that a link-local address belongs to: number 2,
// as loopback has none.
func (p *Process) scopeOf(a netip.Addr) int {
	if a.Is6() && a.IsLinkLocalUnicast() {
		return 2
	}
	return 0
}

// sysShutdown is shutdown(2).
func (p *Process) sysShutdown(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	how := int(c.Arg[1])
	switch {
	case f.kind == kindNetlink:
		return 0, syscall.EOPNOTSUPP
	case how < 0 || how > 2:
		return 0, syscall.EINVAL
	case f.kind == kindUnix:
		f.unix.shutdown(how != syscall.SHUT_WR, how != syscall.SHUT_RD)
		return 0, 0
	case f.kind == kindStream:
		return 0, f.sock.tcp.Shutdown(how != syscall.SHUT_WR, how != syscall.SHUT_RD)
	}
	return 0, f.sock.udp.Shutdown(how != syscall.SHUT_WR, how != syscall.SHUT_RD)
}

// sysIoctl is ioctl(2): for sockets and pipes, how much can be read or is
// unsent, and the interfaces of netdevice(7). No file is a terminal.
func (p *Process) sysIoctl(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	if f == nil || f.flags&oPath != 0 {
		return 0, syscall.EBADF
	}
	ptr := c.Ptr[2]
	switch req := int(uint32(c.Arg[1])); req {
	// FIONREAD is the next datagram for UDP, and all that has come for a stream
	// (udp(7), tcp(7)).
	case sioInq:
		f.measured = true
		var n int32
		switch {
		case f.kind == kindUDP:
			n = int32(f.sock.udp.NextSize())
		case f.kind == kindPipe:
			n = int32(f.pipe.size())
		case f.kind == kindInotify:
			n = int32(f.notify.unread())
		case f.kind == kindUnix:
			var errno syscall.Errno
			if n, errno = f.unix.nextSize(); errno != 0 {
				return 0, errno
			}
		case f.kind == kindStream:
			if f.sock.tcp.Listening() {
				return 0, syscall.EINVAL
			}
			n = int32(f.sock.tcp.Unread())
		case f.kind == kindDisk && !f.node.IsDir():
			n = int32(f.node.Size() - f.off)
		case f.sock != nil:
		default:
			return 0, syscall.ENOTTY
		}
		return 0, put(ptr, &n)
	case sioAtMark:
		if f.sock == nil {
			return 0, syscall.ENOTTY
		}
		if f.kind != kindStream {
			return 0, syscall.EINVAL
		}
		n := b2i(f.sock.tcp.AtMark())
		return 0, put(ptr, &n)
	// SIOCOUTQ: what the peer has not acknowledged (tcp(7)) or not read
	// (unix(7)).
	case sioOutq:
		if f.sock == nil {
			return 0, syscall.ENOTTY
		}
		var n int32
		switch f.kind {
		case kindStream:
			if f.sock.tcp.Listening() {
				return 0, syscall.EINVAL
			}
			n = int32(f.sock.tcp.Unsent())
		case kindUnix:
			n = int32(f.unix.charged)
		}
		return 0, put(ptr, &n)
	case syscall.SIOCGIFINDEX, syscall.SIOCGIFNAME, syscall.SIOCGIFFLAGS, syscall.SIOCGIFMTU, syscall.SIOCGIFADDR,
		syscall.SIOCGIFNETMASK, syscall.SIOCGIFHWADDR, syscall.SIOCGIFBRDADDR:
		if f.sock == nil {
			return 0, syscall.ENOTTY
		}
		return 0, p.interfaceRequest(req, ptr)
	case syscall.SIOCGIFCONF:
		if f.sock == nil {
			return 0, syscall.ENOTTY
		}
		return 0, p.listInterfaces(ptr)
	case fioNonblock:
		return 0, f.setFlag(syscall.O_NONBLOCK, ptr)
	case fioAsync:
		return 0, f.setFlag(syscall.O_ASYNC, ptr)
	}
	request := uint32(c.Arg[1])
	if forTerminal(request) {
		return 0, syscall.ENOTTY
	}
	return 0, p.Lacks(c.Trap, ioctlRequest, request)
}

// Requests for any file, which share their type with those for terminals.
const (
	fioNonblock    = 0x5421
	fioNoCloseExec = 0x5450
	fioCloseExec   = 0x5451
	fioAsync       = 0x5452
	fioSize        = 0x5460
)

// forTerminal reports whether Linux refuses a request that sysIoctl does not serve on every file
// but a terminal.
func forTerminal(request uint32) bool {
	return request>>8&0xff == 'T' && request != fioNoCloseExec && request != fioCloseExec && request != fioSize
}

// setFlag sets or clears a flag of F_SETFL, as the int at ptr says.
func (f *file) setFlag(flag int, ptr unsafe.Pointer) syscall.Errno {
	var on int32
	if errno := get(&on, ptr); errno != 0 {
		return errno
	}
	if f.flags &^= flag; on != 0 {
		f.flags |= flag
	}
	return 0
}

// hexa renders a number in hexadecimal digits.
func hexa(v uint64) string {
	const digits = "0123456789abcdef"
	if v < 16 {
		return digits[v : v+1]
	}
	return hexa(v/16) + digits[v%16:v%16+1]
}

// An ifreq is struct ifreq, the argument of the requests in netdevice(7).
type ifreq struct {
	name [syscall.IFNAMSIZ]byte
	data [24]byte
}

// interfaceRequest serves the requests of netdevice(7) that only read. The
// interface is given by its name, or for SIOCGIFNAME by its number.
func (p *Process) interfaceRequest(req int, ptr unsafe.Pointer) syscall.Errno {
	var r ifreq
	if errno := get(&r, ptr); errno != 0 {
		return errno
	}
	name := zeroEnded(r.name[:])
	index := int(*(*int32)(unsafe.Pointer(&r.data)))
	for _, ifi := range p.stack.Interfaces() {
		if req == syscall.SIOCGIFNAME && ifi.Index != index || req != syscall.SIOCGIFNAME && ifi.Name != string(name) {
			continue
		}
		// The answer overwrites the argument: both are in one union.
		clear(r.data[:])
		switch req {
		case syscall.SIOCGIFNAME:
			clear(r.name[:])
			copy(r.name[:], ifi.Name)
			*(*int32)(unsafe.Pointer(&r.data)) = int32(index)
		case syscall.SIOCGIFINDEX:
			*(*int32)(unsafe.Pointer(&r.data)) = int32(ifi.Index)
		case syscall.SIOCGIFMTU:
			*(*int32)(unsafe.Pointer(&r.data)) = int32(ifi.MTU)
		case syscall.SIOCGIFFLAGS:
			*(*uint16)(unsafe.Pointer(&r.data)) = uint16(ifi.Flags)
		case syscall.SIOCGIFHWADDR:
			*(*uint16)(unsafe.Pointer(&r.data)) = hardwareType(&ifi)
			copy(r.data[2:], ifi.HardwareAddr[:])
		default:
			prefix, ok := address4(&ifi)
			if !ok {
				return syscall.EADDRNOTAVAIL
			}
			addr := prefix.Addr().As4()
			// The three requests return the address, its network mask, and the
			// address with all bits of the host part set.
			mask := ^uint32(0) << (32 - prefix.Bits())
			for i := range addr {
				m := byte(mask >> (24 - 8*i))
				switch req {
				case syscall.SIOCGIFNETMASK:
					addr[i] = m
				case syscall.SIOCGIFBRDADDR:
					addr[i] |= ^m
				}
			}
			var raw rawSockaddr
			raw.encode(syscall.AF_INET, netip.AddrPortFrom(netip.AddrFrom4(addr), 0), 0)
			copy(r.data[:16], bytesOf(&raw))
		}
		return put(ptr, &r)
	}
	return syscall.ENODEV
}

// An Ifconf is struct ifconf, the argument of SIOCGIFCONF.
type Ifconf struct {
	Size   int32
	Buffer unsafe.Pointer
}

// listInterfaces is SIOCGIFCONF, which lists the IPv4 addresses. Without a buffer, it returns the
// size that they need.
func (p *Process) listInterfaces(ptr unsafe.Pointer) syscall.Errno {
	var conf Ifconf
	if errno := get(&conf, ptr); errno != 0 {
		return errno
	}
	const each = int32(unsafe.Sizeof(ifreq{}))
	var size int32
	for _, ifi := range p.stack.Interfaces() {
		for _, a := range ifi.Addrs {
			if !a.Addr().Is4() || conf.Buffer != nil && size+each > conf.Size {
				continue
			}
			if conf.Buffer != nil {
				var r ifreq
				var raw rawSockaddr
				raw.encode(syscall.AF_INET, netip.AddrPortFrom(a.Addr(), 0), 0)
				copy(r.name[:], ifi.Name)
				copy(r.data[:syscall.SizeofSockaddrInet4], bytesOf(&raw))
				if errno := put(unsafe.Add(conf.Buffer, size), &r); errno != 0 {
					return errno
				}
			}
			size += each
		}
	}
	return put(ptr, &size)
}

// address4 returns the interface's IPv4 address, if it has one.
func address4(ifi *simnet.Iface) (netip.Prefix, bool) {
	for _, a := range ifi.Addrs {
		if a.Addr().Is4() {
			return a, true
		}
	}
	return netip.Prefix{}, false
}

// zeroEnded returns what comes before the first zero byte.
func zeroEnded(b []byte) []byte {
	for i, c := range b {
		if c == 0 {
			return b[:i]
		}
	}
	return b
}
