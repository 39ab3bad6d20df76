//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/dstkit/dst/simfs"
)

// SignalFD is signalfd4(2). The guest serves reads itself: see [Process.SignalMask].
func (p *Process) SignalFD(fd int32, mask uint64, flags int) (uintptr, syscall.Errno) {
	if flags&^(syscall.O_CLOEXEC|syscall.O_NONBLOCK) != 0 {
		return 0, syscall.EINVAL
	}
	if fd == -1 {
		f := &file{kind: kindSignal, owner: p, flags: syscall.O_RDWR | flags&syscall.O_NONBLOCK, signals: mask}
		return p.enterNew(f, flags&syscall.O_CLOEXEC != 0)
	}
	f := p.lookup(uintptr(fd))
	switch {
	case f == nil:
		return 0, syscall.EBADF
	case f.kind != kindSignal:
		return 0, syscall.EINVAL
	}
	f.signals = mask
	f.changedBy(epollIn)
	return uintptr(fd), 0
}

// SignalMask returns the mask of a signalfd, and whether reads block. For another descriptor, ok is
// false.
func (p *Process) SignalMask(fd uintptr) (mask uint64, blocking, ok bool) {
	f := p.lookup(fd)
	if f == nil || f.kind != kindSignal {
		return 0, false, false
	}
	return f.signals, f.blocking(), true
}

// SignalPending wakes the calls that poll a signalfd for the signals in set.
func (p *Process) SignalPending(set uint64) {
	for _, s := range p.high {
		if s.f != nil && s.f.kind == kindSignal && s.f.signals&set != 0 {
			s.f.changedBy(epollIn)
		}
	}
}

// signalEvents returns the readiness of a signalfd, which depends on the process that asks.
func (f *file) signalEvents() uint32 {
	if p := current(); p != nil && p.guest != nil && p.guest.Pending()&f.signals != 0 {
		return epollIn
	}
	return 0
}

// A FileMemory is a guest's hold on the real memory that mirrors a file: see mapping.go.
type FileMemory struct{ m mapping }

// MapFile returns the memory of a regular file. With stores, changes of the memory reach the file.
func MapFile(n *simfs.Inode, stores bool) (*FileMemory, syscall.Errno) {
	s := stateOf(n, true)
	if errno := s.retainMemory(); errno != 0 {
		s.tidy()
		return nil, errno
	}
	f := &FileMemory{mapping{s: s, shared: stores, size: simfs.MaxSize}}
	f.m.allow(syscall.PROT_WRITE)
	return f, 0
}

// FD returns the real descriptor of the memory.
func (f *FileMemory) FD() int { return int(f.m.s.memory.fd) }

// Inode returns the file.
func (f *FileMemory) Inode() *simfs.Inode { return f.m.s.node }

// Sync is msync(2) with MS_SYNC.
func (f *FileMemory) Sync() syscall.Errno { return f.m.s.node.Sync(false) }

// Release ends the hold.
func (f *FileMemory) Release() {
	// Stores to /dev/shm need not age, so they can wait for the last mapping that may find them.
	if n := f.m.s.node; !n.InMemory() || f.m.s.memory.stores == 1 {
		f.m.pull()
	}
	f.m.release()
}

// Abandon is Release for a world that has ended.
func (f *FileMemory) Abandon() {
	if f.m.s.memory != nil {
		f.m.s.memory.free()
	}
}
