//go:build linux && (amd64 || arm64)

package kernel

import (
	"path"
	"slices"
	"strings"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// An access is what a system call does to one file, for [Kernel.ObserveFile]. It is decoded before
// the call is served, while the old names and offsets still apply, and completed with the result.
type access struct {
	filecall.Call

	node   *simfs.Inode // the file, or nil
	name   pathRef      // how the call names the file; zero for a descriptor
	flags  int          // O_ flags of the open or the descriptor
	mapped bool         // the call returns an address, not a number of bytes
	source bool         // the file is the source of a copy
}

// A pathRef is a path argument.
type pathRef struct {
	dir    *simfs.Inode
	path   string
	follow bool // a final symbolic link
}

// accesses returns the file operations that c is about to perform. It has no side effects.
func (p *Process) accesses(c *Call) []access {
	trap := c.Trap & trapMask
	spec := specOf(trap)
	if spec.op == 0 {
		return nil
	}
	// The kinds of the arguments do not describe these calls fully.
	switch trap {
	case syscall.SYS_SYNC, sysSYNCFS:
		return []access{inodeAccess(filecall.Sync, p.fs.Root())}
	case syscall.SYS_MSYNC:
		return p.msyncAccesses(c)
	case syscall.SYS_SENDFILE:
		return []access{p.copyAccess(filecall.Read, c.Arg[1], c.Ptr[2], c.Arg[3])}
	case sysCOPYFILERANGE:
		return []access{
			p.copyAccess(filecall.Read, c.Arg[0], c.Ptr[1], c.Arg[4]),
			p.copyAccess(filecall.Write, c.Arg[2], c.Ptr[3], c.Arg[4]),
		}
	case syscall.SYS_MMAP:
		if c.Arg[3]&syscall.MAP_ANON != 0 {
			return nil
		}
	case syscall.SYS_FCNTL:
		if !slices.Contains([]int{syscall.F_SETLK, syscall.F_SETLKW, fOfdSetlk, fOfdSetlkw}, int(c.Arg[1])) {
			return nil
		}
	}
	a := p.decodeFiles(c, spec.op, spec.args)
	if a.Path == "" && a.name.dir == nil {
		return nil
	}
	a.mapped = spec.has(returnsAddress)
	a.decodeDetails(c, spec.args)
	p.locate(&a)
	return []access{a}
}

func inodeAccess(op filecall.Op, n *simfs.Inode) access {
	return access{Call: filecall.Call{Op: op, Path: n.Name()}, node: n}
}

// fdAccess returns an access through a descriptor. It has no Path if the file is not on the disk.
func (p *Process) fdAccess(op filecall.Op, fd uintptr) access {
	f := p.lookup(fd)
	if f == nil || f.kind != kindDisk || f.node.Kind() == simfs.Device || f.node.External() != nil {
		return access{}
	}
	a := inodeAccess(op, f.node)
	if op == filecall.Read || op == filecall.Write {
		a.Off, a.flags = f.off, f.flags
	}
	return a
}

// copyAccess returns one side of sendfile or copy_file_range.
func (p *Process) copyAccess(op filecall.Op, fd uintptr, off unsafe.Pointer, size uintptr) access {
	a := p.fdAccess(op, fd)
	a.Size, a.source = int(min(size, maxRW)), op == filecall.Read
	_ = get(&a.Off, off) // nil keeps the descriptor's offset
	return a
}

// msyncAccesses returns one access for each file that msync makes durable.
func (p *Process) msyncAccesses(c *Call) (list []access) {
	if c.Arg[2]&syscall.MS_SYNC == 0 || c.Arg[1] == 0 {
		return nil
	}
	for _, m := range p.maps {
		if m.s != nil && m.shared && m.addr < c.Arg[0]+c.Arg[1] && c.Arg[0] < m.end() &&
			!slices.ContainsFunc(list, func(a access) bool { return a.node == m.s.node }) {
			list = append(list, inodeAccess(filecall.Sync, m.s.node))
		}
	}
	return list
}

// decodeFiles decodes the descriptors and paths of c. It returns the zero access if they do not
// refer to the disk.
func (p *Process) decodeFiles(c *Call, op filecall.Op, kinds args) access {
	names := make([]pathRef, 0, 2)
	fd := atCWD
	for i, kind := range kinds {
		if kind == aFD {
			fd = c.Arg[i]
		}
		if kind == aPath || kind == aName || kind == aTarget {
			dir, name, _ := p.pathArg(fd, c.Ptr[i]) // dir is nil on failure
			if name == "" {
				dir = nil
			}
			names = append(names, pathRef{dir, strings.Clone(name), kind == aPath})
		}
	}
	if len(names) == 0 {
		return p.fdAccess(op, fd)
	}
	a := access{Call: filecall.Call{Op: op}, name: names[0]}
	if op == filecall.Link && kinds[0] == aFD && a.name.path == "" { // AT_EMPTY_PATH
		a = p.fdAccess(op, c.Arg[0])
	}
	if len(names) > 1 && names[1].dir != nil {
		a.To, _ = p.fs.Locate(names[1].dir, names[1].path, false)
	}
	if kinds[0] == aTarget && !path.IsAbs(a.name.path) {
		a.name.path = path.Dir(a.To) + "/" + a.name.path
	}
	return a
}

// decodeDetails decodes the sizes, offsets and flags of c.
func (a *access) decodeDetails(c *Call, kinds args) {
	if a.Op == filecall.Open {
		a.flags = syscall.O_CREAT | syscall.O_WRONLY | syscall.O_TRUNC // creat has no flags argument
	}
	for i, kind := range kinds {
		switch arg := int(c.Arg[i]); {
		case kind == aSize:
			a.Size = arg
		case kind == aOff && arg != -1:
			a.Off = int64(arg)
		case kind == aOpenFlags:
			a.flags = arg
		case kind == aOpenHow:
			_ = get(&a.flags, c.Ptr[i]) // the call itself reports a bad pointer
		case kind == aRWFlags && arg&rwfAppend != 0:
			a.flags |= syscall.O_APPEND
		case kind == aAtFlags && arg&(atFollow|atNoFollow) != 0:
			a.name.follow = arg&atFollow != 0
		case kind == aBuf:
			b, _ := buffer(c.Ptr[i], c.Arg[i+1])
			a.addBuffer(b)
		case kind == aIovec && c.Arg[i+1] <= maxIovecs && !badAddress(c.Ptr[i]):
			for j := range int(c.Arg[i+1]) {
				b, _ := iovec(c.Ptr[i], j)
				a.addBuffer(b)
			}
		}
	}
	a.WriteOnly = a.Op == filecall.Open && a.flags&syscall.O_ACCMODE == syscall.O_WRONLY
	if a.flags&(syscall.O_NOFOLLOW|syscall.O_EXCL) != 0 {
		a.name.follow = false
	}
	if a.Op == filecall.Write && a.flags&syscall.O_APPEND != 0 && a.node.Kind() == simfs.Regular {
		a.Off = a.node.Size()
	}
}

// addBuffer adds b, which is the program's memory, to the data of a read or write.
func (a *access) addBuffer(b []byte) {
	a.Size += len(b)
	if n := min(len(b), filecall.MaxData-len(a.Data)); n > 0 && a.Op == filecall.Write {
		a.Data = append(a.Data, make([]byte, n)...)
		sched.CopyIn(a.Data[len(a.Data)-n:], unsafe.Pointer(&b[0]))
	}
}

// locate resolves the path argument, unless the file is already known.
func (p *Process) locate(a *access) {
	if a.node == nil && a.name.dir != nil {
		a.Path, a.node = p.fs.Locate(a.name.dir, a.name.path, a.name.follow)
	}
}

// reportAccess passes a to the observer, given the results of [Process.Syscall].
func (p *Process) reportAccess(a *access, result uintptr, errno syscall.Errno, block *WaitPoint) {
	if a.Path == "" || block != nil && block.f != nil { // blocked on a lock or a peer, not the disk
		return
	}
	if a.source && (block != nil || errno != 0 && errno != syscall.EIO) {
		return // the delay or error is the destination's
	}
	existed := a.node != nil
	p.locate(a)
	a.Err, a.Pending = errno, block != nil
	switch {
	case a.Err != 0 || a.Pending || a.mapped:
	case a.Op == filecall.Open:
		a.opened(p.lookup(result).node, existed)
	case a.Op == filecall.Truncate && a.node != nil:
		a.Size = int(a.node.Size())
	case a.Op == filecall.Read || a.Op == filecall.Write:
		a.transferred(int(result))
	}
	if a.node != nil {
		a.Inode, a.Dir = a.node.Number(), a.node.IsDir()
	}
	fifo := a.Op == filecall.Open && a.node != nil && a.node.Kind() == simfs.Fifo
	if !fifo && (onDisk(a.Path) || onDisk(a.To)) {
		p.k.ObserveFile(p.m.sm, a.Call)
	}
}

// opened completes a successful open of n.
func (a *access) opened(n *simfs.Inode, existed bool) {
	if n == nil {
		return
	}
	if n != a.node { // O_TMPFILE, RESOLVE_IN_ROOT, or a link in /proc
		a.node, a.Path, existed = n, n.Name(), a.flags&oTmpfile == 0
	}
	switch {
	case n.Kind() != simfs.Regular || a.flags&oPath != 0:
	case !existed && a.flags&(syscall.O_CREAT|oTmpfile) != 0:
		a.Op = filecall.Create
	case a.flags&syscall.O_TRUNC != 0:
		a.Op = filecall.Truncate
	}
}

// transferred completes a successful read or write of size bytes.
func (a *access) transferred(size int) {
	a.Size, a.Data = size, a.Data[:min(size, len(a.Data))]
	if a.Op != filecall.Write || a.Data != nil {
		return
	}
	// A copy has no buffer in the program, so its data comes from the page cache.
	a.Data = make([]byte, min(size, filecall.MaxData))
	for i := range a.Data {
		off := a.Off + int64(i)
		if page := a.node.Page(off); off%simfs.PageSize < int64(len(page)) {
			a.Data[i] = page[off%simfs.PageSize]
		}
	}
}

// onDisk reports whether name is a path outside /proc and /dev.
func onDisk(name string) bool {
	top, _, _ := strings.Cut(strings.TrimPrefix(name, "/"), "/")
	return name != "" && top != "proc" && top != "dev"
}
