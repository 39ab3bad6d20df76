//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// This is for programs that bring their own event loop, instead of leaving that
// to package net: epoll, poll and select. All three ask the same question of a
// file, by events, and differ in how they wait.
//
// epoll remembers what it watches, and hears of changes by changedBy. poll and
// select look at all files each time they are called, and wait for a change of
// any.
//
// Edge and level, by the example of epoll(7):
//
//	                              EPOLLIN        EPOLLIN | EPOLLET
//	2 KB arrive                   is reported    is reported
//	1 KB is read, and then wait   is reported    is not
//	another byte arrives          is reported    is reported

// These are the events of epoll_ctl(2) and poll(2). Linux reports some of them
// only in pairs: what can be read is POLLIN and POLLRDNORM, so the two are one
// here.
const (
	epollIn        = syscall.EPOLLIN | syscall.EPOLLRDNORM
	epollOut       = syscall.EPOLLOUT | syscall.EPOLLWRNORM
	epollErr       = syscall.EPOLLERR
	epollHup       = syscall.EPOLLHUP
	epollRdHup     = syscall.EPOLLRDHUP
	epollEdge      = 1 << 31
	epollOneShot   = 1 << 30
	epollExclusive = 1 << 28
	epollPrivate   = 0xf << 28 // the bits that say how to watch, not for what
	pollNval       = 0x20
)

const (
	sysEPOLLPWAIT2 = 441 // on every architecture
	epollDepth     = 4   // how deep epoll sets may be nested: ELOOP in epoll_ctl(2)
)

// An epoll is an epoll instance: a set of files to be watched.
//
// The ready list is what makes the order of events that of Linux: files come in
// the order in which they became ready. It may hold files that are not ready
// any more, since nobody takes them out when their data is read: collect finds
// out.
type epoll struct {
	f       *file
	watches []*watch
	ready   []*watch // those that may have events, first come first
}

// A watch is one entry of an epoll set. Its key is the descriptor together with
// the open file description, as epoll(7) explains in its first question: a
// duplicate can be watched separately, and the watch ends with the description,
// not with the descriptor.
type watch struct {
	ep     *epoll
	f      *file
	fd     uintptr
	events uint32 // that were asked for; after the one event of EPOLLONESHOT, only how
	data   uint64 // the program's, returned with each event
	listed bool   // it is in the ready list
}

// events returns all events that the file is ready for now, as its poll
// function in Linux would.
func (f *file) events() (ev uint32) {
	switch f.kind {
	case kindUnix:
		return f.unix.events()
	case kindPipe:
		return f.pipeEvents()
	case kindEvent:
		return f.event.events()
	case kindTimer:
		return f.timer.events()
	case kindPidfd:
		if f.process.dead {
			return epollIn
		}
		return 0
	case kindInotify:
		if len(f.notify.events) > 0 {
			return epollIn
		}
		return 0
	case kindSignal:
		return f.signalEvents()
	case kindEpoll:
		if f.epoll.any() {
			return epollIn
		}
		return 0
	case kindStream:
		return f.sock.streamEvents()
	}
	r, w := f.ready()
	if r {
		ev |= epollIn
	}
	if f.kind == kindUDP && f.sock.udp.Failed() {
		ev |= epollErr
	}
	if w {
		ev |= epollOut
	}
	return ev
}

// streamEvents is events of a TCP socket, as tcp_poll has them: EPOLLRDHUP when
// the peer has closed its direction, EPOLLHUP when both are closed. A listening
// socket is ready when there is a connection to accept, and for nothing else.
func (s *socket) streamEvents() (ev uint32) {
	t := s.tcp
	if t.Readable() {
		ev |= epollIn
	}
	if t.Listening() {
		return ev
	}
	if t.Urgent() {
		ev |= syscall.EPOLLPRI
	}
	if t.PeerClosed() {
		ev |= epollIn | epollRdHup
	}
	if t.HangUp() {
		ev |= epollHup
	}
	if t.Failed() {
		ev |= epollErr
	}
	if t.Writable() {
		ev |= epollOut
	}
	return ev
}

// now returns the events that the watch reports at this moment. EPOLLERR and
// EPOLLHUP are always reported, even if nobody asked (epoll_ctl(2)).
func (it *watch) now() uint32 { return it.f.events() & (it.events | epollErr | epollHup) }

// any reports whether a file of the set is ready. Then the set itself is
// readable, for poll and for other sets.
func (ep *epoll) any() bool {
	for _, it := range ep.ready {
		if it.armed() && it.now() != 0 {
			return true
		}
	}
	return false
}

// armed is false from the one event of EPOLLONESHOT until EPOLL_CTL_MOD.
func (it *watch) armed() bool { return it.events&^epollPrivate != 0 }

// notify is called when a file changes in what concerns the events in key. It
// does not ask whether the file is ready, only enters it in the list. That
// makes edge-triggered watches (EPOLLET) right: each change is an event, even
// if the file was ready before.
func (it *watch) notify(key uint32) {
	if !it.armed() || key&(it.events|epollErr|epollHup) == 0 {
		return
	}
	it.list()
	it.ep.f.changedBy(epollIn)
}

// list enters the watch in the ready list.
func (it *watch) list() {
	if !it.listed {
		it.listed = true
		it.ep.ready = append(it.ep.ready, it)
	}
}

// checkReady lists a watch that is new or has been changed, if its file is
// ready already: there will be no change to tell of it.
func (it *watch) checkReady() {
	if it.armed() && it.now() != 0 {
		it.list()
		it.ep.f.changedBy(epollIn)
	}
}

// without removes a watch from a list, keeping the order of the others.
func without(list []*watch, it *watch) []*watch {
	for i, other := range list {
		if other == it {
			copy(list[i:], list[i+1:])
			list[len(list)-1] = nil
			return list[:len(list)-1]
		}
	}
	return list
}

// remove takes the watch out of its set and from its file.
func (it *watch) remove() {
	it.f.watches = without(it.f.watches, it)
	it.ep.watches = without(it.ep.watches, it)
	it.ep.ready = without(it.ep.ready, it)
}

// close ends all watches of the set.
func (ep *epoll) close() {
	for len(ep.watches) > 0 {
		ep.watches[len(ep.watches)-1].remove()
	}
}

// sysEpollCreate is epoll_create1(2).
func (p *Process) sysEpollCreate(flags int) (uintptr, syscall.Errno) {
	if flags&^syscall.EPOLL_CLOEXEC != 0 {
		return 0, syscall.EINVAL
	}
	f := &file{kind: kindEpoll, owner: p, flags: syscall.O_RDWR}
	f.epoll = &epoll{f: f}
	return p.enterNew(f, flags != 0)
}

// depthBelow returns how deep sets are nested in ep, and whether target is one
// of them: to add it would make a cycle, in which each set waits for the other.
func (ep *epoll) depthBelow(target *epoll, depth int) (int, bool) {
	if ep == target {
		return depth, true
	}
	deepest := depth
	for _, it := range ep.watches {
		if it.f.kind == kindEpoll && depth <= epollDepth {
			d, found := it.f.epoll.depthBelow(target, depth+1)
			if found {
				return d, true
			}
			deepest = max(deepest, d)
		}
	}
	return deepest, false
}

// depthAbove returns in how many sets the file lies, one in the other.
func (f *file) depthAbove(depth int) int {
	deepest := depth
	for _, it := range f.watches {
		if depth <= epollDepth {
			deepest = max(deepest, it.ep.f.depthAbove(depth+1))
		}
	}
	return deepest
}

// sysEpollCtl is epoll_ctl(2). The order of the checks is that of Linux.
func (p *Process) sysEpollCtl(c *Call) (uintptr, syscall.Errno) {
	op := int(int32(c.Arg[1]))
	var ev syscall.EpollEvent
	if op != syscall.EPOLL_CTL_DEL {
		if errno := get(&ev, c.Ptr[3]); errno != 0 {
			return 0, errno
		}
	}
	ef, fd := p.lookup(c.Arg[0]), uintptr(uint32(c.Arg[2]))
	f := p.lookup(fd)
	switch {
	case ef == nil || ef.flags&oPath != 0 || f == nil || f.flags&oPath != 0:
		return 0, syscall.EBADF
	case !f.pollable():
		return 0, syscall.EPERM
	case ef == f || ef.kind != kindEpoll:
		return 0, syscall.EINVAL
	}
	ep := ef.epoll
	events := ev.Events
	// Package syscall declares the data as two numbers of 32 bits; it is a
	// union of 64.
	data := *(*uint64)(unsafe.Pointer(&ev.Fd))
	if events&epollExclusive != 0 && op != syscall.EPOLL_CTL_DEL {
		// EPOLLEXCLUSIVE may only be combined with these events, only when
		// adding, and not for an epoll set (epoll_ctl(2)). 1<<29 is
		// EPOLLWAKEUP.
		const allowed = epollIn | epollOut | epollErr | epollHup | epollEdge | epollExclusive | 1<<29
		if op == syscall.EPOLL_CTL_MOD || f.kind == kindEpoll || events&^allowed != 0 {
			return 0, syscall.EINVAL
		}
	}
	if op == syscall.EPOLL_CTL_ADD && f.kind == kindEpoll {
		below, cycle := f.epoll.depthBelow(ep, 1)
		if cycle || below+ef.depthAbove(0) > epollDepth {
			return 0, syscall.ELOOP
		}
	}
	// The entry is found by descriptor and file together. A number that was
	// closed and opened again is another file, and so another entry.
	var it *watch
	for _, other := range ep.watches {
		if other.f == f && other.fd == fd {
			it = other
		}
	}
	switch op {
	case syscall.EPOLL_CTL_ADD:
		if it != nil {
			return 0, syscall.EEXIST
		}
		it = &watch{ep: ep, f: f, fd: fd, events: events | epollErr | epollHup, data: data}
		ep.watches = append(ep.watches, it)
		f.watches = append(f.watches, it)
		it.checkReady()
	case syscall.EPOLL_CTL_MOD:
		if it == nil {
			return 0, syscall.ENOENT
		}
		if it.events&epollExclusive != 0 {
			return 0, syscall.EINVAL
		}
		it.events, it.data = events|epollErr|epollHup, data
		it.checkReady()
	case syscall.EPOLL_CTL_DEL:
		if it == nil {
			return 0, syscall.ENOENT
		}
		it.remove()
	default:
		return 0, syscall.EINVAL
	}
	return 0, 0
}

// sysEpollWait is epoll_wait and epoll_pwait, and with a timespec epoll_pwait2,
// whose timeout is not in milliseconds. The signal masks have no effect, as
// signals interrupt no call here.
func (p *Process) sysEpollWait(c *Call, timespec bool) (uintptr, syscall.Errno) {
	timeout := int64(int32(c.Arg[3])) * 1e6
	if timespec {
		timeout = -1
		if c.Ptr[3] != nil {
			var ts syscall.Timespec
			if errno := get(&ts, c.Ptr[3]); errno != 0 {
				return 0, errno
			}
			if !valid(&ts) {
				return 0, syscall.EINVAL
			}
			timeout = nanos(&ts)
		}
	}
	most := int(int32(c.Arg[2]))
	f := p.lookup(c.Arg[0])
	switch {
	case most <= 0 || most > 1<<31/int(unsafe.Sizeof(syscall.EpollEvent{})):
		return 0, syscall.EINVAL
	case c.Ptr[1] != nil && badAddress(c.Ptr[1]):
		return 0, syscall.EFAULT
	case f == nil || f.flags&oPath != 0:
		return 0, syscall.EBADF
	case f.kind != kindEpoll:
		return 0, syscall.EINVAL
	}
	n, errno := f.epoll.collect(c.Ptr[1], most)
	if n > 0 || errno != 0 {
		return uintptr(n), errno
	}
	due, over := p.until(timeout)
	if over {
		return 0, 0
	}
	return 0, p.waitFor(c, f, due)
}

// until returns when a wait of timeout nanoseconds ends, 0 for never, and
// whether that is now. A negative timeout is none. A call that was woken keeps
// the end that it had at first.
func (p *Process) until(timeout int64) (due int64, over bool) {
	switch {
	case p.resumed:
		return p.deadline, p.expired
	case timeout == 0:
		return 0, true
	case timeout < 0:
		return 0, false
	}
	return p.after(timeout), false
}

// collect writes the events of up to most files that are ready. A
// level-triggered file goes to the end of the list, so that with more ready
// files than room, each has its turn (epoll_wait(2), Notes). An edge-triggered
// one leaves it until the next change.
func (ep *epoll) collect(ptr unsafe.Pointer, most int) (int, syscall.Errno) {
	n := 0
	for todo := len(ep.ready); todo > 0 && n < most; todo-- {
		it := ep.ready[0]
		ev := uint32(0)
		if it.armed() {
			ev = it.now()
		}
		var out syscall.EpollEvent
		if ev != 0 {
			out.Events = ev
			*(*uint64)(unsafe.Pointer(&out.Fd)) = it.data
			if errno := put(unsafe.Add(ptr, uintptr(n)*unsafe.Sizeof(out)), &out); errno != 0 {
				if n > 0 {
					return n, 0
				}
				return 0, errno
			}
			n++
		}
		// The watch leaves the list first, and is entered again if it stays of
		// interest. The loop ends after as many steps as the list had entries,
		// so each file is reported once.
		copy(ep.ready, ep.ready[1:])
		ep.ready = ep.ready[:len(ep.ready)-1]
		it.listed = false
		switch {
		case ev == 0:
		// After one event, nothing is asked for any more, until EPOLL_CTL_MOD
		// (epoll_ctl(2)).
		case it.events&epollOneShot != 0:
			it.events &= epollPrivate
		case it.events&epollEdge == 0:
			it.list()
		}
	}
	return n, 0
}

// A pollfd is struct pollfd, one element of poll's array.
type pollfd struct {
	fd              int32
	events, revents int16
}

// sysPoll is poll and, with a timespec, ppoll. It waits for all files at once,
// and looks at all of them again when one changes.
func (p *Process) sysPoll(c *Call, timespec bool) (uintptr, syscall.Errno) {
	timeout := int64(int32(c.Arg[2])) * 1e6
	if timespec {
		timeout = -1
		if c.Ptr[2] != nil {
			var ts syscall.Timespec
			if errno := get(&ts, c.Ptr[2]); errno != 0 {
				return 0, errno
			}
			if !valid(&ts) {
				return 0, syscall.EINVAL
			}
			timeout = nanos(&ts)
		}
	}
	count := int(uint32(c.Arg[1]))
	if uint64(count) > p.nofile.cur {
		return 0, syscall.EINVAL
	}
	n, at := 0, func(i int) unsafe.Pointer { return unsafe.Add(c.Ptr[0], uintptr(i)*unsafe.Sizeof(pollfd{})) }
	for i := range count {
		var pf pollfd
		if errno := get(&pf, at(i)); errno != 0 {
			return 0, errno
		}
		if pf.revents = p.pollOne(&pf); pf.revents != 0 {
			n++
		}
		sched.CopyOut(unsafe.Add(at(i), unsafe.Offsetof(pf.revents)), bytesOf(&pf.revents))
	}
	due, over := p.until(timeout)
	if n > 0 || over {
		if timespec && c.Ptr[2] != nil {
			left := p.remaining(timeout, due)
			sched.CopyOut(c.Ptr[2], bytesOf(&left))
		}
		return uintptr(n), 0
	}
	errno := p.waitFor(c, nil, due)
	for i := range count {
		var pf pollfd
		if get(&pf, at(i)) == 0 && pf.fd >= 0 {
			p.block.waitAlso(p.lookup(uintptr(pf.fd)))
		}
	}
	return 0, errno
}

// pollOne returns the events of one element: none for a negative descriptor,
// which is how a program leaves one out, and POLLNVAL for one that is not open
// (poll(2)).
func (p *Process) pollOne(pf *pollfd) int16 {
	if pf.fd < 0 {
		return 0
	}
	f := p.lookup(uintptr(pf.fd))
	if f == nil || f.flags&oPath != 0 {
		return pollNval
	}
	return int16(f.events() & (uint32(uint16(pf.events)) | epollErr | epollHup))
}

// remaining is the time that was left of a wait when it ended. The system calls
// ppoll and pselect6 write it back to their argument; the C library hides that.
func (p *Process) remaining(timeout, due int64) syscall.Timespec {
	if p.resumed {
		timeout = max(0, due-p.k.w.Now())
	}
	return syscall.NsecToTimespec(timeout)
}

// sysSelect is select and, with a timespec, pselect6. Simulated descriptors
// have numbers that no fd_set of the C library has room for, but the system
// call takes sets of any length.
func (p *Process) sysSelect(c *Call, timespec bool) (uintptr, syscall.Errno) {
	timeout := int64(-1)
	if c.Ptr[4] != nil {
		var ts syscall.Timespec // or a timeval, which is as long
		if errno := get(&ts, c.Ptr[4]); errno != 0 {
			return 0, errno
		}
		if !timespec {
			ts.Sec += ts.Nsec / 1e6
			ts.Nsec = ts.Nsec % 1e6 * 1000
		}
		if !valid(&ts) {
			return 0, syscall.EINVAL
		}
		timeout = nanos(&ts)
	}
	count := int(int32(c.Arg[0]))
	if count < 0 {
		return 0, syscall.EINVAL
	}
	// No descriptor is greater than this, so the sets need not be read further.
	count = min(count, int(p.base)+len(p.high))
	for i := 1; i <= 3; i++ {
		if c.Ptr[i] != nil && badAddress(c.Ptr[i]) {
			return 0, syscall.EFAULT
		}
	}
	// The sets are computed twice, because they may only be changed if the call
	// does not wait: it is made again with the same arguments.
	n := 0
	for word := 0; word*64 < count; word++ {
		got, _, errno := p.selectWord(c, word, count)
		if errno != 0 {
			return 0, errno
		}
		n += got
	}
	due, over := p.until(timeout)
	if n == 0 && !over {
		errno := p.waitFor(c, nil, due)
		for word := 0; word*64 < count; word++ {
			in, _ := selected(c, word, count)
			for bit, all := 0, in[0]|in[1]|in[2]; all != 0; bit, all = bit+1, all>>1 {
				if all&1 != 0 {
					p.block.waitAlso(p.lookup(uintptr(word*64 + bit)))
				}
			}
		}
		return 0, errno
	}
	for word := 0; word*64 < count; word++ {
		_, out, _ := p.selectWord(c, word, count)
		for i := range out {
			if c.Ptr[i+1] != nil {
				sched.CopyOut(unsafe.Add(c.Ptr[i+1], word*8), bytesOf(&out[i]))
			}
		}
	}
	if c.Ptr[4] != nil {
		left := p.remaining(timeout, due)
		if !timespec {
			left.Nsec /= 1000
		}
		sched.CopyOut(c.Ptr[4], bytesOf(&left))
	}
	return uintptr(n), 0
}

// selected reads 64 bits of each of select's three sets.
func selected(c *Call, word, count int) (in [3]uint64, any bool) {
	for i := range in {
		if c.Ptr[i+1] == nil {
			continue
		}
		sched.CopyIn(bytesOf(&in[i]), unsafe.Add(c.Ptr[i+1], word*8))
		if rest := count - word*64; rest < 64 {
			in[i] &= 1<<rest - 1
		}
		any = any || in[i] != 0
	}
	return in, any
}

// selectWord returns which of 64 descriptors are ready, in which of the three
// sets, and how many that are. A descriptor that is ready in two sets counts
// twice (select(2)).
func (p *Process) selectWord(c *Call, word, count int) (n int, out [3]uint64, errno syscall.Errno) {
	in, any := selected(c, word, count)
	if !any {
		return 0, out, 0
	}
	// What makes a descriptor readable, writable and exceptional:
	// "Correspondence between select() and poll() notifications" in select(2).
	wants := [3]uint32{
		epollIn | syscall.EPOLLRDBAND | epollHup | epollErr, epollOut | syscall.EPOLLWRBAND | epollErr, syscall.EPOLLPRI,
	}
	for bit := range 64 {
		mask := uint64(1) << bit
		if (in[0]|in[1]|in[2])&mask == 0 {
			continue
		}
		f := p.lookup(uintptr(word*64 + bit))
		if f == nil {
			return 0, out, syscall.EBADF
		}
		ev := f.events()
		for i, want := range wants {
			if in[i]&mask != 0 && ev&want != 0 {
				out[i] |= mask
				n++
			}
		}
	}
	return n, out, 0
}
