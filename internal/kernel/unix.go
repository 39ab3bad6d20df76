//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/bits"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// Unix sockets connect processes of one machine, so there is no network between
// them: a send puts the message into the queue of the receiver, at once and in
// order. What makes them differ from a pair of pipes, and what programs notice,
// is in unix(7), and some of it only in the source of Linux: when a writer has
// to wait, what a peer finds after a close, and what happens to open files in
// messages that nobody reads.
//
// The three types have much in common. Streams and sequences of packets have
// connections, with a backlog to accept from; datagram sockets may send to
// anybody.

const (
	// Sizes and limits of unix(7) and its sysctls.
	unixPathOff   = 2   // of sun_path in sockaddr_un
	maxUnixAddr   = 110 // size of sockaddr_un
	unixBuf       = 212992
	unixMaxBuf    = 212992 // net.core.wmem_max
	unixQueue     = 10     // net.unix.max_dgram_qlen
	unixSomaxconn = 4096
)

// The states of a Unix socket. A datagram socket is only connected or not; a
// stream cannot go back.
const (
	unixUnconnected = iota
	unixListening
	unixConnected
)

// A unixSock is a Unix socket. What was sent goes straight into the receiver's
// queue. It is charged to the sender until it is read, as on Linux: a slow
// reader is noticed by the writer whose buffer is full, whatever SO_RCVBUF
// says.
//
// Sockets refer to each other directly, and also after the end of one: then
// dead is set, and a peer that still points to it gets EPIPE or ECONNREFUSED.
type unixSock struct {
	p     *Process
	f     *file // nil while the connection waits to be accepted
	kind  int   // SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET
	state uint8
	dead  bool

	addr string       // sun_path, with the zero at its end; "": not bound
	node *simfs.Inode // the name in the file system, if it is bound to one

	peer           *unixSock // of a connected socket; it may be dead
	queue          []*unixMsg
	charged        int // memory that messages it has sent take, until they are read
	sndbuf, rcvbuf int
	rdShut, wrShut bool
	err            syscall.Errno // pending error: the next call returns it, or SO_ERROR

	backlog int
	pending []*unixSock // to be accepted
	waiting []*unixSock // senders that found the queue full, or the backlog

	conn           *simnet.Connection // for fault points, or nil: see [Process.followUnix]
	client         bool               // it has dialed conn
	sent, received int64              // bytes

	passCred bool  // SO_PASSCRED
	cred     ucred // of the peer, for SO_PEERCRED: as they were at connect, listen or socketpair
}

// A unixMsg is a datagram, or what one send has put into a stream. Both keep
// their ancillary data with them.
type unixMsg struct {
	b     []byte
	read  int // how much of b was
	size  int // memory charged
	from  *unixSock
	files []*file // passed by SCM_RIGHTS; the message holds a reference to each
	cred  ucred   // of the sender, for SCM_CREDENTIALS
}

// A ucred is struct ucred, which SO_PEERCRED and SCM_CREDENTIALS return.
type ucred struct {
	pid      int32
	uid, gid uint32
}

var (
	// A socket without a peer has noCred. A message that was sent while neither
	// side had SO_PASSCRED has the overflow user, nobody.
	noCred     = ucred{0, ^uint32(0), ^uint32(0)}
	nobodyCred = ucred{0, 65534, 65534}
)

// cred is how the process appears to the peers of its sockets. They are all on
// one machine, so its pid means something to them.
func (p *Process) cred() ucred { return ucred{pid: int32(p.pid)} }

// An abstractName is a name outside of the file system, which is gone with its
// socket (unix(7), "Abstract sockets"). Linux keeps the names of each type of
// socket apart.
type abstractName struct {
	kind int
	name string
}

// newUnixSock makes a socket without a file: one that waits to be accepted has
// none.
func (p *Process) newUnixSock(kind int) *unixSock {
	return &unixSock{p: p, kind: kind, sndbuf: unixBuf, rcvbuf: unixBuf, cred: noCred}
}

// newUnix makes f a Unix socket of the type in f.sock.
func (f *file) newUnix() syscall.Errno {
	s := f.sock
	switch s.kind {
	case syscall.SOCK_STREAM, syscall.SOCK_DGRAM, syscall.SOCK_SEQPACKET:
	case syscall.SOCK_RAW:
		s.kind = syscall.SOCK_DGRAM
	default:
		return syscall.ESOCKTNOSUPPORT
	}
	if s.protocol != 0 && s.protocol != syscall.AF_UNIX {
		return syscall.EPROTONOSUPPORT
	}
	f.kind, f.unix = kindUnix, f.owner.newUnixSock(s.kind)
	f.unix.f = f
	return 0
}

// name returns what reports call the socket.
func (u *unixSock) name() string {
	what := [...]string{syscall.SOCK_STREAM: "unix", syscall.SOCK_DGRAM: "unixgram", syscall.SOCK_SEQPACKET: "unixpacket"}[u.kind]
	if u.addr != "" {
		what += " " + displayName(u.addr)
	}
	if u.peer != nil && u.peer.addr != "" {
		what += "->" + displayName(u.peer.addr)
	}
	return what
}

// displayName returns an address as people write it: @ stands for the zero byte
// with which an abstract name begins.
func displayName(addr string) string {
	if addr[0] == 0 {
		return "@" + addr[1:]
	}
	return addr[:len(addr)-1]
}

// changed is called for events of the socket. A connection that nobody has
// accepted has no file, and nobody to tell.
func (u *unixSock) changed(key uint32) {
	if u.f != nil {
		u.f.changedBy(key)
	}
}

// connects reports whether the socket is connection-oriented: a stream, or a
// sequence of packets.
func (u *unixSock) connects() bool { return u.kind != syscall.SOCK_DGRAM }

// full reports whether the queue of datagrams is full. Linux compares in this
// way, so there is room for one more than net.unix.max_dgram_qlen.
func (u *unixSock) full() bool { return len(u.queue) > unixQueue }

// writable reports whether the socket counts as writable: only when three
// quarters of its buffer are free (unix_writable in Linux), so that a writer is
// not woken for every small read. A write itself succeeds as long as there is
// any room.
func (u *unixSock) writable() bool { return u.state != unixListening && u.charged*4 <= u.sndbuf }

// events returns what the socket is ready for, as unix_poll and unix_dgram_poll
// have it. A datagram socket is not writable while its peer's queue is full;
// whoever asks is entered in the list of those to be told.
func (u *unixSock) events() (ev uint32) {
	if u.err != 0 {
		ev |= epollErr
	}
	if u.rdShut {
		ev |= epollRdHup | epollIn
		if u.wrShut {
			ev |= epollHup
		}
	}
	if len(u.queue) > 0 || len(u.pending) > 0 {
		ev |= epollIn
	}
	if u.connects() && u.state == unixUnconnected {
		ev |= epollHup
	}
	if u.writable() {
		ev |= epollOut | syscall.EPOLLWRBAND
		if o := u.peer; !u.connects() && o != nil && o.peer != u && o.full() {
			ev &^= epollOut | syscall.EPOLLWRBAND
			o.addWaiter(u)
		}
	}
	return ev
}

// addWaiter enters a sender that is to be told when there is room.
func (u *unixSock) addWaiter(who *unixSock) {
	for _, w := range u.waiting {
		if w == who {
			return
		}
	}
	u.waiting = append(u.waiting, who)
}

// wakeSenders tells those that wait for room, and forgets them: a sender that
// finds none enters itself again.
func (u *unixSock) wakeSenders() {
	waiting := u.waiting
	u.waiting = nil
	for _, w := range waiting {
		w.changed(epollOut | syscall.EPOLLWRBAND)
	}
}

// listen is listen(2). It may be called again, to change the backlog.
func (u *unixSock) listen(backlog int) syscall.Errno {
	switch {
	case !u.connects():
		return syscall.EOPNOTSUPP
	case u.addr == "", u.state == unixConnected:
		return syscall.EINVAL
	}
	if backlog < 0 || backlog > unixSomaxconn {
		backlog = unixSomaxconn
	}
	u.backlog, u.state = backlog, unixListening
	u.cred = u.p.cred()
	u.wakeSenders()
	return 0
}

// connectUnix is connect(2). For a stream, the connection exists as soon as it
// is in the listener's backlog: the client can write before anybody accepts,
// and finds an error only if nobody ever does.
func (p *Process) connectUnix(c *Call, u *unixSock) syscall.Errno {
	var a unixAddr
	if errno := a.get(c.Ptr[1], c.Arg[2]); errno != 0 {
		return errno
	}
	if a.n < unixPathOff {
		return syscall.EINVAL
	}
	if !u.connects() && a.family() == syscall.AF_UNSPEC {
		u.connectDgram(nil)
		return 0
	}
	if !a.valid() {
		return syscall.EINVAL
	}
	// With SO_PASSCRED, a socket gets a name when it connects or sends, so that
	// the receiver can answer (unix(7)).
	if u.passCred {
		u.autobind()
	}
	o, errno := p.routeUnix(c, u, a.name())
	if errno != 0 {
		return errno
	}
	if !u.connects() {
		if !o.acceptsFrom(u) {
			return syscall.EPERM
		}
		u.connectDgram(o)
		return 0
	}
	switch {
	case o.state != unixListening || o.rdShut:
		return syscall.ECONNREFUSED
	// The backlog is full: unlike TCP, the client waits, or gets EAGAIN.
	case len(o.pending) > o.backlog:
		errno := p.waitUnix(c, u, 0, u.f.sock.opts.sndTimeout)
		if errno == errBlock {
			o.addWaiter(u)
		}
		return errno
	case u.state == unixConnected:
		return syscall.EISCONN
	case u.state == unixListening:
		return syscall.EINVAL
	case p.refusesUnix(u, displayName(a.name())):
		return syscall.ECONNREFUSED
	}
	// e is the server's end, which accept will return. It has the listener's
	// address. Each side gets the credentials of the other: those of the
	// listener are from the time of listen (SO_PEERCRED in unix(7)).
	e := p.newUnixSock(u.kind)
	e.addr, e.passCred = o.addr, o.passCred
	e.pair(u)
	p.followUnix(u, e)
	u.cred, e.cred = o.cred, p.cred()
	u.f.forgetLabel()
	o.pending = append(o.pending, e)
	o.changed(epollIn)
	u.changed(epollOut)
	return 0
}

// pair connects two sockets with each other.
func (u *unixSock) pair(o *unixSock) {
	u.peer, o.peer = o, u
	u.state, o.state = unixConnected, unixConnected
}

// acceptsFrom reports whether u takes datagrams from a socket: one that is
// connected only takes those of its peer.
func (u *unixSock) acceptsFrom(from *unixSock) bool { return u.peer == nil || u.peer == from }

// connectDgram connects a datagram socket to o, or disconnects it if o is nil.
// What the old peer had sent and nobody has read is dropped, and the old peer
// gets ECONNRESET.
func (u *unixSock) connectDgram(o *unixSock) {
	old := u.peer
	u.peer, u.state = o, unixUnconnected
	if o != nil {
		u.state = unixConnected
	}
	if old != nil && old != o && len(u.queue) > 0 {
		u.purge()
		if !old.dead && old.peer == u {
			old.err = syscall.ECONNRESET
			old.changed(epollErr)
		}
	}
	u.f.forgetLabel()
	u.changed(epollOut)
}

// sysSocketpair is socketpair(2), which only Unix sockets have.
func (p *Process) sysSocketpair(c *Call) (uintptr, syscall.Errno) {
	family, typ, proto := int(c.Arg[0]), int(c.Arg[1]), int(c.Arg[2])
	if typ&^(kindOfSock|syscall.SOCK_CLOEXEC|noBlock) != 0 {
		return 0, syscall.EINVAL
	}
	switch family {
	case syscall.AF_UNIX:
	case syscall.AF_INET, syscall.AF_INET6, syscall.AF_NETLINK:
		return 0, syscall.EOPNOTSUPP
	default:
		return 0, syscall.EAFNOSUPPORT
	}
	var pair [2]*file
	for i := range pair {
		s := &socket{family: family, kind: typ & kindOfSock, protocol: proto}
		s.opts.init()
		pair[i] = &file{owner: p, flags: syscall.O_RDWR | typ&noBlock, sock: s}
		if errno := pair[i].newUnix(); errno != 0 {
			return 0, errno
		}
	}
	a, b := pair[0].unix, pair[1].unix
	a.pair(b)
	a.cred, b.cred = p.cred(), p.cred()
	return p.enterPair(pair[0], pair[1], typ&syscall.SOCK_CLOEXEC != 0, c.Ptr[3])
}

// acceptUnix is accept and accept4.
func (p *Process) acceptUnix(c *Call, f *file) (uintptr, syscall.Errno) {
	flags, u := 0, f.unix
	if c.Trap == syscall.SYS_ACCEPT4 {
		flags = int(c.Arg[3])
	}
	switch {
	case flags&^(syscall.SOCK_CLOEXEC|noBlock) != 0:
		return 0, syscall.EINVAL
	case uint64(p.opened) >= p.nofile.cur:
		return 0, syscall.EMFILE
	case !u.connects():
		return 0, syscall.EOPNOTSUPP
	case u.state != unixListening:
		return 0, syscall.EINVAL
	case len(u.pending) > 0:
	case u.rdShut && f.blocking():
		return 0, syscall.EINVAL
	default:
		return 0, p.waitUnix(c, u, 0, f.sock.opts.rcvTimeout)
	}
	// The backlog has room again, and whoever waits to connect may try.
	e := u.pending[0]
	u.pending[0] = nil
	u.pending = u.pending[1:]
	u.wakeSenders()
	s := &socket{family: syscall.AF_UNIX, kind: u.kind, protocol: f.sock.protocol}
	s.opts.init()
	e.f = &file{kind: kindUnix, owner: p, flags: syscall.O_RDWR | flags&noBlock, sock: s, unix: e}
	fd, errno := p.enterNew(e.f, flags&syscall.SOCK_CLOEXEC != 0)
	if errno == 0 && c.Ptr[1] != nil {
		name := ""
		if e.peer != nil {
			name = e.peer.addr
		}
		var raw [maxSockaddr]byte
		errno = putSockaddr(c.Ptr[1], c.Ptr[2], encodeUnix(&raw, name))
	}
	return fd, errno
}

// waitUnix makes the call wait until the socket changes or the timeout, if
// there is one, passes. It returns EAGAIN if the call must not wait.
func (p *Process) waitUnix(c *Call, u *unixSock, flags int, timeout int64) syscall.Errno {
	if !u.f.blocking() || flags&syscall.MSG_DONTWAIT != 0 || p.expired {
		return syscall.EAGAIN
	}
	return p.waitFor(c, u.f, p.due(timeout))
}

// shutdown is shutdown(2). What one end of a stream does not send any more, the
// other cannot receive, and the other way round.
func (u *unixSock) shutdown(rd, wr bool) {
	u.rdShut = u.rdShut || rd
	u.wrShut = u.wrShut || wr
	u.changed(^uint32(0))
	if o := u.peer; o != nil && u.connects() {
		o.rdShut = o.rdShut || wr
		o.wrShut = o.wrShut || rd
		o.changed(^uint32(0))
	}
	u.wakeSenders()
}

// close ends the socket. Its name in the file system stays: a server has to
// remove it before it can bind again (unix(7)).
//
// The peer of a stream reads what is in its queue, and then the end. It gets
// ECONNRESET instead if this side had not read everything, or had never been
// accepted.
//
//	the peer reads    what was sent to it; then ECONNRESET, once, in these cases; then 0
//	the peer writes   EPIPE, and SIGPIPE
func (u *unixSock) close() {
	if u.dead {
		return
	}
	u.dead = true
	if u.node != nil {
		u.node.Attached = nil
	} else if key := (abstractName{u.kind, u.addr}); u.addr != "" && u.p.abstract[key] == u {
		delete(u.p.abstract, key)
	}
	if o := u.peer; o != nil && u.connects() {
		o.rdShut, o.wrShut = true, true
		if len(u.queue) > 0 || u.f == nil {
			o.err = syscall.ECONNRESET
		}
		o.changed(^uint32(0))
	}
	u.purge()
	for _, e := range u.pending {
		e.close()
	}
	u.peer, u.pending, u.f = nil, nil, nil
	u.wakeSenders()
}

// purge drops all messages that wait to be read.
func (u *unixSock) purge() {
	queue := u.queue
	u.queue = nil
	for _, m := range queue {
		m.drop()
	}
}

// drop ends a message, read or not: it gives up the files in it, and tells the
// sender if that makes its socket writable.
func (m *unixMsg) drop() {
	for _, f := range m.files {
		f.unref()
	}
	m.files = nil
	from := m.from
	from.charged -= m.size
	if !from.dead && from.writable() {
		from.changed(epollOut | syscall.EPOLLWRBAND)
	}
	// Small messages are kept for the next send.
	if p := from.p; len(p.messages) < maxMessages && cap(m.b) <= 4096 {
		m.from = nil
		p.messages = append(p.messages, m)
	}
}

// maxMessages is how many messages a process keeps for reuse.
const maxMessages = 256

// message returns a message with room for n bytes, one that was used before if
// possible.
func (p *Process) message(n int) *unixMsg {
	k := len(p.messages)
	if k == 0 || n > 4096 {
		return &unixMsg{b: make([]byte, n)}
	}
	m := p.messages[k-1]
	p.messages = p.messages[:k-1]
	if n > cap(m.b) {
		m.b = make([]byte, n)
	}
	*m = unixMsg{b: m.b[:n]}
	return m
}

// take removes the first message, which was read. A stream has no limit to the
// number of its messages, so nobody waits for that.
func (u *unixSock) take(m *unixMsg) {
	u.queue[0] = nil
	u.queue = u.queue[1:]
	m.drop()
	if u.kind != syscall.SOCK_STREAM {
		u.wakeSenders()
	}
}

// charge returns the memory that Linux charges for a message: a socket buffer
// with its header, the first part of head bytes in a block whose size is a
// power of two, and the rest in pages. Programs notice it by how much they can
// send before they block.
func charge(head, rest int) int {
	const header, info, page = 256, 320, 4096
	return header + 1<<bits.Len(uint(max(head+info, 512)-1)) + (rest+page-1)&^(page-1)
}

// ownOption reports whether an option of level SOL_SOCKET is one that unixSock
// keeps. The others are as for other sockets.
func (u *unixSock) ownOption(name int) bool {
	switch name {
	case syscall.SO_SNDBUF, soSndBufForce, syscall.SO_RCVBUF, soRcvBufForce, syscall.SO_PASSCRED, syscall.SO_PEERCRED,
		syscall.SO_ACCEPTCONN, syscall.SO_ERROR:
		return true
	}
	return false
}

// setOption sets one of these options. The buffer sizes are doubled and bounded
// as for other sockets (SO_SNDBUF in socket(7)).
func (u *unixSock) setOption(level, name int, v *optval) syscall.Errno {
	switch {
	case level != syscall.SOL_SOCKET:
		return syscall.EOPNOTSUPP
	case !v.full():
		return syscall.EINVAL
	}
	n := int(v.n)
	switch name {
	case syscall.SO_SNDBUF, syscall.SO_RCVBUF:
		n = min(n, unixMaxBuf)
		if v.n < 0 {
			n = unixMaxBuf // as unsigned
		}
	}
	n = min(max(n, 0), 1<<30-1)
	switch name {
	case syscall.SO_SNDBUF, soSndBufForce:
		u.sndbuf = max(2*n, 4608)
		u.changed(epollOut)
	case syscall.SO_RCVBUF, soRcvBufForce:
		u.rcvbuf = max(2*n, 2304)
	case syscall.SO_PASSCRED:
		u.passCred = v.n != 0
	default:
		return syscall.ENOPROTOOPT
	}
	return 0
}

// getOption returns one of these options, in the form of Process.getOption.
func (u *unixSock) getOption(level, name int, buf *optbuf) (v int32, n int, errno syscall.Errno) {
	if level != syscall.SOL_SOCKET {
		return 0, 0, syscall.EOPNOTSUPP
	}
	switch name {
	case syscall.SO_SNDBUF:
		return int32(u.sndbuf), -1, 0
	case syscall.SO_RCVBUF:
		return int32(u.rcvbuf), -1, 0
	case syscall.SO_PASSCRED:
		return b2i(u.passCred), -1, 0
	case syscall.SO_ACCEPTCONN:
		return b2i(u.state == unixListening), -1, 0
	case syscall.SO_ERROR:
		v = int32(u.err)
		u.err = 0
		return v, -1, 0
	case syscall.SO_PEERCRED:
		*(*ucred)(unsafe.Pointer(buf)) = u.cred
		return 0, int(unsafe.Sizeof(u.cred)), 0
	}
	return 0, 0, syscall.ENOPROTOOPT
}

// nextSize is FIONREAD: the size of the next datagram, or all that a stream or
// a sequence of packets holds.
func (u *unixSock) nextSize() (n int32, errno syscall.Errno) {
	if u.state == unixListening {
		return 0, syscall.EINVAL
	}
	for _, m := range u.queue {
		n += int32(len(m.b) - m.read)
		if u.kind == syscall.SOCK_DGRAM {
			break
		}
	}
	return n, 0
}
