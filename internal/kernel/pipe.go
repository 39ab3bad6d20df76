//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// Besides pipes and FIFOs, this file has the dispatch for all files that are
// neither sockets nor on the disk (readSpecial, writeSpecial, vectorSpecial).
//
// The ends of a pipe are files of their own, since each has its own status
// flags. A FIFO is an inode of the disk that has a pipe attached while somebody
// has it open.

const (
	// These are the sizes of pipe(7).
	pipePage    = 4096 // PIPE_BUF: a write of up to so many bytes is not divided
	pipePages   = 16   // of a new pipe: 64 KB
	pipeMaxSize = 1 << 31
)

// copyTime is how long a machine takes to move n bytes between a program and a
// pipe, at 10 GB/s. Without it, two ends that move data as fast as they can
// would do so ten times as fast as any machine, and a simulated minute of that
// would take many real ones.
func copyTime(n int) time.Duration { return time.Duration(n / 10) }

// A pipe is what its two ends, or the many ends of a FIFO, have in common:
// pages of data, as Linux keeps them.
//
// Programs notice the pages. A pipe is full when all pages are in use, even if
// each holds one byte; a write goes into the last page if it fits there; a page
// is free again only when it has been read to its end. So the number of bytes
// that a full pipe holds depends on how they were written.
//
//	writes of     fill the pipe after
//	4096 bytes    16 of them, 64 KB: a page each
//	1 byte        65,536 of them: they share pages
//	2100 bytes    16 of them, 33 KB: two do not fit into a page
type pipe struct {
	pages []pipeChunk
	limit int      // of pages
	spare [][]byte // pages that were read, for reuse

	ends             []*file // open descriptions, of both directions
	readers, writers int     // how many of them read and write; a FIFO opened with O_RDWR counts twice
	opened           [2]int  // how often it was opened for reading and for writing, ever
}

// A pipeChunk is a page in use: b is what was written to it, of which read
// bytes have been read.
type pipeChunk struct {
	b    []byte
	read int
}

// full reports whether there is no free page. Small writes may still fit into
// the last one.
func (pp *pipe) full() bool { return len(pp.pages) >= pp.limit }

// size returns how many bytes can be read (FIONREAD).
func (pp *pipe) size() (n int) {
	for i := range pp.pages {
		n += len(pp.pages[i].b) - pp.pages[i].read
	}
	return n
}

// notify tells the ends for reading, or those for writing, that something has
// changed. Key says which events: epoll sets that wait for others are not
// woken.
func (pp *pipe) notify(reading bool, key uint32) {
	for _, f := range pp.ends {
		if reading && f.readable() || !reading && f.writable() {
			f.changedBy(key)
		}
	}
}

// attach makes f an end of the pipe.
func (pp *pipe) attach(f *file) {
	f.kind, f.pipe = kindPipe, pp
	pp.ends = append(pp.ends, f)
	if f.readable() {
		pp.readers++
		pp.opened[0]++
	}
	if f.writable() {
		pp.writers++
		pp.opened[1]++
	}
	// An offset means nothing for a pipe. For the reading end of a FIFO,
	// openFifo keeps here how often the FIFO had been opened for writing: see
	// pipeEvents.
	f.off = -1
}

// sysPipe is pipe2 and, with no flags, pipe.
func (p *Process) sysPipe(c *Call, flags int) (uintptr, syscall.Errno) {
	if flags&syscall.O_DIRECT != 0 {
		p.unsupported(c.Trap, syscall.O_DIRECT, "a packet-mode pipe (O_DIRECT)")
		return 0, syscall.EINVAL
	}
	if flags&^(syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	pp := &pipe{limit: pipePages}
	status := flags & syscall.O_NONBLOCK
	r := &file{owner: p, flags: syscall.O_RDONLY | status}
	w := &file{owner: p, flags: syscall.O_WRONLY | status}
	pp.attach(r)
	pp.attach(w)
	return p.enterPair(r, w, flags&syscall.O_CLOEXEC != 0, c.Ptr[0])
}

// enterPair gives two new files descriptors and writes them to ptr. If there is
// only room for one, neither is kept.
func (p *Process) enterPair(a, b *file, cloexec bool, ptr unsafe.Pointer) (uintptr, syscall.Errno) {
	if badAddress(ptr) {
		a.release()
		b.release()
		return 0, syscall.EFAULT
	}
	x, errno := p.enterNew(a, cloexec)
	if errno != 0 {
		b.release()
		return 0, errno
	}
	y, errno := p.enterNew(b, cloexec)
	if errno != 0 {
		p.lowest = min(p.lowest, int(x-p.base))
		p.drop(p.slotOf(x))
		return 0, errno
	}
	fds := [2]int32{int32(x), int32(y)}
	return 0, put(ptr, &fds)
}

// openFifo opens an end of a FIFO. It waits until somebody opens the other end,
// even if that one has been closed again by the time this goroutine runs: so it
// compares how often the other end was ever opened, not whether it is open now.
//
// With O_NONBLOCK, opening for reading succeeds at once, and opening for
// writing fails with ENXIO if nobody reads. With O_RDWR nobody else is needed
// (fifo(7)).
//
//	opened with              if the other end is open   if it is not
//	O_RDONLY                 at once                    waits
//	O_RDONLY | O_NONBLOCK    at once                    at once
//	O_WRONLY                 at once                    waits
//	O_WRONLY | O_NONBLOCK    at once                    ENXIO
//	O_RDWR                   at once                    at once
func (p *Process) openFifo(c *Call, f *file, flags int) (uintptr, syscall.Errno) {
	pp, other := f.pipe, 1
	if !f.readable() {
		other = 0
	}
	wait := false
	if pp != nil {
		wait = pp.opened[other] == p.progress // nobody has opened the other end since
	} else {
		// All who open a FIFO share one pipe, which exists as long as somebody
		// has it open. What nobody has read by then is lost.
		if pp, _ = f.node.Attached.(*pipe); pp == nil {
			pp = &pipe{limit: pipePages}
		}
		if !f.readable() && !f.blocking() && pp.readers == 0 {
			return 0, syscall.ENXIO
		}
		f.node.Attached = pp
		pp.attach(f)
		pp.notify(true, epollIn)
		pp.notify(false, epollOut)
		// Each end waits for the other, unless it was opened for both
		// directions, or the other is open already.
		if f.readable() != f.writable() && [2]int{pp.readers, pp.writers}[other] == 0 {
			wait = f.blocking()
			f.off = int64(pp.opened[1])
		}
	}
	if wait {
		errno := p.waitFor(c, f, 0)
		// The end exists before the call returns: it has to be there for the
		// other side to find. If the goroutine never comes back, the WaitPoint
		// releases it.
		p.block.opening, p.block.done = f, pp.opened[other]
		return 0, errno
	}
	if f.blocking() {
		f.off = -1
	}
	f.node.Happened(simfs.EventOpen)
	return p.enterNew(f, flags&syscall.O_CLOEXEC != 0)
}

// closePipe takes an end from its pipe. When the last reader or the last writer
// goes, the other side is told: writers get EPIPE, readers the end of the file.
func (f *file) closePipe() {
	pp := f.pipe
	for i, end := range pp.ends {
		if end == f {
			pp.ends = append(pp.ends[:i], pp.ends[i+1:]...)
			break
		}
	}
	if f.readable() {
		pp.readers--
	}
	if f.writable() {
		pp.writers--
	}
	if (pp.readers == 0) != (pp.writers == 0) {
		pp.notify(true, epollIn|epollErr|epollHup)
		pp.notify(false, epollOut|epollErr|epollHup)
	}
	if len(pp.ends) == 0 && f.node != nil {
		f.node.Attached = nil
	}
}

// pipeEvents returns the events of an end, as pipe_poll has them: POLLHUP for a
// reader without writers, POLLERR for a writer without readers (poll(2)).
func (f *file) pipeEvents() (ev uint32) {
	pp := f.pipe
	if f.readable() {
		if len(pp.pages) > 0 {
			ev |= epollIn
		}
		// A reader that opened a FIFO before there ever was a writer does not
		// get POLLHUP: it would otherwise find the end of the file before the
		// first writer came.
		if pp.writers == 0 && int64(pp.opened[1]) != f.off {
			ev |= epollHup
		}
	}
	if f.writable() {
		if !pp.full() {
			ev |= epollOut
		}
		if pp.readers == 0 {
			ev |= epollErr
		}
	}
	return ev
}

// pipeSize is F_GETPIPE_SZ and F_SETPIPE_SZ of fcntl(2). The number of pages is
// a power of two, and a pipe cannot be made smaller than what it holds (EBUSY).
func (f *file) pipeSize(get bool, size uintptr) (uintptr, syscall.Errno) {
	if f.kind != kindPipe {
		return 0, syscall.EBADF
	}
	pp := f.pipe
	if !get {
		if size = uintptr(uint32(size)); size > pipeMaxSize {
			return 0, syscall.EINVAL
		}
		pages := 1
		for uintptr(pages*pipePage) < size {
			pages *= 2
		}
		if pages < len(pp.pages) {
			return 0, syscall.EBUSY
		}
		pp.limit = pages
		pp.notify(false, epollOut)
	}
	return uintptr(pp.limit * pipePage), 0
}

// readPipe reads what is there, and waits only if that is nothing.
func (p *Process) readPipe(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	if !f.readable() {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, 0
	}
	pp := f.pipe
	wasFull := pp.full() // writers are told when a full pipe has room, not of each read
	n := 0
	for n < len(b) && len(pp.pages) > 0 {
		ch := &pp.pages[0]
		part := min(len(b)-n, len(ch.b)-ch.read)
		sched.CopyOut(unsafe.Pointer(&b[n]), ch.b[ch.read:][:part])
		n += part
		// The page has been read to its end and can be used again.
		if ch.read += part; ch.read == len(ch.b) {
			pp.spare = append(pp.spare, ch.b[:0])
			copy(pp.pages, pp.pages[1:])
			pp.pages[len(pp.pages)-1] = pipeChunk{}
			pp.pages = pp.pages[:len(pp.pages)-1]
		}
	}
	switch {
	// Moving data takes time, which is charged to the world: see copyTime.
	case n > 0:
		p.k.w.Spend(copyTime(n))
		if wasFull && !pp.full() {
			pp.notify(false, epollOut)
		}
		return uintptr(n), 0
	case pp.writers == 0:
		return 0, 0
	case !f.blocking():
		return 0, syscall.EAGAIN
	}
	return 0, p.waitFor(c, f, 0)
}

// fill writes as much of b as there is room for, and returns how much that was.
func (pp *pipe) fill(b []byte) int {
	n := 0
	// What of a write is not a whole number of pages goes into the last page in
	// use, if it fits there, before the rest. So small writes share a page, and
	// one of up to PIPE_BUF bytes is either there as a whole or not at all.
	if odd := len(b) % pipePage; odd > 0 && len(pp.pages) > 0 {
		if ch := &pp.pages[len(pp.pages)-1]; len(ch.b)+odd <= pipePage {
			ch.b = grow(ch.b, b[:odd])
			n = odd
		}
	}
	for n < len(b) && !pp.full() {
		part := min(len(b)-n, pipePage)
		var page []byte
		if k := len(pp.spare); k > 0 {
			page, pp.spare = pp.spare[k-1], pp.spare[:k-1]
		}
		pp.pages = append(pp.pages, pipeChunk{b: grow(page, b[n:n+part])})
		n += part
	}
	return n
}

// grow appends src, which is the program's memory, to dst.
func grow(dst, src []byte) []byte {
	at := len(dst)
	need := at + len(src)
	if need > cap(dst) {
		bigger := make([]byte, at, max(need, min(2*cap(dst), pipePage)))
		copy(bigger, dst)
		dst = bigger
	}
	dst = dst[:need]
	sched.CopyIn(dst[at:], unsafe.Pointer(unsafe.SliceData(src)))
	return dst
}

// writePipe writes everything, waiting for room as often as it has to, or with
// O_NONBLOCK as much as fits ("O_NONBLOCK" and "PIPE_BUF" in pipe(7)). A writer
// that nobody reads gets SIGPIPE and EPIPE; if a part was written before, that
// part is the result.
func (p *Process) writePipe(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	if !f.writable() {
		return 0, syscall.EBADF
	}
	if len(b) == 0 {
		return 0, 0
	}
	pp, done := f.pipe, p.progress
	if pp.readers > 0 {
		if n := pp.fill(b[done:]); n > 0 {
			done += n
			p.k.w.Spend(copyTime(n))
			pp.notify(true, epollIn)
		}
	}
	switch {
	case done == len(b):
	case pp.readers == 0:
		p.Signal(syscall.SIGPIPE)
		if done == 0 {
			return 0, syscall.EPIPE
		}
	case f.blocking():
		errno := p.waitFor(c, f, 0)
		p.block.done = done
		return 0, errno
	case done == 0:
		return 0, syscall.EAGAIN
	}
	return uintptr(done), 0
}

// readSpecial is read(2) on what is neither a socket nor a file of the disk.
func (p *Process) readSpecial(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	switch f.kind {
	case kindPipe:
		return p.readPipe(c, f, b)
	case kindEvent:
		return p.readEvent(c, f, b)
	case kindTimer:
		return p.readTimer(c, f, b)
	case kindInotify:
		return p.readInotify(c, f, b)
	}
	return 0, syscall.EINVAL
}

// writeSpecial is write(2) on the same kinds of files.
func (p *Process) writeSpecial(c *Call, f *file, b []byte) (uintptr, syscall.Errno) {
	switch f.kind {
	case kindPipe:
		return p.writePipe(c, f, b)
	case kindEvent:
		return p.writeEvent(c, f, b)
	case kindInotify:
		return 0, syscall.EBADF
	}
	return 0, syscall.EINVAL
}

// vectorSpecial is readv and writev on the same kinds of files. The elements
// are served one by one, but a vector of up to a page is written to a pipe as a
// whole, since writev(2) is as atomic as write(2).
//
// A writev that has to wait starts again with the first element: what was
// written before the wait (done) is passed over.
func (p *Process) vectorSpecial(c *Call, f *file, count int, write bool) (uintptr, syscall.Errno) {
	total, done := 0, p.progress
	for i := range count {
		b, errno := iovec(c.Ptr[1], i)
		if errno != 0 {
			if total == 0 {
				return 0, errno
			}
			break
		}
		if write && f.kind == kindPipe && count > 1 && total == 0 && done == 0 {
			if whole, errno := p.gatherVector(c.Ptr[1], count); errno == 0 && len(whole) <= pipePage {
				return p.writeSpecial(c, f, whole)
			}
		}
		if total+len(b) <= done { // written before the call waited
			total += len(b)
			continue
		}
		skip := max(0, done-total)
		p.progress = 0
		var n uintptr
		switch {
		case write:
			n, errno = p.writeSpecial(c, f, b[skip:])
		case total > 0 && f.kind == kindPipe && len(f.pipe.pages) == 0:
			return uintptr(total), 0
		default:
			n, errno = p.readSpecial(c, f, b)
		}
		if errno == errBlock && write {
			p.block.done += total + skip
			return 0, errno
		}
		if errno != 0 {
			if total == 0 {
				return 0, errno
			}
			break
		}
		total += skip + int(n)
		if skip+int(n) < len(b) {
			break
		}
	}
	return uintptr(total), 0
}

// gatherVector copies the elements of a vector together, if they fit into
// scratch.
func (p *Process) gatherVector(base unsafe.Pointer, count int) ([]byte, syscall.Errno) {
	m := syscall.Msghdr{Iov: (*syscall.Iovec)(base), Iovlen: uint64(count)}
	return p.gather(&m)
}
