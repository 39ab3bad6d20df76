//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simfs"
)

// A spaceLimit makes one write run out of space part way. As on Linux, the call returns a short
// count, and the call for the rest gets ENOSPC. The zero value is no limit.
type spaceLimit struct {
	offset  int64 // the first that gets no block
	expires int64 // the time at which the disk has room again, if the program never writes the rest
}

// restWithin is how soon a program has to write the rest of a short write to see its error.
const restWithin = time.Second

// writeStart returns the offset of a write or pwrite. It reports false for other calls.
func (f *file) writeStart(c *Call) (int64, bool) {
	switch trap := c.Trap & trapMask; {
	case trap != syscall.SYS_WRITE && trap != syscall.SYS_PWRITE64:
		return 0, false
	case f.flags&syscall.O_APPEND != 0:
		return f.node.Size(), true
	case trap == syscall.SYS_PWRITE64:
		return int64(c.Arg[3]), true
	}
	return f.off, true
}

// firstNewBlock returns the first offset after the start of a write at which the file needs another
// block, or 0 if there is none. Only write and pwrite are split.
func (p *Process) firstNewBlock(f *file, c *Call) int64 {
	start, ok := f.writeStart(c)
	if !ok {
		return 0
	}
	end := start + int64(c.Arg[2])
	boundary := (start/simfs.PageSize + 1) * simfs.PageSize
	boundary += f.node.Backed(boundary, end-boundary)
	if boundary >= end {
		return 0
	}
	return boundary
}

// needsSpace reports whether a full disk can fail a call on a descriptor.
func (p *Process) needsSpace(f *file, c *Call, op point.Op) bool {
	hasHole := func(off, length int64) bool { return f.node.Backed(off, length) < length }
	if start, ok := f.writeStart(c); ok {
		return hasHole(start, int64(c.Arg[2]))
	}
	switch trap := c.Trap & trapMask; {
	case trap == syscall.SYS_FALLOCATE:
		return c.Arg[1]&simfs.AllocPunch == 0 && hasHole(int64(c.Arg[2]), int64(c.Arg[3]))
	case op != point.Write:
		return op == point.Sync // fsync(2) lists ENOSPC
	}
	switch list := p.accesses(c); {
	case len(list) == 1:
		return hasHole(list[0].Off, int64(list[0].Size))
	case len(list) == 2 && list[0].node != nil: // a copy, which ends with its source
		from, to := list[0], list[1]
		return hasHole(to.Off, min(int64(to.Size), from.node.Size()-from.Off))
	}
	return true
}

// addsEntry reports whether a call on paths makes a directory grow.
func (p *Process) addsEntry(a *access, op point.Op) bool {
	if op != point.Rename {
		return op == point.Create
	}
	_, replaced := p.fs.Locate(p.fs.Root(), a.To, false)
	return replaced == nil
}

// limitSpace makes the write c stop at its first new block.
func (p *Process) limitSpace(c *Call) {
	f := p.lookup(c.Arg[0])
	f.space = spaceLimit{offset: p.firstNewBlock(f, c), expires: p.k.w.Now() + int64(restWithin)}
}

// fit returns the part of a write for which the disk has room.
func (f *file) fit(b []byte, off int64) ([]byte, syscall.Errno) {
	limit := f.space
	if limit.offset == 0 || f.owner.k.w.Now() > limit.expires {
		return b, 0
	}
	if off >= limit.offset {
		f.space = spaceLimit{}
		return nil, syscall.ENOSPC
	}
	return b[:min(int64(len(b)), limit.offset-off)], 0
}
