//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// The calls of this file and of stat.go decode their arguments and leave the
// rest to package simfs, which walks paths, checks names and keeps the data.
// What belongs to an open file description is here: its offset, its access
// mode, and flags such as O_APPEND and O_DIRECT.
//
// Buffers are memory of the program. They are passed to simfs as they are and
// copied there, once.

// aligned reports whether a transfer is one that a file opened with O_DIRECT
// takes: memory, offset and length in whole sectors. What Linux demands depends
// on the file system and the device ("O_DIRECT" in open(2)); this disk is
// strict about all three.
func (f *file) aligned(b []byte, off int64) bool {
	if f.flags&syscall.O_DIRECT == 0 || f.node.Kind() != simfs.Regular {
		return true
	}
	return (uintptr(unsafe.Pointer(unsafe.SliceData(b)))|uintptr(len(b))|uintptr(off))%simfs.SectorSize == 0
}

// readable and writable report whether the file was opened for reading and for
// writing. One opened with O_PATH is for neither.
func (f *file) readable() bool {
	return f.flags&syscall.O_ACCMODE != syscall.O_WRONLY && f.flags&oPath == 0
}

func (f *file) writable() bool {
	return f.flags&syscall.O_ACCMODE != syscall.O_RDONLY && f.flags&oPath == 0
}

// readAt reads from a file of the disk into b, which is the program's memory.
func (f *file) readAt(b []byte, off int64) (int, syscall.Errno) {
	if !f.readable() {
		return 0, syscall.EBADF
	}
	// A generated file is read as it was when it was opened: a program that
	// reads /proc in pieces gets pieces of one text.
	if f.node.Kind() == simfs.Generated {
		if off >= int64(len(f.content)) {
			return 0, 0
		}
		n := min(len(b), len(f.content)-int(off))
		if n > 0 {
			sched.CopyOut(unsafe.Pointer(unsafe.SliceData(b)), f.content[off:][:n])
		}
		return n, 0
	}
	if !f.aligned(b, off) {
		return 0, syscall.EINVAL
	}
	n, errno := f.node.ReadAt(b, off)
	if f.flags&syscall.O_NOATIME == 0 && len(b) > 0 && errno == 0 {
		f.node.Accessed()
	}
	return n, errno
}

// writeAt writes b, which is the program's memory, to a file of the disk. It
// returns how much was written and where that ended.
func (p *Process) writeAt(f *file, b []byte, off int64) (n int, end int64, errno syscall.Errno) {
	if !f.writable() {
		return 0, off, syscall.EBADF
	}
	// With O_APPEND, pwrite(2) appends as well, whatever its offset: "BUGS" in
	// its manual page.
	if f.flags&syscall.O_APPEND != 0 && f.node.Kind() == simfs.Regular && len(b) > 0 {
		off = f.node.Size()
	}
	b, errno = p.withinSizeLimit(f.node, b, off)
	if errno != 0 {
		return 0, off, errno
	}
	if !f.aligned(b, off) {
		return 0, off, syscall.EINVAL
	}
	b, errno = f.fit(b, off)
	if errno != 0 {
		return 0, off, errno
	}
	n, errno = f.node.WriteAt(b, off)
	// O_SYNC contains the bit of O_DSYNC. The latter leaves out metadata that
	// is not needed to read the data back (open(2), "Synchronized I/O").
	if errno == 0 && n > 0 && f.flags&syscall.O_DSYNC != 0 {
		errno = f.sync(f.flags&syscall.O_SYNC != syscall.O_SYNC)
	}
	return n, off + int64(n), errno
}

// notifyIO tells inotify that a call has read or written n bytes.
func (f *file) notifyIO(n int, ev simfs.Event) {
	if n > 0 && f.node != nil {
		f.node.Happened(ev)
	}
}

// notifyClose tells inotify that the file was closed. A descriptor opened with
// O_PATH makes no events.
func (f *file) notifyClose() {
	switch {
	case f.node == nil || f.flags&oPath != 0:
	case f.writable():
		f.node.Happened(simfs.EventCloseWrite)
	default:
		f.node.Happened(simfs.EventCloseRead)
	}
}

// sync makes the file durable.
//
// A write-back that failed is reported once to each description that was open
// at the time, by its next fsync, even if that one succeeds: the pages are
// clean by then, and the data is lost (fsync(2), EIO). A database that tries
// again and takes the success for a promise loses data; that is the point of
// modelling it.
func (f *file) sync(dataOnly bool) syscall.Errno {
	errno := f.node.Sync(dataOnly)
	if seq := f.node.ErrSeq(); seq != f.errSeq {
		f.errSeq, errno = seq, syscall.EIO
	}
	return errno
}

// readFile reads at the file's offset, from the disk or from standard input.
func (p *Process) readFile(f *file, b []byte) (int, syscall.Errno) {
	if f.kind == kindConsole {
		// A child that shares the descriptor reads on where its parent stopped.
		in := &f.owner.input
		n := min(len(b), len(*in))
		if n > 0 {
			sched.CopyOut(unsafe.Pointer(&b[0]), (*in)[:n])
			*in = (*in)[n:]
		}
		return n, 0
	}
	n, errno := f.readAt(b, f.off)
	f.off += int64(n)
	f.notifyIO(n, simfs.EventAccess)
	return n, errno
}

// writeFile writes at the file's offset, to the disk or to the host's output.
func (p *Process) writeFile(f *file, b []byte) (int, syscall.Errno) {
	if f.kind == kindConsole {
		if f.fd == 0 {
			return 0, syscall.EBADF
		}
		if f.isReport() {
			p.report(f, b)
			return len(b), 0
		}
		p.m.use(limit.Output, int64(len(b)))
		// The output is copied in parts, as it may be longer than the buffer.
		for done := 0; done < len(b); {
			part := p.scratch[:min(len(b)-done, len(p.scratch))]
			sched.CopyIn(part, unsafe.Pointer(&b[done]))
			p.console[f.fd-1].write(p, f.fd, part)
			done += len(part)
		}
		return len(b), 0
	}
	n, end, errno := p.writeAt(f, b, f.off)
	if errno == 0 {
		f.off = end
	}
	f.notifyIO(n, simfs.EventModify)
	return n, errno
}

// sysRead is read(2) of anything: sockets, pipes and their like, files.
func (p *Process) sysRead(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	if f == nil {
		return 0, syscall.EBADF
	}
	b, errno := buffer(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	if f.sock != nil {
		if len(b) == 0 {
			return 0, 0 // nothing is taken, unlike by recvfrom
		}
		return p.receive(c, f, b[:p.readSize(f, len(b))], 0, nil, nil)
	}
	if f.kind >= kindPipe {
		n, errno := p.readSpecial(c, f, b)
		f.notifyIO(int(n), simfs.EventAccess)
		return n, errno
	}
	n, errno := p.readFile(f, b)
	return uintptr(n), errno
}

// sysWrite is write(2), as sysRead is read(2).
func (p *Process) sysWrite(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	if f == nil {
		return 0, syscall.EBADF
	}
	b, errno := buffer(c.Ptr[1], c.Arg[2])
	if errno != 0 {
		return 0, errno
	}
	if f.sock != nil {
		return p.send(c, f, b, 0, nil, 0)
	}
	if f.kind >= kindPipe {
		n, errno := p.writeSpecial(c, f, b)
		f.notifyIO(int(n), simfs.EventModify)
		return n, errno
	}
	n, errno := p.writeFile(f, b)
	return uintptr(n), errno
}

// sysPositioned is pread64 and pwrite64, which leave the file's offset alone.
func (p *Process) sysPositioned(c *Call, write bool) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	off := int64(c.Arg[3])
	switch {
	case f == nil:
		return 0, syscall.EBADF
	case off < 0:
		return 0, syscall.EINVAL
	case f.kind != kindDisk:
		return 0, syscall.ESPIPE
	}
	b, errno := buffer(c.Ptr[1], c.Arg[2])
	n := 0
	switch {
	case errno != 0:
	case write:
		n, _, errno = p.writeAt(f, b, off)
		f.notifyIO(n, simfs.EventModify)
	default:
		n, errno = f.readAt(b, off)
		f.notifyIO(n, simfs.EventAccess)
	}
	return uintptr(n), errno
}

// maxIovecs is the most that readv and its relatives take: IOV_MAX, or
// UIO_MAXIOV.
const maxIovecs = 1024

// iovec reads one element of an array of struct iovec, which is in the
// program's memory, like what it points to.
func iovec(base unsafe.Pointer, i int) (b []byte, errno syscall.Errno) {
	var v syscall.Iovec
	if errno := get(&v, unsafe.Add(base, uintptr(i)*unsafe.Sizeof(v))); errno != 0 {
		return nil, errno
	}
	return buffer(unsafe.Pointer(v.Base), uintptr(v.Len))
}

// Flags of preadv2 and pwritev2.
const (
	rwfHipri  = 0x01
	rwfDsync  = 0x02
	rwfSync   = 0x04
	rwfNowait = 0x08
	rwfAppend = 0x10
)

// sysVector2 is preadv2 and pwritev2: as preadv and pwritev, with flags for
// this one call, and the file's own offset if theirs is -1.
func (p *Process) sysVector2(c *Call, write bool) (uintptr, syscall.Errno) {
	f, off, flags := p.lookup(c.Arg[0]), int64(c.Arg[3]), int(c.Arg[5])
	switch {
	case off < -1:
		return 0, syscall.EINVAL
	case f != nil && off != -1 && f.kind >= kindPipe:
		return 0, syscall.ESPIPE
	case f == nil || write && !f.writable() || !write && !f.readable():
		return 0, syscall.EBADF
	case flags&^(rwfHipri|rwfDsync|rwfSync|rwfNowait|rwfAppend) != 0:
		return 0, syscall.EOPNOTSUPP
	case f.kind != kindDisk:
		return p.sysVector(c, write, off != -1)
	}
	// The flags of the call are those of open(2) under other names. Nobody else
	// can see the file until they are put back.
	was := f.flags
	if flags&rwfAppend != 0 && write {
		f.flags |= syscall.O_APPEND
	}
	if flags&rwfDsync != 0 {
		f.flags |= syscall.O_DSYNC
	}
	if flags&rwfSync != 0 {
		f.flags |= syscall.O_SYNC
	}
	n, errno := p.sysVector(c, write, off != -1)
	f.flags = was
	return n, errno
}

// sysVector is readv and writev, and preadv and pwritev if positioned.
func (p *Process) sysVector(c *Call, write, positioned bool) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	count := int(c.Arg[2])
	switch {
	case f == nil:
		return 0, syscall.EBADF
	case count < 0 || count > maxIovecs:
		return 0, syscall.EINVAL
	case count == 0:
		return 0, 0
	case badAddress(c.Ptr[1]):
		return 0, syscall.EFAULT
	case positioned && f.kind != kindDisk:
		return 0, syscall.ESPIPE
	}
	if f.sock != nil {
		// For a socket, readv and writev are recvmsg and sendmsg without flags.
		m := syscall.Msghdr{Iov: (*syscall.Iovec)(c.Ptr[1]), Iovlen: uint64(count)}
		if write {
			return p.sendMsg(c, f, &m, 0)
		}
		return p.receiveMsg(c, f, &m, 0)
	}
	if f.kind >= kindPipe {
		return p.vectorSpecial(c, f, count, write)
	}
	// A positioned call leaves the file's offset alone.
	off := f.off
	if positioned {
		off = int64(c.Arg[3])
		if off < 0 {
			return 0, syscall.EINVAL
		}
	}
	total := 0
	for i := range count {
		b, errno := iovec(c.Ptr[1], i)
		n := 0
		switch {
		case errno != 0:
		case f.kind == kindConsole && write:
			n, errno = p.writeFile(f, b)
		case f.kind == kindConsole:
			n, errno = p.readFile(f, b)
		case write:
			n, off, errno = p.writeAt(f, b, off)
		default:
			n, errno = f.readAt(b, off)
			off += int64(n)
		}
		total += n
		// After the first bytes, an error ends the call without being reported:
		// the program meets it again in the next call.
		if errno != 0 && total == 0 {
			return 0, errno
		}
		if errno != 0 || n < len(b) {
			break
		}
	}
	if !positioned {
		f.off = off
	}
	if write {
		f.notifyIO(total, simfs.EventModify)
	} else {
		f.notifyIO(total, simfs.EventAccess)
	}
	return uintptr(total), 0
}

// sysLseek is lseek(2). The offset of a directory is a position in the listing.
func (p *Process) sysLseek(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	switch {
	case f == nil || f.flags&oPath != 0:
		return 0, syscall.EBADF
	case f.kind != kindDisk:
		return 0, syscall.ESPIPE
	}
	off, size := int64(c.Arg[1]), int64(0)
	if f.node.Kind() == simfs.Generated {
		size = int64(len(f.content))
	} else if f.node.Kind() == simfs.Regular {
		size = f.node.Size()
	}
	switch int(c.Arg[2]) {
	case 0: // SEEK_SET
	case 1: // SEEK_CUR
		off += f.off
	case 2: // SEEK_END
		off += size
	case 3, 4: // SEEK_DATA, SEEK_HOLE
		if f.node.Kind() == simfs.Regular {
			at, errno := f.node.SeekData(off, int(c.Arg[2]) == 4)
			if errno != 0 {
				return 0, errno
			}
			off = at
			break
		}
		if off < 0 || off >= size {
			return 0, syscall.ENXIO
		}
		if int(c.Arg[2]) == 4 {
			off = size
		}
	default:
		return 0, syscall.EINVAL
	}
	if off < 0 {
		return 0, syscall.EINVAL
	}
	f.off = off
	// rewinddir(3) sees files that were made since the listing began.
	if off == 0 {
		f.listing = nil
	}
	return uintptr(off), 0
}

// sysGetdents is getdents64(2).
func (p *Process) sysGetdents(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	switch {
	case f == nil || !f.readable():
		return 0, syscall.EBADF
	case f.kind != kindDisk || !f.node.IsDir():
		return 0, syscall.ENOTDIR
	case badAddress(c.Ptr[1]):
		return 0, syscall.EFAULT
	case !f.node.Linked():
		return 0, syscall.ENOENT // it was removed
	}
	if f.flags&syscall.O_NOATIME == 0 {
		f.node.Accessed()
	}
	f.node.Happened(simfs.EventAccess)
	buf := p.scratch[:min(len(p.scratch), int(uint32(c.Arg[2])))]
	used := 0
	for _, entry := range p.m.unlisted(f) {
		name := entry.name
		n, errno := p.fs.Lookup(f.node, name, false)
		if errno != 0 {
			f.off = entry.next
			continue // removed since the listing began
		}
		// Struct linux_dirent64: 19 bytes before the name, a zero byte after
		// it, aligned to 8.
		size := (19 + len(name) + 1 + 7) &^ 7
		if used+size > len(buf) {
			if used == 0 {
				return 0, syscall.EINVAL
			}
			break
		}
		e := buf[used : used+size]
		clear(e)
		// d_ino, d_off (where the next entry is), d_reclen, d_type and d_name.
		*(*uint64)(unsafe.Pointer(&e[0])) = n.Stat().Ino
		*(*int64)(unsafe.Pointer(&e[8])) = entry.next
		*(*uint16)(unsafe.Pointer(&e[16])) = uint16(size)
		e[18] = byte(modeOf(n.Kind()) >> 12)
		copy(e[19:], name)
		used += size
		f.off = entry.next
	}
	if used > 0 {
		sched.CopyOut(c.Ptr[1], buf[:used])
	}
	return uintptr(used), 0
}
