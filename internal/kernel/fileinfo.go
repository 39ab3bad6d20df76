//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/simfs"
)

// A statxBuf is struct statx.
type statxBuf struct {
	mask, blksize                uint32
	attributes                   uint64
	nlink, uid, gid              uint32
	mode, _                      uint16
	ino, size, blocks, attrsMask uint64
	atime, btime, ctime, mtime   statxTime
	rdevMajor, rdevMinor         uint32
	devMajor, devMinor           uint32
	mountID                      uint64
	dioMemAlign, dioOffsetAlign  uint32
	_                            [12]uint64
}

type statxTime struct {
	sec  int64
	nsec uint32
	_    int32
}

func statxTimeOf(ns int64) statxTime {
	ts := syscall.NsecToTimespec(ns)
	return statxTime{sec: ts.Sec, nsec: uint32(ts.Nsec)}
}

const (
	statxBasic    = 0x7ff
	statxReserved = 1 << 31
	atStatxForce  = 0x2000
	atStatxDont   = 0x4000
	atNoAutomount = 0x800
)

// sysStatx is statx(2): what fstatat returns, in another form. The time of
// birth is not modelled, and the mask of the result says so.
func (p *Process) sysStatx(c *Call) (uintptr, syscall.Errno) {
	flags := int(c.Arg[2])
	switch {
	case flags&^(atNoFollow|atEmptyPath|atNoAutomount|atStatxForce|atStatxDont) != 0,
		flags&(atStatxForce|atStatxDont) == atStatxForce|atStatxDont, c.Arg[3]&statxReserved != 0:
		return 0, syscall.EINVAL
	}
	var st syscall.Stat_t
	if _, errno := p.statAt(c.Arg[0], c.Ptr[1], unsafe.Pointer(&st), flags&(atNoFollow|atEmptyPath)); errno != 0 {
		return 0, errno
	}
	b := statxBuf{
		mask: statxBasic, blksize: uint32(st.Blksize), nlink: uint32(st.Nlink), uid: st.Uid, gid: st.Gid, mode: uint16(st.Mode),
		ino: st.Ino, size: uint64(st.Size), blocks: uint64(st.Blocks),
		atime: statxTimeOf(st.Atim.Nano()), ctime: statxTimeOf(st.Ctim.Nano()), mtime: statxTimeOf(st.Mtim.Nano()),
		rdevMajor: uint32(st.Rdev >> 8 & 0xfff), rdevMinor: uint32(st.Rdev & 0xff),
		devMajor: uint32(st.Dev >> 8 & 0xfff), devMinor: uint32(st.Dev & 0xff),
	}
	return 0, put(c.Ptr[4], &b)
}

const (
	stReadOnly    = 1
	stValid       = 0x20
	stRelatime    = 0x1000
	mountFlags    = stValid | stRelatime
	maxNameLength = 255
)

// statfs serves statfs and fstatfs.
func (p *Process) statfs(n *simfs.Inode, errno syscall.Errno, ptr unsafe.Pointer) (uintptr, syscall.Errno) {
	if errno != 0 {
		return 0, errno
	}
	fs := p.m.mountOf(n)
	var u simfs.Usage
	switch fs {
	case &diskMount:
		u = p.fs.Usage()
	case &shmMount, &devMount:
		const pages = totalMemory / 2 / simfs.PageSize // the default of tmpfs; use is not counted
		u = simfs.Usage{Blocks: pages, Free: pages, Inodes: pages, FreeInodes: pages}
	}
	st := syscall.Statfs_t{
		Type: fs.magic, Bsize: simfs.PageSize, Frsize: simfs.PageSize, Namelen: maxNameLength, Flags: mountFlags,
		Blocks: uint64(u.Blocks), Bfree: uint64(u.Free), Bavail: uint64(u.Free), Files: uint64(u.Inodes), Ffree: uint64(u.FreeInodes),
	}
	if fs == &installedMount {
		st.Flags |= stReadOnly
	}
	return 0, put(ptr, &st)
}

// sysFadvise is posix_fadvise(2). Advice changes nothing here, but wrong
// arguments are errors.
func (p *Process) sysFadvise(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	switch {
	case f == nil || f.flags&oPath != 0:
		return 0, syscall.EBADF
	case f.kind == kindPipe:
		return 0, syscall.ESPIPE
	case c.Arg[3] > 5 || int64(c.Arg[2]) < 0:
		return 0, syscall.EINVAL
	}
	return 0, 0
}

// sysReadahead is readahead(2). It has nothing to do: all of a file is in the
// page cache.
func (p *Process) sysReadahead(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	switch {
	case f == nil || !f.readable():
		return 0, syscall.EBADF
	case f.kind != kindDisk || f.node.Kind() != simfs.Regular:
		return 0, syscall.EINVAL
	}
	return 0, 0
}

// sysSyncFileRange is sync_file_range(2). It writes no metadata and does not
// flush the disk's cache, so a file may be lost after it all the same: its
// manual page calls it "extremely dangerous". So it changes nothing here.
func (p *Process) sysSyncFileRange(c *Call) (uintptr, syscall.Errno) {
	f := p.lookup(c.Arg[0])
	off, n, flags := int64(c.Arg[1]), int64(c.Arg[2]), int(c.Arg[3])
	switch {
	case f == nil || f.flags&oPath != 0:
		return 0, syscall.EBADF
	case flags&^7 != 0 || off < 0 || n < 0 || off+n < off:
		return 0, syscall.EINVAL
	case f.kind != kindDisk:
		return 0, syscall.ESPIPE
	}
	return 0, 0
}

// sysCopyFileRange is copy_file_range(2), between regular files. The order of
// the checks is that of Linux: a call may be wrong in several ways, and
// programs choose their fallback by the errno.
func (p *Process) sysCopyFileRange(c *Call) (uintptr, syscall.Errno) {
	in, out := p.lookup(c.Arg[0]), p.lookup(c.Arg[2])
	if in == nil || out == nil || (in.flags|out.flags)&oPath != 0 {
		return 0, syscall.EBADF
	}
	for _, f := range [2]*file{in, out} {
		if f.kind == kindDisk && f.node.IsDir() {
			return 0, syscall.EISDIR
		}
	}
	if in.kind != kindDisk || out.kind != kindDisk {
		return 0, syscall.EINVAL
	}
	// A nil pointer means the file's own offset, which then moves
	// (copy_file_range(2)).
	offs := [2]int64{in.off, out.off}
	for i, arg := range [2]int{1, 3} {
		if c.Ptr[arg] != nil {
			if errno := get(&offs[i], c.Ptr[arg]); errno != 0 {
				return 0, errno
			}
		}
	}
	count := uint64(c.Arg[4])
	switch {
	case c.Arg[5] != 0:
		return 0, syscall.EINVAL
	case in.node.Kind() != simfs.Regular || out.node.Kind() != simfs.Regular:
		return 0, syscall.EINVAL
	case !in.readable() || !out.writable() || out.flags&syscall.O_APPEND != 0:
		return 0, syscall.EBADF
	case uint64(offs[0])+count < count || uint64(offs[1])+count < count:
		return 0, syscall.EOVERFLOW
	case offs[0] < 0 || offs[1] < 0:
		return 0, syscall.EINVAL
	}
	// No more can be copied than there is, and nothing beyond the end of the
	// source.
	n := int64(min(count, maxRW))
	n = max(0, min(n, in.node.Size()-offs[0]))
	// Ranges that overlap in one file are refused.
	if in.node == out.node && offs[0] < offs[1]+n && offs[1] < offs[0]+n {
		return 0, syscall.EINVAL
	}
	// The copy goes through a buffer, in parts. An error after the first part
	// only shortens the result.
	done := int64(0)
	for done < n {
		part := p.scratch[:min(n-done, int64(len(p.scratch)))]
		got, errno := in.node.ReadAt(part, offs[0]+done)
		if errno == 0 && got > 0 {
			got, _, errno = p.writeAt(out, part[:got], offs[1]+done)
		}
		if errno != 0 && done == 0 {
			return 0, errno
		}
		if errno != 0 || got == 0 {
			break
		}
		done += int64(got)
	}
	in.notifyIO(int(done), simfs.EventAccess)
	out.notifyIO(int(done), simfs.EventModify)
	for i, f := range [2]*file{in, out} {
		offs[i] += done
		if ptr := c.Ptr[1+2*i]; ptr != nil {
			if errno := put(ptr, &offs[i]); errno != 0 {
				return 0, errno
			}
		} else {
			f.off = offs[i]
		}
	}
	return uintptr(done), 0
}

// slow makes a call on a slow disk wait before it is served. The delay depends
// on the inode and on what the call does: a read, a write, a sync, or an
// operation on names. Calls that need no disk are not delayed. It returns 0 if
// the call can be served now.
func (p *Process) slow(c *Call, spec *callSpec) syscall.Errno {
	n, class := p.fs.Root(), simfs.MetadataCall
	switch {
	case spec.has(slowRead):
		class = simfs.ReadCall
	case spec.has(slowWrite):
		class = simfs.WriteCall
	case spec.has(slowSync):
		class = simfs.SyncCall
	case !spec.has(slowMetadata) || p.opensCachedZone(c):
		return 0
	}
	// Only calls on files of the disk are slow, not those on sockets and pipes,
	// which have the same numbers.
	if class != simfs.MetadataCall && spec.args[0] == aFD {
		f := p.lookup(c.Arg[0])
		if f == nil || f.kind != kindDisk {
			return 0
		}
		n = f.node
	}
	if p.answered != nil {
		*p.answered = append(*p.answered, diskCall{n, class})
	} else if d := p.fs.Delay(n, class); d > 0 {
		errno := p.waitFor(c, nil, p.k.w.Now()+int64(d))
		p.block.disk = true
		if class == simfs.SyncCall {
			p.block.syncs, p.block.began = n, p.k.w.Now()
		}
		return errno
	}
	return 0
}
