//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A TCP socket of package simnet never waits. A call that cannot go on returns
// EAGAIN, and the socket calls Notify when something has changed. A blocking
// descriptor is made from that here: the call waits for the file (wait.go) and
// is made again, with the number of bytes that it had moved before.
//
// Memory of the program is passed to the model as it is, and copied there,
// once.

// connectStream is connect(2) of a TCP socket. One that must not wait returns
// EINPROGRESS; the program waits until the socket is writable and finds the
// result in SO_ERROR. That is what package net does.
//
// The model begins the handshake at the first call, and answers EALREADY,
// EISCONN or the error afterwards. So a blocking connect is the same call,
// repeated until it is decided.
func (p *Process) connectStream(c *Call, f *file, a *sockaddr) (uintptr, syscall.Errno) {
	t := f.sock.tcp
	if a.family == syscall.AF_UNSPEC {
		errno := t.Disconnect()
		f.forgetLabel()
		return 0, errno
	}
	if errno := f.sock.checkAddr(a); errno != 0 {
		return 0, errno
	}
	to, errno := p.routeTCP(c, f, a.addr)
	if errno != 0 {
		return 0, errno
	}
	if p.refusesTCP(f, a.addr.Port(), to.Addr().Unmap()) {
		return 0, syscall.ECONNREFUSED
	}
	errno = t.Connect(to)
	f.forgetLabel()
	if errno == syscall.EINPROGRESS && f.blocking() && t.Writable() {
		errno = t.Connect(to) // decided at once: over loopback, or by an error
	}
	// SO_SNDTIMEO bounds a blocking connect, which then returns EINPROGRESS
	// (socket(7)); the handshake goes on.
	if errno != syscall.EINPROGRESS && errno != syscall.EALREADY || !f.blocking() || p.expired {
		return 0, errno
	}
	return 0, p.waitFor(c, f, p.due(f.sock.opts.sndTimeout))
}

// sysListen is listen(2).
func (p *Process) sysListen(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	switch {
	case errno != 0:
		return 0, errno
	case f.kind == kindUnix:
		return 0, f.unix.listen(int(int32(c.Arg[1])))
	case f.kind != kindStream:
		return 0, syscall.EOPNOTSUPP
	}
	// The backlog is taken as an unsigned number, so a negative one is huge,
	// and somaxconn bounds it (listen(2)).
	backlog := min(uint32(c.Arg[1]), maxBacklog)
	if errno = f.sock.tcp.Listen(int(backlog)); errno == 0 {
		p.m.noteListening(f.sock.tcp.LocalAddr().Port())
	}
	f.forgetLabel()
	return 0, errno
}

// maxBacklog is net.core.somaxconn.
const maxBacklog = 4096

// sysAccept is accept and accept4. The new socket does not inherit O_NONBLOCK
// from the listener, unlike on BSD (accept(2)), but does inherit the socket
// options.
func (p *Process) sysAccept(c *Call) (uintptr, syscall.Errno) {
	f, errno := p.socketOf(c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	if f.kind == kindUnix {
		return p.acceptUnix(c, f)
	}
	flags := 0
	if c.Trap == syscall.SYS_ACCEPT4 {
		flags = int(c.Arg[3])
	}
	switch {
	case flags&^(syscall.SOCK_CLOEXEC|noBlock) != 0:
		return 0, syscall.EINVAL
	case f.kind != kindStream:
		return 0, syscall.EOPNOTSUPP
	case uint64(p.opened) >= p.nofile.cur:
		return 0, syscall.EMFILE // checked first: the connection stays in the queue
	}
	t, errno := f.sock.tcp.Accept()
	if errno == syscall.EAGAIN {
		errno = p.mayBlock(c, f, 0)
	}
	if errno != 0 {
		return 0, errno
	}
	// The options are copied, with their list, so that the two sockets go
	// separate ways from here.
	s := &socket{family: f.sock.family, kind: f.sock.kind, protocol: f.sock.protocol, tcp: t, opts: f.sock.opts}
	s.opts.kept = append([]keptOption(nil), s.opts.kept...)
	n := &file{kind: kindStream, owner: p, flags: syscall.O_RDWR | flags&noBlock, sock: s}
	t.Notify = n.changed
	fd, errno := p.enterNew(n, flags&syscall.SOCK_CLOEXEC != 0)
	if errno == 0 && c.Ptr[1] != nil {
		var raw rawSockaddr
		peer := t.RemoteAddr()
		size := raw.encode(s.family, peer, p.scopeOf(peer.Addr()))
		if errno = putSockaddr(c.Ptr[1], c.Ptr[2], bytesOf(&raw)[:size]); errno != 0 {
			p.drop(p.slotOf(fd))
			p.lowest = min(p.lowest, int(fd-p.base))
		}
	}
	return fd, errno
}

// sendStream sends b or, if m is given, what its vector holds. A blocking call
// waits until everything is in the send buffer; what has been sent before each
// wait is kept in p.progress.
//
// Long vectors are sent in parts. All but the last are marked as having more to
// come, as by MSG_MORE, so that the parts make no difference to the segments.
func (p *Process) sendStream(c *Call, f *file, b []byte, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	if flags&syscall.MSG_FASTOPEN != 0 {
		p.noteGap(c.Trap, "MSG_FASTOPEN")
		return 0, syscall.EOPNOTSUPP
	}
	if f.drainedAt != 0 { // the peer may have waited for this
		f.burst = 0
	}
	t, done := f.sock.tcp, p.progress
	for {
		part, last := b[min(done, len(b)):], true
		if m != nil {
			var errno syscall.Errno
			if part, last, errno = p.gatherFrom(m, done); errno != 0 {
				return partialResult(done, errno)
			}
		}
		if done > 0 && t.Failed() {
			return uintptr(done), 0 // the next call gets the error
		}
		n, errno := 0, syscall.Errno(0)
		if last && flags&syscall.MSG_OOB != 0 {
			n, errno = t.SendUrgent(part)
		} else {
			n, errno = t.Send(part, !last || flags&msgMore != 0)
		}
		if done += n; n > 0 && !f.sock.forgotten && p.k.Sent != nil {
			p.noteSent(f, part[:n])
		}
		switch {
		// The send buffer is full.
		case errno == syscall.EAGAIN || errno == 0 && n < len(part):
			if !f.blocking() || flags&syscall.MSG_DONTWAIT != 0 || p.expired {
				return partialResult(done, syscall.EAGAIN)
			}
			return 0, p.waitAt(c, f, p.due(f.sock.opts.sndTimeout), done)
		// EPIPE comes with SIGPIPE, unless MSG_NOSIGNAL is given (send(2)).
		// Package net does not give it: the Go runtime ignores the signal for
		// sockets.
		case errno == syscall.EPIPE && done == 0 && flags&msgNoSignal == 0:
			p.Signal(syscall.SIGPIPE)
			return 0, errno
		case errno != 0:
			return partialResult(done, errno)
		case last:
			return uintptr(done), 0
		}
	}
}

// partialResult is the result of a call that met an error after it had done
// some of its work: that work is reported, and the error is not. The next call
// will meet it again.
func partialResult(done int, errno syscall.Errno) (uintptr, syscall.Errno) {
	if done > 0 {
		return uintptr(done), 0
	}
	return 0, errno
}

// gatherFrom returns a part of what m's vector holds, beginning at skip, and
// whether it is the last. Large elements are returned where they lie in the
// program's memory; small ones are copied together, since each call of the
// model costs more than the copy.
func (p *Process) gatherFrom(m *syscall.Msghdr, skip int) (part []byte, last bool, errno syscall.Errno) {
	if m.Iovlen > maxIovecs {
		return nil, true, syscall.EMSGSIZE
	}
	n, count := 0, int(m.Iovlen)
	for i := range count {
		b, errno := iovec(unsafe.Pointer(m.Iov), i)
		if errno != 0 {
			return nil, true, errno
		}
		if skip >= len(b) {
			skip -= len(b)
			continue
		}
		b, skip = b[skip:], 0
		if len(b) >= len(p.scratch)/4 {
			if n > 0 {
				return p.scratch[:n], false, 0
			}
			return b, i == count-1, 0
		}
		part := min(len(b), len(p.scratch)-n)
		sched.CopyIn(p.scratch[n:n+part], unsafe.Pointer(unsafe.SliceData(b)))
		if n += part; part < len(b) {
			return p.scratch[:n], false, 0
		}
	}
	return p.scratch[:n], true, 0
}

// receiveStream reads into b or, if m is given, to where its vector says. It
// waits for the first byte or, with MSG_WAITALL, until all of the buffer is
// filled (recv(2)).
func (p *Process) receiveStream(c *Call, f *file, b []byte, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	switch {
	case flags&syscall.MSG_ERRQUEUE != 0:
		return 0, syscall.EAGAIN
	case flags&syscall.MSG_OOB != 0:
		return p.receiveUrgent(f.sock.tcp, b, m, flags)
	}
	want, errno := len(b), syscall.Errno(0)
	if m != nil {
		if want, errno = vectorSize(m); errno != 0 {
			return 0, errno
		}
	}
	// A read of nothing only reports an error that is pending.
	if want == 0 {
		if _, errno = f.sock.tcp.Recv(nil, true); errno == syscall.EAGAIN {
			errno = 0
		}
		return 0, errno
	}
	done := p.progress
	if flags&syscall.MSG_PEEK != 0 {
		f.measured = true
		n := 0
		if n, errno = f.sock.tcp.Recv(p.scratch[:min(want, len(p.scratch))], true); errno == 0 {
			if m != nil {
				scatter(m, p.scratch[:n])
			} else if n > 0 {
				sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), p.scratch[:n])
			}
		}
		// With MSG_PEEK and MSG_WAITALL the call waits until enough has come to
		// look at, or no more can.
		if done = n; flags&syscall.MSG_WAITALL != 0 && errno == 0 && 0 < n && n < want && n == f.sock.tcp.Unread() && !f.sock.tcp.PeerClosed() {
			if wait := p.mayBlockAt(c, f, flags, 0); wait == errBlock {
				return 0, wait
			}
		}
	} else {
		// A read stops at an error, which is for the next one, and at the
		// urgent mark: so SIOCATMARK tells where the urgent byte was (tcp(7)).
		for errno == 0 && done < want && !(done > 0 && (f.sock.tcp.Failed() || f.sock.tcp.AtMark())) {
			part, n := b[min(done, len(b)):], 0
			if m != nil {
				part = vectorPart(m, done)
			}
			// For TCP it means that the bytes are dropped, not returned
			// (tcp(7)).
			if flags&syscall.MSG_TRUNC != 0 {
				part = p.scratch[:min(len(part), len(p.scratch))]
			}
			if n, errno = f.sock.tcp.Recv(part, false); n == 0 {
				break
			}
			done += n
		}
	}
	if errno == syscall.EAGAIN && (done == 0 || done < want && flags&syscall.MSG_WAITALL != 0) {
		if wait := p.mayBlockAt(c, f, flags, done); wait == errBlock {
			return 0, wait
		}
	}
	return partialResult(done, errno)
}

// receiveUrgent is a receive with MSG_OOB: the one urgent byte. It never waits.
func (p *Process) receiveUrgent(t *simnet.TCP, b []byte, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	room := len(b)
	if m != nil {
		var errno syscall.Errno
		if room, errno = vectorSize(m); errno != 0 {
			return 0, errno
		}
	}
	v, ok, errno := t.RecvUrgent(flags&syscall.MSG_PEEK != 0)
	switch {
	case !ok:
		return 0, errno
	case room == 0:
		return 0, 0
	case m != nil:
		scatter(m, []byte{v})
	default:
		sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), []byte{v})
	}
	return 1, 0
}

// vectorSize checks m's vector, and returns how many bytes it has room for.
func vectorSize(m *syscall.Msghdr) (n int, errno syscall.Errno) {
	for i := range int(m.Iovlen) {
		b, errno := iovec(unsafe.Pointer(m.Iov), i)
		if errno != 0 {
			return 0, errno
		}
		n += len(b)
	}
	return n, 0
}

// vectorPart returns what is left, from a position on, of the element that the
// position lies in.
func vectorPart(m *syscall.Msghdr, skip int) []byte {
	for i := range int(m.Iovlen) {
		b, _ := iovec(unsafe.Pointer(m.Iov), i)
		if skip < len(b) {
			return b[skip:]
		}
		skip -= len(b)
	}
	return nil
}

// scatter copies data of the kernel to where m's vector says.
func scatter(m *syscall.Msghdr, data []byte) {
	for n := 0; n < len(data); {
		part := vectorPart(m, n)
		part = part[:min(len(part), len(data)-n)]
		sched.CopyOut(unsafe.Pointer(unsafe.SliceData(part)), data[n:n+len(part)])
		n += len(part)
	}
}

// lingers reports whether a close of f has to wait: until the peer has
// acknowledged everything, or the linger time has passed.
func (f *file) lingers() bool {
	return f.kind == kindStream && f.sock.tcp.LingerOn && f.sock.tcp.LingerTime > 0 && f.sock.tcp.Lingering()
}
