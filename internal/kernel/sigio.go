//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"
)

// setOwner is F_SETOWN. A negative number is a process group, and 0 is no owner.
func (p *Process) setOwner(f *file, pid int32) syscall.Errno {
	if pid == -1 || pid != 0 && len(p.targets(int(pid))) == 0 {
		return syscall.ESRCH
	}
	f.signaled = pid
	return 0
}

// getOwner is F_GETOWN_EX, by which C libraries implement F_GETOWN.
func (f *file) getOwner(ptr unsafe.Pointer) syscall.Errno {
	const process, group = 1, 2
	owner := [2]int32{process, f.signaled}
	if f.signaled < 0 {
		owner = [2]int32{group, -f.signaled}
	}
	return put(ptr, &owner)
}

// signalInput sends SIGIO to the file's owner if it has asked for that and there is input. Linux
// also sends it when a full buffer has room again.
func (f *file) signalInput() {
	if f.flags&syscall.O_ASYNC == 0 || f.refs == 0 || f.events()&(epollIn|epollHup|epollErr) == 0 {
		return
	}
	// The signal may end a process, which must not happen in the middle of an operation on its file.
	p, pid := f.owner, int(f.signaled)
	p.k.w.At(p.k.w.Now(), func() {
		for _, q := range p.targets(pid) {
			q.Signal(syscall.SIGIO)
		}
	})
}
