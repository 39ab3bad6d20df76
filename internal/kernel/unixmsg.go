//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// This file sends and receives on Unix sockets. Data goes from the memory of
// one program to a message, and from there to the memory of the other. Open
// files and credentials go with it: a message has references to the files, so
// that the sender may close them at once, and the receiver gets descriptors of
// its own.

const (
	// Limits of ancillary data: net.core.optmem_max, and SCM_MAX_FD in unix(7).
	maxUnixControl = 20480 // net.core.optmem_max
	maxRights      = 253   // descriptors in one message
	msgCmsgCloexec = 0x40000000
)

// Ancillary data comes with a message beside its bytes: open files and
// credentials (unix(7), "Ancillary messages").
type ancillary struct {
	files   []*file // of SCM_RIGHTS; the message takes references of its own
	cred    ucred   // of SCM_CREDENTIALS
	hasCred bool
}

// sendUnix is send, sendto and write on a Unix socket.
func (p *Process) sendUnix(c *Call, u *unixSock, b []byte, flags int, to unsafe.Pointer, toLen uintptr) (uintptr, syscall.Errno) {
	var a unixAddr
	if errno := a.get(to, toLen); errno != 0 {
		return 0, errno
	}
	var r ancillary
	return p.sendAncillary(c, u, b, flags, &a, &r)
}

// sendMsgUnix is sendmsg and writev; m is in kernel memory, and what it points
// to is the program's.
func (p *Process) sendMsgUnix(c *Call, u *unixSock, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	var a unixAddr
	if m.Name != nil {
		if errno := a.get(unsafe.Pointer(m.Name), uintptr(m.Namelen)); errno != 0 {
			return 0, errno
		}
	}
	if m.Iovlen > maxIovecs {
		return 0, syscall.EMSGSIZE
	}
	// A vector is copied together, as a message is stored in one piece.
	var b []byte
	for i := range int(m.Iovlen) {
		part, errno := iovec(unsafe.Pointer(m.Iov), i)
		switch {
		case errno != 0:
			return 0, errno
		case m.Iovlen == 1:
			b = part
		case len(part) > 0:
			at := len(b)
			b = append(b, make([]byte, len(part))...)
			sched.CopyIn(b[at:], unsafe.Pointer(&part[0]))
		}
	}
	var r ancillary
	// A send that has waited has passed its ancillary data on with the first
	// bytes.
	if m.Controllen > 0 && p.progress == 0 {
		if errno := p.rights(m, &r); errno != 0 {
			return 0, errno
		}
	}
	return p.sendAncillary(c, u, b, flags, &a, &r)
}

// rights decodes the control messages of a send. Descriptors are looked up now:
// what the program does with their numbers afterwards does not matter.
func (p *Process) rights(m *syscall.Msghdr, r *ancillary) syscall.Errno {
	if m.Controllen > maxUnixControl {
		return syscall.ENOBUFS
	}
	if badAddress(unsafe.Pointer(m.Control)) {
		return syscall.EFAULT
	}
	all := make([]byte, m.Controllen)
	sched.CopyIn(all, unsafe.Pointer(m.Control))
	for len(all) >= cmsgHeader {
		h, data, rest := nextControl(all)
		if h == nil {
			return syscall.EINVAL
		}
		all = rest
		switch {
		case h.Level != syscall.SOL_SOCKET:
		case h.Type == syscall.SCM_RIGHTS:
			if len(r.files)+len(data)/4 > maxRights {
				return syscall.EINVAL
			}
			for ; len(data) >= 4; data = data[4:] {
				f := p.lookup(uintptr(*(*uint32)(unsafe.Pointer(&data[0]))))
				if f == nil {
					return syscall.EBADF
				}
				r.files = append(r.files, f)
			}
		case h.Type == syscall.SCM_CREDENTIALS:
			if len(data) != int(unsafe.Sizeof(r.cred)) {
				return syscall.EINVAL
			}
			r.cred, r.hasCred = *(*ucred)(unsafe.Pointer(&data[0])), true
			// Linux lets root claim to be another process, if that exists. Here
			// nobody can.
			if int(r.cred.pid) != p.pid {
				return syscall.ESRCH
			}
		default:
			return syscall.EINVAL
		}
	}
	return 0
}

// dropRights drops the open files in messages that the process's sockets have
// received but not read, unless another process has the socket and may read
// them.
//
// A socket can be sent over itself, or two over each other. Such files hold
// each other open, and no close would ever reach them; Linux has a garbage
// collector for that (unix_gc).
func (p *Process) dropRights() {
	for _, slots := range [][]slot{p.std, p.high} {
		for i := range slots {
			f := slots[i].f
			if f == nil || f.kind != kindUnix {
				continue
			}
			for _, m := range f.unix.queue {
				if len(m.files) == 0 || p.shares(f) {
					continue
				}
				files := m.files
				m.files = nil
				for _, f := range files {
					f.unref()
				}
			}
		}
	}
}

// shares reports whether another process that is alive has a descriptor of f.
func (p *Process) shares(f *file) bool {
	for _, q := range p.m.processes() {
		if q == p || q.dead {
			continue
		}
		for _, slots := range [][]slot{q.std, q.high} {
			if slices.ContainsFunc(slots, func(s slot) bool { return s.f == f }) {
				return true
			}
		}
	}
	return false
}

// sendAncillary sends b with its ancillary data, as a stream or as one message.
func (p *Process) sendAncillary(c *Call, u *unixSock, b []byte, flags int, a *unixAddr, r *ancillary) (uintptr, syscall.Errno) {
	if flags&syscall.MSG_OOB != 0 {
		if u.kind == syscall.SOCK_STREAM {
			p.unsupported(c.Trap, syscall.MSG_OOB, "out-of-band data (MSG_OOB) on a Unix socket")
		}
		return 0, syscall.EOPNOTSUPP
	}
	if u.kind == syscall.SOCK_STREAM {
		return p.sendUnixStream(c, u, b, flags, a, r)
	}
	return p.sendUnixDgram(c, u, b, flags, a, r)
}

// takeError returns the pending error and clears it.
func (u *unixSock) takeError() syscall.Errno {
	errno := u.err
	u.err = 0
	return errno
}

// put adds a message to the queue of o; b is the program's memory.
func (u *unixSock) put(o *unixSock, b []byte, size int, r *ancillary) {
	m := u.p.message(len(b))
	m.from, m.size, m.cred = u, size, nobodyCred
	if len(b) > 0 {
		sched.CopyIn(m.b, unsafe.Pointer(&b[0]))
	}
	if r != nil {
		for _, f := range r.files {
			f.refs++
		}
		m.files = r.files
	}
	// Credentials are only recorded if either side asked for them
	// (SO_PASSCRED).
	if r != nil && r.hasCred {
		m.cred = r.cred
	} else if u.passCred || o.passCred {
		m.cred = u.p.cred()
	}
	u.charged += size
	u.sent, o.received = u.sent+int64(len(b)), o.received+int64(len(b))
	o.queue = append(o.queue, m)
	o.changed(epollIn | syscall.EPOLLRDBAND)
}

// sendUnixStream sends b in messages of the size that Linux makes: at most half
// of the send buffer, and what fits into a socket buffer. A blocking call waits
// for room until everything is sent.
func (p *Process) sendUnixStream(c *Call, u *unixSock, b []byte, flags int, a *unixAddr, r *ancillary) (uintptr, syscall.Errno) {
	// What was sent before the call had to wait counts as sent.
	done := p.progress
	p.progress = 0 // sendmmsg has more to send
	if a.n != 0 {
		if u.state == unixConnected {
			return 0, syscall.EISCONN
		}
		return 0, syscall.EOPNOTSUPP
	}
	o := u.peer
	if o == nil {
		return 0, syscall.ENOTCONN
	}
	broken := u.wrShut
	for done < len(b) && !broken {
		if errno := u.takeError(); errno != 0 {
			if done > 0 {
				break
			}
			return 0, errno
		}
		// There is room as long as less is charged than the buffer holds: the
		// last message may exceed it.
		if u.charged >= u.sndbuf {
			errno := p.waitUnix(c, u, flags, u.f.sock.opts.sndTimeout)
			if errno == errBlock {
				p.block.done = done
				return 0, errno
			}
			if done > 0 {
				break
			}
			return 0, errno
		}
		if broken = o.dead || o.rdShut; broken {
			break
		}
		// A socket buffer has a first block and up to 32 KB in pages: see
		// charge.
		const head, pages = 4096 - 320, 32768
		// Half of the buffer at most: the reader can work on one message while
		// the next is written.
		n := min(len(b)-done, u.sndbuf/2-64, head+pages)
		// The part that does not fit into the first block is in whole pages.
		rest := min(n, (max(0, n-head)+4095)&^4095)
		u.put(o, b[done:done+n], charge(n-rest, rest), r)
		done, r = done+n, nil
	}
	// As with other sockets and pipes, SIGPIPE comes with EPIPE, unless a part
	// was sent or the program does not want it.
	if broken && done == 0 {
		if flags&syscall.MSG_NOSIGNAL == 0 {
			p.Signal(syscall.SIGPIPE)
		}
		return 0, syscall.EPIPE
	}
	return uintptr(done), 0
}

// sendUnixDgram sends one message: a datagram, or a packet of a connection. The
// order of the checks is that of unix_dgram_sendmsg in Linux.
func (p *Process) sendUnixDgram(c *Call, u *unixSock, b []byte, flags int, a *unixAddr, r *ancillary) (uintptr, syscall.Errno) {
	o, named := u.peer, a.n != 0
	if u.kind == syscall.SOCK_SEQPACKET {
		if errno := u.takeError(); errno != 0 {
			return 0, errno
		}
		if u.state != unixConnected {
			return 0, syscall.ENOTCONN
		}
		named = false // its packets go to the peer, whatever address is given
	}
	switch {
	case named && !a.valid():
		return 0, syscall.EINVAL
	case !named && o == nil:
		return 0, syscall.ENOTCONN
	}
	if u.passCred {
		u.autobind()
	}
	// A message is never divided, so one that can never fit into the buffer is
	// an error, not a reason to wait.
	if len(b) > u.sndbuf-32 {
		return 0, syscall.EMSGSIZE
	}
	if errno := u.takeError(); errno != 0 {
		return 0, errno
	}
	switch {
	case u.wrShut:
		return 0, syscall.EPIPE
	case u.charged >= u.sndbuf:
		return 0, p.waitUnix(c, u, flags, u.f.sock.opts.sndTimeout)
	}
	if named {
		var errno syscall.Errno
		if o, errno = p.findUnix(u.kind, a.name()); errno != 0 {
			return 0, errno
		}
	}
	switch {
	// The first datagram to a peer that has gone is refused, and disconnects
	// the socket.
	case o.dead:
		if u.connects() {
			return 0, syscall.EPIPE
		}
		u.connectDgram(nil)
		return 0, syscall.ECONNREFUSED
	case !o.acceptsFrom(u):
		return 0, syscall.EPERM
	case o.rdShut:
		return 0, syscall.EPIPE
	// Two sockets that are connected to each other are only limited by the send
	// buffer.
	case o != u && o.peer != u && o.full():
		errno := p.waitUnix(c, u, flags, u.f.sock.opts.sndTimeout)
		o.addWaiter(u)
		return 0, errno
	}
	const head = 16384 - 320
	rest := (max(0, len(b)-head) + 4095) &^ 4095
	rest = min(rest, len(b))
	u.put(o, b, charge(len(b)-rest, rest), r)
	return uintptr(len(b)), 0
}

// An iovWriter is where received data goes: the program's memory, in one piece
// or as a vector, of which elements up to next have been used.
type iovWriter struct {
	b        []byte
	iov      unsafe.Pointer
	next, of int
}

// open reports whether there is room, and makes b the place for the next bytes.
func (s *iovWriter) open() bool {
	for len(s.b) == 0 && s.next < s.of {
		b, errno := iovec(s.iov, s.next)
		if errno != 0 {
			s.of = s.next
			break
		}
		s.b = b
		s.next++
	}
	return len(s.b) > 0
}

// write copies as much of src as there is room for.
func (s *iovWriter) write(src []byte) (n int) {
	for n < len(src) && s.open() {
		part := min(len(src)-n, len(s.b))
		sched.CopyOut(unsafe.Pointer(&s.b[0]), src[n:n+part])
		s.b = s.b[part:]
		n += part
	}
	return n
}

// skip passes over n bytes that were written before the call waited.
func (s *iovWriter) skip(n int) {
	for n > 0 && s.open() {
		part := min(n, len(s.b))
		s.b = s.b[part:]
		n -= part
	}
}

// A recvInfo is what a receive returns beside the bytes.
type recvInfo struct {
	from  *unixSock
	files []*file // with a reference each, which leave gives up
	cred  ucred
	flags int32
}

// leave gives up the references to files that the program did not get.
func (rc *recvInfo) leave() {
	for _, f := range rc.files {
		f.unref()
	}
	rc.files = nil
}

// take moves the files of a message to rc. With peek they stay in the message
// as well, and the program gets descriptors of its own each time it looks.
func (rc *recvInfo) take(m *unixMsg, peek bool) {
	rc.from, rc.cred = m.from, m.cred
	if len(m.files) == 0 {
		return
	}
	rc.files = m.files
	if !peek {
		m.files = nil
		return
	}
	for _, f := range rc.files {
		f.refs++
	}
}

// receiveUnix is recvfrom and read on a Unix socket. Files that come are
// closed, as the call has no room for them.
func (p *Process) receiveUnix(c *Call, u *unixSock, b []byte, flags int, from, fromLen unsafe.Pointer) (uintptr, syscall.Errno) {
	s := iovWriter{b: b}
	var rc recvInfo
	n, errno := p.pull(c, u, &s, flags, &rc)
	rc.leave()
	if errno == 0 && from != nil {
		var raw [maxSockaddr]byte
		errno = putSockaddr(from, fromLen, rc.name(&raw))
	}
	return uintptr(n), errno
}

// name returns the sender's address, or nothing if it has none.
func (rc *recvInfo) name(raw *[maxSockaddr]byte) []byte {
	if rc.from == nil || rc.from.addr == "" {
		return nil
	}
	return encodeUnix(raw, rc.from.addr)
}

// receiveMsgUnix is recvmsg and readv; m is in kernel memory, and what it
// points to is the program's.
func (p *Process) receiveMsgUnix(c *Call, u *unixSock, m *syscall.Msghdr, flags int) (uintptr, syscall.Errno) {
	if m.Iovlen > maxIovecs {
		return 0, syscall.EMSGSIZE
	}
	s := iovWriter{iov: unsafe.Pointer(m.Iov), of: int(m.Iovlen)}
	var rc recvInfo
	n, errno := p.pull(c, u, &s, flags, &rc)
	if errno != 0 {
		return 0, errno
	}
	m.Flags = rc.flags | int32(flags&msgCmsgCloexec)
	if m.Name != nil {
		var raw [maxSockaddr]byte
		b := rc.name(&raw)
		if room := min(int(int32(m.Namelen)), len(b)); room > 0 {
			if badAddress(unsafe.Pointer(m.Name)) {
				rc.leave()
				return 0, syscall.EFAULT
			}
			sched.CopyOut(unsafe.Pointer(m.Name), b[:room])
		}
		m.Namelen = uint32(len(b))
	} else {
		m.Namelen = 0
	}
	errno = p.putRights(u, m, flags, &rc)
	rc.leave()
	return uintptr(n), errno
}

// putRights writes the control messages, and gives the files that came
// descriptors. Files that there is no room for, in the buffer or among the
// descriptors, are closed, and MSG_CTRUNC is set (unix(7), SCM_RIGHTS).
func (p *Process) putRights(u *unixSock, m *syscall.Msghdr, flags int, rc *recvInfo) syscall.Errno {
	room := int(min(m.Controllen, maxUnixControl))
	m.Controllen = 0
	if m.Control == nil {
		room = 0
	}
	if room > 0 && badAddress(unsafe.Pointer(m.Control)) {
		return syscall.EFAULT
	}
	used := 0
	// What there is no room for is cut, as for other sockets: see
	// controlBuf.put.
	one := func(typ int32, data []byte) {
		if room-used < cmsgHeader {
			m.Flags |= syscall.MSG_CTRUNC
			return
		}
		if len(data) > room-used-cmsgHeader {
			m.Flags |= syscall.MSG_CTRUNC
			data = data[:room-used-cmsgHeader]
		}
		h := syscall.Cmsghdr{Len: uint64(cmsgHeader + len(data)), Level: syscall.SOL_SOCKET, Type: typ}
		at := unsafe.Add(unsafe.Pointer(m.Control), used)
		sched.CopyOut(at, bytesOf(&h))
		if len(data) > 0 {
			sched.CopyOut(unsafe.Add(at, cmsgHeader), data)
		}
		used = min(room, used+cmsgAlign(int(h.Len)))
	}
	if u.passCred && rc.from != nil {
		one(syscall.SCM_CREDENTIALS, bytesOf(&rc.cred))
	}
	if len(rc.files) > 0 {
		var data []byte
		// Only files whose descriptors the program will see are entered: it
		// could not close the others.
		fit := max(0, (room-used-cmsgHeader)/4)
		for _, f := range rc.files[:min(fit, len(rc.files))] {
			fd, errno := p.enter(f, flags&msgCmsgCloexec != 0, 0)
			if errno != 0 {
				break
			}
			n := uint32(fd)
			data = append(data, bytesOf(&n)...)
		}
		if len(data) > 0 {
			one(syscall.SCM_RIGHTS, data)
		}
		if len(data)/4 < len(rc.files) {
			m.Flags |= syscall.MSG_CTRUNC
		}
	}
	m.Controllen = uint64(used)
	return 0
}

// pull moves what has arrived to s.
func (p *Process) pull(c *Call, u *unixSock, s *iovWriter, flags int, rc *recvInfo) (int, syscall.Errno) {
	if flags&syscall.MSG_ERRQUEUE != 0 {
		return 0, syscall.EAGAIN
	}
	if u.kind == syscall.SOCK_STREAM {
		return p.pullUnixStream(c, u, s, flags, rc)
	}
	return p.pullUnixDgram(c, u, s, flags, rc)
}

// pullUnixStream reads from a stream, across messages. It stops after a message
// that brought files, and before one from another process if credentials are
// wanted: ancillary data is a barrier in the stream (unix(7)).
func (p *Process) pullUnixStream(c *Call, u *unixSock, s *iovWriter, flags int, rc *recvInfo) (int, syscall.Errno) {
	if u.state != unixConnected || flags&syscall.MSG_OOB != 0 {
		return 0, syscall.EINVAL
	}
	peek := flags&syscall.MSG_PEEK != 0
	if peek {
		u.f.measured = true
	}
	copied := p.progress
	p.progress = 0
	// The program's memory is filled up to here.
	s.skip(copied)
	for i := 0; s.open(); {
		// Everything that has come has been read. The call ends if that was
		// enough; or else with an error or at the end of the stream; or it
		// waits.
		if i == len(u.queue) {
			if copied > 0 && (peek || flags&syscall.MSG_WAITALL == 0) {
				break
			}
			if u.err != 0 && copied == 0 {
				return 0, u.takeError()
			}
			if u.err != 0 || u.rdShut {
				break
			}
			errno := p.waitUnix(c, u, flags, u.f.sock.opts.rcvTimeout)
			if errno == errBlock {
				if !peek {
					p.block.done = copied
				}
				return 0, errno
			}
			if copied > 0 {
				break
			}
			return 0, errno
		}
		m := u.queue[i]
		if rc.from != nil && u.passCred && rc.cred != m.cred {
			break // sent by another process
		}
		rc.take(m, peek)
		n := s.write(m.b[m.read:])
		copied += n
		switch {
		// A look leaves the messages where they are, and goes on to the next.
		case peek:
			i++
		case m.read+n < len(m.b):
			m.read += n
		default:
			u.take(m)
		}
		if rc.files != nil {
			break
		}
	}
	return copied, 0
}

// pullUnixDgram reads one message. What there is no room for is lost.
func (p *Process) pullUnixDgram(c *Call, u *unixSock, s *iovWriter, flags int, rc *recvInfo) (int, syscall.Errno) {
	switch {
	case u.kind == syscall.SOCK_SEQPACKET && u.state != unixConnected:
		return 0, syscall.ENOTCONN
	case flags&syscall.MSG_OOB != 0:
		return 0, syscall.EOPNOTSUPP
	case u.err != 0:
		return 0, u.takeError()
	}
	if len(u.queue) == 0 {
		waits := u.f.blocking() && flags&syscall.MSG_DONTWAIT == 0
		if u.rdShut && (waits || u.kind == syscall.SOCK_SEQPACKET) {
			return 0, 0
		}
		return 0, p.waitUnix(c, u, flags, u.f.sock.opts.rcvTimeout)
	}
	m := u.queue[0]
	rc.take(m, flags&syscall.MSG_PEEK != 0)
	n := s.write(m.b)
	// The rest of the message is lost. MSG_TRUNC among the results says so;
	// MSG_TRUNC among the flags asks for the full length.
	if n < len(m.b) {
		rc.flags |= syscall.MSG_TRUNC
		if flags&syscall.MSG_TRUNC != 0 {
			n = len(m.b)
		}
	}
	if flags&syscall.MSG_PEEK == 0 {
		u.take(m)
	}
	return n, 0
}
