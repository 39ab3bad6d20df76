//go:build linux && (amd64 || arm64)

package kernel

import (
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/simfs"
)

// These constants are missing from package syscall.
const (
	oPath        = 0x200000
	oTmpfile     = 0x400000
	atFDCWD      = -100
	atNoFollow   = 0x100
	atRemoveDir  = 0x200
	atEaccess    = 0x200
	atFollow     = 0x400
	atEmptyPath  = 0x1000
	renameNoRepl = 1
	renameExch   = 2
	utimeNow     = 1<<30 - 1
	utimeOmit    = 1<<30 - 2
)

// dirAt returns the directory at which a relative path begins: that of the
// descriptor, or the working directory for AT_FDCWD (openat(2)). For an
// absolute path the descriptor does not matter, and is not even checked.
func (p *Process) dirAt(fd uintptr, path string) (*simfs.Inode, syscall.Errno) {
	if int32(fd) == atFDCWD || path != "" && path[0] == '/' {
		return p.cwd, 0
	}
	f := p.lookup(fd)
	switch {
	case f == nil:
		return nil, syscall.EBADF
	case f.kind != kindDisk || !f.node.IsDir():
		return nil, syscall.ENOTDIR
	}
	return f.node, 0
}

// pathArg reads the pair of arguments that every *at call begins with: the
// descriptor of a directory, and a path. The path lies in a buffer of the
// process and is valid during the call.
func (p *Process) pathArg(fd uintptr, ptr unsafe.Pointer) (at *simfs.Inode, path string, errno syscall.Errno) {
	if path, errno = p.pathAt(ptr, &p.path); errno == 0 {
		at, errno = p.dirAt(fd, path)
	}
	return at, path, errno
}

// pathArg2 is pathArg for the second path of a call such as renameat.
func (p *Process) pathArg2(fd uintptr, ptr unsafe.Pointer) (at *simfs.Inode, path string, errno syscall.Errno) {
	if path, errno = p.pathAt(ptr, &p.path2); errno == 0 {
		at, errno = p.dirAt(fd, path)
	}
	return at, path, errno
}

// openAt serves open, openat, openat2 and creat.
//
// It is called twice for a FIFO whose other end nobody has opened: the second
// time, p.opening is the end that waited, and everything about the path was
// done the first time.
func (p *Process) openAt(c *Call, fd uintptr, ptr unsafe.Pointer, flags int, mode uint32, resolve simfs.Resolve) (uintptr, syscall.Errno) {
	if f := p.opening; f != nil {
		p.opening = nil
		return p.openFifo(c, f, flags)
	}
	at, path, errno := p.pathArg(fd, ptr)
	if errno == 0 && resolve&simfs.InRoot != 0 && int32(fd) != atFDCWD && path != "" && path[0] == '/' {
		at, errno = p.dirAt(fd, "") // RESOLVE_IN_ROOT: an absolute path starts at the descriptor, too
	}
	if errno != 0 {
		return 0, errno
	}
	if p.k.Reporter != nil && path == reportPath {
		return p.enterNew(&file{kind: kindConsole, owner: p, fd: reportFD, flags: syscall.O_WRONLY}, flags&syscall.O_CLOEXEC != 0)
	}
	// With O_PATH, all flags but these are ignored (open(2)).
	if flags&oPath != 0 {
		flags &= oPath | syscall.O_DIRECTORY | syscall.O_NOFOLLOW | syscall.O_CLOEXEC
	}
	if f := p.reopened(at, path); f != nil && flags&(oPath|syscall.O_NOFOLLOW|syscall.O_DIRECTORY) == 0 {
		if f.sock != nil || f.kind > kindPipe {
			return 0, syscall.ENXIO
		}
		return p.enter(f, flags&syscall.O_CLOEXEC != 0, 0)
	}
	unnamed := flags&oTmpfile != 0
	write := flags&syscall.O_ACCMODE != syscall.O_RDONLY
	switch {
	// O_TMPFILE contains the bit of O_DIRECTORY, so that old kernels refuse it;
	// it needs write access. O_CREAT with O_DIRECTORY is refused since Linux
	// 6.4.
	case unnamed && (flags&(syscall.O_DIRECTORY|syscall.O_CREAT) != syscall.O_DIRECTORY || !write),
		flags&(syscall.O_CREAT|syscall.O_DIRECTORY) == syscall.O_CREAT|syscall.O_DIRECTORY:
		return 0, syscall.EINVAL
	case uint64(p.opened) >= p.nofile.cur:
		return 0, syscall.EMFILE // before a file is made
	}
	var n *simfs.Inode
	if unnamed {
		n, errno = p.fs.Tmpfile(at, path, mode&0o7777&^p.umask, flags&syscall.O_NOFOLLOW == 0, flags&syscall.O_EXCL != 0)
	} else {
		n, errno = p.fs.Open(at, path, simfs.OpenFlags{
			Create:        flags&syscall.O_CREAT != 0,
			Exclusive:     flags&syscall.O_EXCL != 0,
			Truncate:      flags&syscall.O_TRUNC != 0,
			DirectoryOnly: flags&syscall.O_DIRECTORY != 0,
			NoFollow:      flags&syscall.O_NOFOLLOW != 0,
			Write:         write,
			PathOnly:      flags&oPath != 0,
			Resolve:       resolve,
		}, mode&0o7777&^p.umask)
	}
	if errno != 0 {
		return 0, errno
	}
	// These flags are about the opening itself, and F_GETFL does not return
	// them.
	const gone = syscall.O_CREAT | syscall.O_EXCL | syscall.O_TRUNC | syscall.O_NOCTTY | syscall.O_CLOEXEC
	f := &file{kind: kindDisk, owner: p, flags: flags &^ gone, node: n, path: strings.Clone(path), errSeq: n.ErrSeq()}
	if flags&oPath == 0 {
		f.flags |= largeFile
	}
	// The content is made once, at opening, and describes that moment.
	if n.Kind() == simfs.Generated {
		f.content = n.Content()
	}
	if n.Kind() == simfs.Fifo && flags&oPath == 0 {
		return p.openFifo(c, f, flags)
	}
	// The inode counts its descriptions: a file that is unlinked keeps its data
	// as long as it is open (unlink(2)).
	n.Hold()
	return p.enterNew(f, flags&syscall.O_CLOEXEC != 0)
}

// reopened returns the open file that a path such as /dev/stdout or
// /proc/self/fd/3 leads to, if that is no file of the disk, or nil. On Linux,
// opening it makes another description of the same pipe; here it duplicates the
// descriptor. The difference is only in the status flags, as a pipe has no
// offset.
func (p *Process) reopened(at *simfs.Inode, path string) *file {
	if !strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/proc/") {
		return nil
	}
	for range 4 { // links: /dev/stdout is one to /proc/self/fd/1, which is one itself
		n, errno := p.fs.Lookup(at, path, false)
		if errno != 0 || n.Kind() != simfs.SymbolicLink {
			return nil
		}
		where := n.Where()
		if dir, name, ok := cutLast(where); ok && strings.HasPrefix(dir, "/proc/") && strings.HasSuffix(dir, "/fd") {
			fd, _ := strconv.Atoi(name)
			if f := p.lookup(uintptr(fd)); f != nil && f.node == nil {
				return f
			}
			return nil
		}
		target, errno := n.Readlink()
		if errno != 0 || !strings.HasPrefix(target, "/") {
			return nil
		}
		path = target
	}
	return nil
}

// cutLast splits a path at its last slash.
func cutLast(path string) (dir, name string, ok bool) {
	i := strings.LastIndexByte(path, '/')
	if i < 0 {
		return "", "", false
	}
	return path[:i], path[i+1:], true
}

// sysOpenat2 is openat2(2). Unlike open, it refuses flags that it does not
// know. Its struct open_how may grow in later versions of Linux: a longer one
// is refused with E2BIG, on which programs pass a shorter one.
func (p *Process) sysOpenat2(c *Call) (uintptr, syscall.Errno) {
	var how struct{ flags, mode, resolve uint64 }
	size := c.Arg[3]
	if size < unsafe.Sizeof(how) {
		return 0, syscall.EINVAL
	}
	if errno := get(&how, c.Ptr[2]); errno != 0 {
		return 0, errno
	}
	const (
		noXdev  = 0x01
		cached  = 0x20 // everything is
		known   = noXdev | cached | uint64(simfs.NoMagicLinks|simfs.NoSymlinks|simfs.Beneath|simfs.InRoot)
		allFlag = syscall.O_ACCMODE | syscall.O_CREAT | syscall.O_EXCL | syscall.O_NOCTTY | syscall.O_TRUNC | syscall.O_APPEND |
			syscall.O_NONBLOCK | syscall.O_SYNC | syscall.O_ASYNC | syscall.O_DIRECT | syscall.O_DIRECTORY | syscall.O_NOFOLLOW |
			syscall.O_NOATIME | syscall.O_CLOEXEC | oPath | oTmpfile | largeFile
		both = uint64(simfs.Beneath | simfs.InRoot)
	)
	switch {
	case size > unsafe.Sizeof(how):
		return 0, syscall.E2BIG
	case how.flags&^allFlag != 0, how.resolve&^known != 0, how.resolve&both == both, how.mode&^0o7777 != 0,
		how.mode != 0 && how.flags&(syscall.O_CREAT|oTmpfile) == 0:
		return 0, syscall.EINVAL
	}
	if how.resolve&noXdev != 0 {
		p.Ignores(c.Trap, "RESOLVE_NO_XDEV")
	}
	return p.openAt(c, c.Arg[0], c.Ptr[1], int(how.flags), uint32(how.mode), simfs.Resolve(how.resolve&^(noXdev|cached)))
}
