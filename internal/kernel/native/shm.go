//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// A segment is a System V shared memory segment. It lasts until it is removed or the host boots.
type segment struct {
	m       *machine
	id      int32
	fd      int
	object  *object
	status  segmentStatus
	removed bool
}

// A segmentStatus is a struct shmid_ds.
type segmentStatus struct {
	key                              int32
	uid, gid, creatorUID, creatorGID uint32
	mode                             uint32
	_                                [24]byte
	size                             uintptr
	attached, detached, changed      int64
	creator, lastUser                int32
	attachments                      uint64
	_                                [16]byte
}

const privateKey = 0

func (m *machine) segment(matches func(*segment) bool) *segment {
	if i := slices.IndexFunc(m.segments, matches); i >= 0 {
		return m.segments[i]
	}
	return nil
}

// tidy destroys a removed segment once it is unused.
func (s *segment) tidy() {
	if s.removed && s.object.refs == 0 {
		_ = syscall.Close(s.fd) // it is memory
		s.m.segments = slices.DeleteFunc(s.m.segments, func(other *segment) bool { return other == s })
	}
}

// removeSegments is called when no process of the boot will run again.
func (m *machine) removeSegments() {
	for _, s := range m.segments {
		_ = syscall.Close(s.fd) // it is memory
	}
	m.segments = nil
}

// sysShmget is shmget(2).
func (t *thread) sysShmget(a args) (uintptr, syscall.Errno) {
	const create, exclusive, hugePages, maxSegments = 0o1000, 0o2000, 0o4000, 256
	p, m, key, size, flags := t.p, t.p.m, int32(a[0]), a[1], uint32(a[2])
	s := m.segment(func(s *segment) bool { return key != privateKey && s.status.key == key })
	switch {
	case s != nil && flags&(create|exclusive) == create|exclusive:
		return 0, syscall.EEXIST
	case s != nil && size > s.status.size:
		return 0, syscall.EINVAL
	case s != nil:
		return uintptr(s.id), 0
	case key != privateKey && flags&create == 0:
		return 0, syscall.ENOENT
	case size == 0:
		return 0, syscall.EINVAL
	case size > maxAllocation || flags&hugePages != 0:
		return 0, syscall.ENOMEM
	case len(m.segments) == maxSegments:
		return 0, syscall.ENOSPC
	}
	fd, err := stub.MemoryFile(nil)
	if err == nil {
		s = &segment{m: m, id: m.lastSegment, fd: fd, object: p.sys.newObject()}
		m.segments, err = append(m.segments, s), syscall.Ftruncate(fd, int64(pageUp(size)))
	}
	if err != nil {
		p.sys.stop(fmt.Errorf("no shared memory on the real machine: %w", err))
		return 0, syscall.ENOMEM
	}
	m.lastSegment++
	_, uid, _, gid := p.k.IDs()
	s.object.segment = s
	s.status = segmentStatus{
		key: key, uid: uid, gid: gid, creatorUID: uid, creatorGID: gid, mode: flags & 0o777, size: size,
		changed: p.now(clockRealtime) / 1e9, creator: int32(p.k.PID()),
	}
	return uintptr(s.id), 0
}

func (t *thread) segmentWithID(id uintptr) *segment {
	return t.p.m.segment(func(s *segment) bool { return s.id == int32(id) })
}

// sysShmat is shmat(2).
func (t *thread) sysShmat(a args) (uintptr, syscall.Errno) {
	const readOnly, round, remap, execute = 0o10000, 0o20000, 0o40000, 0o100000
	s, space, addr, flags := t.segmentWithID(a[0]), t.p.space, a[1], a[2]
	if s == nil {
		return 0, syscall.EINVAL
	}
	size, prot := pageUp(s.status.size), uintptr(syscall.PROT_READ)
	if flags&round != 0 {
		addr &^= pageSize - 1
	}
	if addr == 0 {
		addr = space.place(size)
	}
	if !validRange(addr, size) || flags&remap == 0 && !space.vacant(addr, size) {
		return 0, syscall.EINVAL
	}
	if flags&readOnly == 0 {
		prot |= syscall.PROT_WRITE
	}
	if flags&execute != 0 {
		prot |= syscall.PROT_EXEC
	}
	space.install(mapping{start: addr, end: addr + size, object: s.object, shared: true, readOnly: flags&readOnly != 0}, prot)
	s.status.attached, s.status.lastUser = t.p.now(clockRealtime)/1e9, int32(t.p.k.PID())
	return addr, 0
}

// sysShmdt is shmdt(2).
func (t *thread) sysShmdt(a args) (uintptr, syscall.Errno) {
	m := t.p.space.at(a[0])
	if m == nil || m.start != a[0] || m.offset != 0 || m.object == nil || m.object.segment == nil {
		return 0, syscall.EINVAL
	}
	status := &m.object.segment.status
	status.detached, status.lastUser = t.p.now(clockRealtime)/1e9, int32(t.p.k.PID())
	t.p.space.unmap(m.start, m.end-m.start)
	return 0, 0
}

// sysShmctl is shmctl(2).
func (t *thread) sysShmctl(a args) (uintptr, syscall.Errno) {
	const remove, stat, lock, unlock, destroying = 0, 2, 11, 12, 0o1000
	switch s, command := t.segmentWithID(a[0]), int32(a[1]); {
	case command != remove && command != stat && command != lock && command != unlock:
		return t.lacks(kernel.ShmctlCommand, a[1])
	case s == nil:
		return 0, syscall.EINVAL
	case command == remove:
		s.removed, s.status.key, s.status.mode = true, privateKey, s.status.mode|destroying
		s.tidy()
	case command == stat:
		s.status.attachments = uint64(s.object.refs)
		return 0, put(t, a[2], s.status)
	}
	return 0, 0
}
