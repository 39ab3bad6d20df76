//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"time"
	"unsafe"

	"github.com/dstkit/dst/simfs"
)

// Closable returns the descriptors below 64 whose close succeeds at once: those of the disk, and
// those that share their file with another descriptor.
func (p *Process) Closable() (set uint64) {
	for fd, s := range p.high[:min(len(p.high), 64)] { // a guest's descriptors are dense
		if f := s.f; f != nil && (f.kind == kindDisk || f.refs > 1 && !f.lingers()) {
			set |= 1 << fd
		}
	}
	return set
}

// An Outlook is what the next calls on a descriptor will find.
type Outlook struct {
	Size      int  // of the data that has been read ahead
	AtEOF     bool // nothing follows the data
	Installed bool // it is a file of the real machine, so reads do not change its status
}

// ReadAhead returns the status and the next data of a file that is open only for reading, without
// any effect. It reports false if calls on the descriptor may fail.
func (p *Process) ReadAhead(fd uintptr, st *syscall.Stat_t, data []byte) (Outlook, bool) {
	f := p.lookup(fd)
	if f == nil || f.kind != kindDisk || f.flags&(syscall.O_ACCMODE|syscall.O_DIRECT|oPath) != syscall.O_RDONLY ||
		!f.node.Steady() || p.statFile(f, unsafe.Pointer(st)) != 0 {
		return Outlook{}, false
	}
	if f.node.Kind() != simfs.Regular {
		return Outlook{}, true
	}
	n, errno := f.node.ReadAt(data, f.off)
	return Outlook{n, f.off+int64(n) >= st.Size, f.node.External() != nil}, errno == 0
}

// Answered serves calls whose results a guest already has, and defers the disk's latency for them.
// The zero value is ready to use.
type Answered []diskCall

type diskCall struct {
	node  *simfs.Inode
	class simfs.Class
}

// Serve is [Process.Serve] for a call that cannot block.
func (a *Answered) Serve(p *Process, c *Call) (uintptr, syscall.Errno) {
	p.answered = a
	result, _, errno, _ := p.Serve(c)
	p.answered = nil
	return result, errno
}

// Latency returns the time that the disk takes for the calls since the last call of Latency.
func (a *Answered) Latency(p *Process) (total time.Duration) {
	for _, c := range *a {
		total += p.fs.Delay(c.node, c.class)
	}
	clear(*a)
	*a = (*a)[:0]
	return total
}
