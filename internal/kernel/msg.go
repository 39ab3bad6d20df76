//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Sending and receiving: the system calls for one datagram, for a vector with
// control messages (struct msghdr), and for several of these at once. Each ends
// in send or sendMsg, and receive or receiveMsg, which choose by the kind of
// the socket.
//
// A datagram that was received belongs to package simnet, which uses its memory
// again after Release. So each is copied to the program and released before the
// call returns.
//
// What the flags of a receive mean depends on the kind of the socket (recv(2)):
//
//	                datagrams                          TCP
//	MSG_PEEK        the datagram stays in the queue    the bytes stay in the buffer
//	MSG_TRUNC       the result is its full length      the bytes are dropped, not copied
//	MSG_WAITALL     no effect                          waits until the buffer is full
//	MSG_DONTWAIT    EAGAIN instead of waiting          the same
//	MSG_ERRQUEUE    a datagram that failed             EAGAIN

// maxDatagram is more than any datagram holds: the length field of UDP has 16
// bits, and counts its header.
const maxDatagram = 1<<16 - 1

// send sends b, which is the program's memory, on any socket: one datagram, or
// bytes of a stream. Without an address (a length of 0) it goes to the
// connected peer.
func (p *Process) send(c *Call, f *file, b []byte, flags int, to unsafe.Pointer, toLen uintptr) (uintptr, syscall.Errno) {
	if to == nil {
		toLen = 0
	}
	b, errno := p.screen(c, f, b)
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindUnix {
		return p.sendUnix(c, f.unix, b, flags, to, toLen)
	}
	a, errno := getSockaddr(to, toLen)
	if errno != 0 {
		return 0, errno
	}
	switch f.kind {
	case kindUDP:
		return p.sendUDP(c, f.sock, b, flags, &a, nil)
	case kindNetlink:
		return p.sendNetlink(c, f.sock, b)
	case kindStream:
		return p.sendStream(c, f, b, nil, flags)
	}
	return 0, syscall.ENOTSOCK
}

// sendUDP sends one datagram. The checks of the address are those of
// udp_sendmsg and udpv6_sendmsg in Linux, which differ: an IPv6 socket also
// takes IPv4 addresses.
func (p *Process) sendUDP(c *Call, s *socket, b []byte, flags int, a *sockaddr, ctl *simnet.Control) (uintptr, syscall.Errno) {
	// Urgent data is a matter of TCP.
	if flags&syscall.MSG_OOB != 0 {
		return 0, syscall.EOPNOTSUPP
	}
	if flags&msgMore != 0 {
		p.noteGap(c.Trap, "MSG_MORE on a UDP socket")
		return 0, syscall.EOPNOTSUPP
	}
	if len(b) > maxDatagram {
		return 0, syscall.EMSGSIZE
	}
	var to netip.AddrPort
	var scoped simnet.Control
	if a.length != 0 {
		if s.family == syscall.AF_INET {
			switch {
			case a.length < syscall.SizeofSockaddrInet4:
				return 0, syscall.EINVAL
			case a.family != syscall.AF_INET && a.family != syscall.AF_UNSPEC:
				return 0, syscall.EAFNOSUPPORT
			}
			to = a.addr
		} else {
			switch a.family {
			case syscall.AF_INET6:
				if a.length < minSockaddr6 {
					return 0, syscall.EINVAL
				}
				to = a.addr
			case syscall.AF_INET:
				if s.udp.V6Only() {
					return 0, syscall.ENETUNREACH
				}
				if a.length < syscall.SizeofSockaddrInet4 {
					return 0, syscall.EINVAL
				}
				to = a.addr
			case syscall.AF_UNSPEC: // to the connected peer
			default:
				return 0, syscall.EINVAL
			}
		}
		// Nothing can be sent to port 0.
		if to.IsValid() && to.Port() == 0 {
			return 0, syscall.EINVAL
		}
		// The scope of a link-local address says by which interface to send,
		// unless a control message does.
		if a.scope != 0 && (ctl == nil || ctl.Interface == 0) {
			if ctl == nil {
				ctl = &scoped
			}
			ctl.Interface = a.scope
		}
	}
	n, errno := s.udp.Send(b, to, ctl)
	if errno == syscall.EINVAL && s.udp.FreeBind {
		p.noteGap(c.Trap, "sending from an address that the host does not have")
	}
	return uintptr(n), errno
}

// sysSendto is sendto(2), and send(2), which has no address.
func (p *Process) sysSendto(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	b, errno := buffer(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	return p.send(c, f, b, int(c.Arg[3]), c.Ptr[4], c.Arg[5])
}

// sysSendmsg is sendmsg(2).
func (p *Process) sysSendmsg(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	var m syscall.Msghdr
	if errno := get(&m, c.Ptr[1]); errno != 0 {
		return 0, errno
	}
	return p.sendMsg(c, f, &m, int(c.Arg[2]))
}

// sendMsg sends what m describes: a datagram with control messages, or a vector
// of a stream. m itself is in kernel memory, and what it points to is the
// program's.
func (p *Process) sendMsg(c *Call, f *file, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	if f.kind == kindUnix {
		return p.sendMsgUnix(c, f.unix, m, flags)
	}
	var a sockaddr
	if m.Name != nil {
		var errno syscall.Errno
		if a, errno = getSockaddr(unsafe.Pointer(m.Name), uintptr(m.Namelen)); errno != 0 {
			return 0, errno
		}
	}
	if f.kind == kindStream {
		return p.sendStream(c, f, nil, m, flags)
	}
	b, errno := p.gather(m)
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindNetlink {
		return p.sendNetlink(c, f.sock, b)
	}
	if m.Controllen == 0 {
		return p.sendUDP(c, f.sock, b, flags, &a, nil)
	}
	var ctl simnet.Control
	if errno := p.getControl(c, f.sock, m, &ctl); errno != 0 {
		return 0, errno
	}
	return p.sendUDP(c, f.sock, b, flags, &a, &ctl)
}

// gather returns what m's vector holds: where it lies in the program's memory,
// if it is in one piece, or else copied together. What does not fit into the
// buffer is longer than any datagram.
func (p *Process) gather(m *syscall.Msghdr) ([]byte, syscall.Errno) {
	switch {
	case m.Iovlen > maxIovecs:
		return nil, syscall.EMSGSIZE
	case m.Iovlen == 1:
		return iovec(unsafe.Pointer(m.Iov), 0)
	}
	// What the vector has no room for is lost; MSG_TRUNC in the result says so.
	n := 0
	for i := range int(m.Iovlen) {
		b, errno := iovec(unsafe.Pointer(m.Iov), i)
		if errno != 0 {
			return nil, errno
		}
		if len(b) == 0 {
			continue
		}
		if n+len(b) > len(p.scratch) {
			return nil, syscall.EMSGSIZE
		}
		sched.CopyIn(p.scratch[n:n+len(b)], unsafe.Pointer(unsafe.SliceData(b)))
		n += len(b)
	}
	return p.scratch[:n], 0
}

// next returns the next datagram of a socket, or makes the call wait for one.
// Without an error and without a datagram, the socket was shut down for
// reading: a blocking call then returns 0, and one that must not wait EAGAIN,
// as on Linux.
func (p *Process) next(c *Call, f *file, flags int) (*simnet.Datagram, syscall.Errno) {
	d, errno := f.sock.udp.Recv(flags&syscall.MSG_PEEK != 0)
	if errno == 0 && p.k.AtPoint != nil && flags&syscall.MSG_PEEK == 0 {
		p.k.noteDatagram(f.sock.udp, d)
	}
	if errno == syscall.EAGAIN && f.blocking() && f.sock.udp.ReadShut() {
		return nil, 0
	}
	if errno == syscall.EAGAIN {
		errno = p.mayBlock(c, f, flags)
	}
	return d, errno
}

// receive reads from any socket into b, which is the program's memory.
func (p *Process) receive(c *Call, f *file, b []byte, flags int, from, fromLen unsafe.Pointer) (uintptr, syscall.Errno) {
	switch f.kind {
	case kindUnix:
		n, errno := p.receiveUnix(c, f.unix, b, flags, from, fromLen)
		f.sock.detour.show(b, n, errno)
		return n, errno
	case kindStream:
		n, errno := p.receiveStream(c, f, b, nil, flags)
		f.sock.detour.show(b, n, errno)
		if errno == 0 && from != nil {
			errno = putSockaddr(from, fromLen, nil) // a stream does not say who sent: the peer is known
		}
		return n, errno
	case kindNetlink:
		n, full, errno := p.receiveNetlink(c, f, b, flags)
		if errno == 0 && from != nil {
			sa := syscall.RawSockaddrNetlink{Family: syscall.AF_NETLINK}
			errno = putSockaddr(from, fromLen, bytesOf(&sa))
		}
		if flags&syscall.MSG_TRUNC != 0 {
			n = full
		}
		return uintptr(n), errno
	}
	// The error queue returns the datagram that failed, with the address it was
	// sent to. Only recvmsg says what the error was.
	if flags&syscall.MSG_ERRQUEUE != 0 {
		d, _, errno := f.sock.udp.NextFailure()
		if errno != 0 {
			return 0, errno
		}
		return p.deliver(f, d, b, flags, d.To, from, fromLen)
	}
	d, errno := p.next(c, f, flags)
	if errno != 0 {
		return 0, errno
	}
	if d == nil {
		return 0, 0 // shut down
	}
	return p.deliver(f, d, b, flags, d.From, from, fromLen)
}

// deliver copies a datagram and an address to where recvfrom wants them. With
// MSG_TRUNC, the result is the length of the datagram, even if b is shorter
// (recv(2)).
func (p *Process) deliver(f *file, d *simnet.Datagram, b []byte, flags int, addr netip.AddrPort, from, fromLen unsafe.Pointer) (uintptr, syscall.Errno) {
	var errno syscall.Errno
	n := min(len(b), len(d.Payload))
	if n > 0 {
		sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), d.Payload[:n])
	}
	if flags&syscall.MSG_TRUNC != 0 {
		n = len(d.Payload)
	}
	if from != nil {
		var raw rawSockaddr
		size := raw.encode(f.sock.family, addr, d.Interface)
		errno = putSockaddr(from, fromLen, bytesOf(&raw)[:size])
	}
	// A datagram that was only looked at stays in the queue, and its memory
	// with it.
	if flags&(syscall.MSG_PEEK|syscall.MSG_ERRQUEUE) != syscall.MSG_PEEK {
		d.Release()
	}
	return uintptr(n), errno
}

// sysRecvfrom is recvfrom(2), and recv(2), which wants no address.
func (p *Process) sysRecvfrom(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	b, errno := buffer(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	return p.receive(c, f, b, int(c.Arg[3]), c.Ptr[4], c.Ptr[5])
}

// sysRecvmsg is recvmsg(2).
func (p *Process) sysRecvmsg(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	var m syscall.Msghdr
	if errno := get(&m, c.Ptr[1]); errno != 0 {
		return 0, errno
	}
	n, errno := p.receiveMsg(c, f, &m, int(c.Arg[2]))
	if errno == 0 {
		putMsghdr(c.Ptr[1], &m)
	}
	return n, errno
}

// putMsghdr writes the fields of m that recvmsg changes, and only these: the
// others belong to the program, which may be using them for its next call.
func putMsghdr(ptr unsafe.Pointer, m *syscall.Msghdr) {
	sched.CopyOut(unsafe.Add(ptr, unsafe.Offsetof(m.Namelen)), bytesOf(&m.Namelen))
	sched.CopyOut(unsafe.Add(ptr, unsafe.Offsetof(m.Controllen)), bytesOf(&m.Controllen))
	sched.CopyOut(unsafe.Add(ptr, unsafe.Offsetof(m.Flags)), bytesOf(&m.Flags))
}

// receiveMsg reads from any socket to where m says; m itself is in kernel
// memory, and what it points to is the program's.
func (p *Process) receiveMsg(c *Call, f *file, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	if m.Iovlen > maxIovecs {
		return 0, syscall.EMSGSIZE
	}
	if f.kind == kindUnix {
		return p.receiveMsgUnix(c, f.unix, m, flags)
	}
	var d *simnet.Datagram
	var payload []byte
	var from netip.AddrPort
	var failure simnet.Failure
	switch f.kind {
	case kindStream:
		n, errno := p.receiveStream(c, f, nil, m, flags)
		if m.Name != nil {
			m.Namelen = 0 // a stream does not say who sent
		}
		if m.Flags = 0; flags&syscall.MSG_OOB != 0 {
			m.Flags = syscall.MSG_OOB
		}
		if errno != 0 {
			m.Controllen = 0
			return n, errno
		}
		return n, p.putStreamControl(f.sock, m)
	case kindNetlink:
		r, errno := p.nextNetlink(c, f, flags)
		if errno != 0 {
			return 0, errno
		}
		payload = r
	default:
		var errno syscall.Errno
		if flags&syscall.MSG_ERRQUEUE != 0 {
			d, failure, errno = f.sock.udp.NextFailure()
			flags &^= syscall.MSG_PEEK
		} else {
			d, errno = p.next(c, f, flags)
		}
		if errno != 0 {
			return 0, errno
		}
		if d == nil {
			m.Namelen, m.Controllen, m.Flags = 0, 0, 0
			return 0, 0
		}
		payload, from = d.Payload, d.From
		if flags&syscall.MSG_ERRQUEUE != 0 {
			from = d.To
		}
		if flags&syscall.MSG_PEEK == 0 {
			defer d.Release()
		}
	}
	n := 0
	for i := 0; i < int(m.Iovlen) && n < len(payload); i++ {
		b, errno := iovec(unsafe.Pointer(m.Iov), i)
		if errno != 0 {
			return 0, errno
		}
		if part := min(len(b), len(payload)-n); part > 0 {
			sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), payload[n:n+part])
			n += part
		}
	}
	m.Flags = 0
	if n < len(payload) {
		m.Flags |= syscall.MSG_TRUNC
		if flags&syscall.MSG_TRUNC != 0 {
			n = len(payload)
		}
	}
	// The sender's address is cut to the room that there is, and its full
	// length is reported.
	if m.Name == nil {
		m.Namelen = 0
	} else {
		var raw rawSockaddr
		var b []byte
		if d == nil {
			sa := (*syscall.RawSockaddrNetlink)(unsafe.Pointer(&raw))
			sa.Family = syscall.AF_NETLINK
			b = bytesOf(sa)
		} else {
			b = bytesOf(&raw)[:raw.encode(f.sock.family, from, d.Interface)]
		}
		if room := min(int(int32(m.Namelen)), len(b)); room < 0 {
			return 0, syscall.EINVAL
		} else if room > 0 {
			if badAddress(unsafe.Pointer(m.Name)) {
				return 0, syscall.EFAULT
			}
			sched.CopyOut(unsafe.Pointer(m.Name), b[:room])
		}
		m.Namelen = uint32(len(b))
	}
	switch {
	case d == nil:
		m.Controllen = 0
		return uintptr(n), 0
	// A datagram from the error queue comes with the error as a control
	// message, whatever else was asked for.
	case failure.Errno != 0:
		m.Flags |= syscall.MSG_ERRQUEUE
		var cb controlBuf
		cb.addFailure(f.sock.family, &failure)
		return uintptr(n), cb.put(m)
	case d.Segment == 0 && !f.sock.opts.wantsControl():
		m.Controllen = 0
		return uintptr(n), 0
	}
	return uintptr(n), p.putControl(f.sock, d, m)
}

// An mmsghdr is one element of the array of sendmmsg and recvmmsg: a msghdr,
// and how many bytes were moved.
type mmsghdr struct {
	hdr syscall.Msghdr
	n   uint32
	_   uint32
}

// sysMmsg is sendmmsg and, with receive, recvmmsg. It returns how many messages
// were moved. After the first, an error only ends the call (sendmmsg(2)).
func (p *Process) sysMmsg(c *Call, receive bool) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	// Linux cuts the number of messages silently (UIO_MAXIOV).
	count := min(int(uint32(c.Arg[2])), maxIovecs)
	flags := int(c.Arg[3])
	if receive && c.Ptr[4] != nil {
		// Linux looks at it only after a datagram has come ("BUGS" in
		// recvmmsg(2)).
		p.unsupported(c.Trap, 0, "a timeout")
	}
	for i := range count {
		var m mmsghdr
		ptr := unsafe.Add(c.Ptr[1], uintptr(i)*unsafe.Sizeof(m))
		errno := get(&m.hdr, ptr)
		n := uintptr(0)
		switch {
		case errno != 0:
		case receive:
			if n, errno = p.receiveMsg(c, f, &m.hdr, flags&^msgWaitForOne); errno == 0 {
				putMsghdr(ptr, &m.hdr)
			}
			// Only the first message is waited for; what there is then is
			// returned.
			flags |= syscall.MSG_DONTWAIT
		default:
			n, errno = p.sendMsg(c, f, &m.hdr, flags)
			if f.kind == kindStream || f.kind == kindUnix {
				flags |= syscall.MSG_DONTWAIT // as above: only the first waits
			}
		}
		// What the first message did before it waited must not count for the
		// others.
		p.progress = 0
		if errno != 0 {
			if i > 0 {
				return uintptr(i), 0
			}
			return 0, errno
		}
		size := uint32(n)
		sched.CopyOut(unsafe.Add(ptr, unsafe.Offsetof(m.n)), bytesOf(&size))
	}
	return uintptr(count), 0
}

const msgWaitForOne = 0x10000
