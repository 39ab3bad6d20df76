//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"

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

// firstNewBlock returns the first offset after the start of a write at which the file needs another
// block, or 0 if there is none. Only write and pwrite are split.
func (f *file) firstNewBlock(c *Call) int64 {
	start := f.off
	switch trap := c.Trap & trapMask; {
	case trap != syscall.SYS_WRITE && trap != syscall.SYS_PWRITE64:
		return 0
	case f.flags&syscall.O_APPEND != 0:
		start = f.node.Size()
	case trap == syscall.SYS_PWRITE64:
		start = int64(c.Arg[3])
	}
	used := max(start+1, f.node.Size())
	boundary := (used + simfs.PageSize - 1) / simfs.PageSize * simfs.PageSize
	if boundary >= start+int64(c.Arg[2]) {
		return 0
	}
	return boundary
}

// limitSpace makes the write c stop at its first new block.
func (p *Process) limitSpace(c *Call) {
	f := p.lookup(c.Arg[0])
	f.space = spaceLimit{offset: f.firstNewBlock(c), expires: p.k.w.Now() + int64(restWithin)}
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
