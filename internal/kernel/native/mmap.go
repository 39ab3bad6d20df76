//go:build linux && (amd64 || arm64)

package native

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/simfs"
)

// maxAllocation is the most memory that one call can allocate: what the simulated machine has.
const maxAllocation = 8 << 30

const allProtections = syscall.PROT_READ | syscall.PROT_WRITE | syscall.PROT_EXEC

// sysMmap is mmap(2).
func (t *thread) sysMmap(a args) (uintptr, syscall.Errno) {
	const sharedValidate, noReplace = 3, 0x100000
	s, addr, size, prot, flags := t.p.space, a[0], pageUp(a[1]), a[2]&allProtections, a[3]
	kind, fixed, anonymous := flags&syscall.MAP_TYPE, flags&(syscall.MAP_FIXED|noReplace) != 0, flags&syscall.MAP_ANON != 0
	switch {
	case a[1] == 0, a[5]%pageSize != 0, kind == 0, kind > sharedValidate, kind == sharedValidate && anonymous, fixed && addr%pageSize != 0:
		return 0, syscall.EINVAL
	case size == 0, size > addressLimit, flags&syscall.MAP_HUGETLB != 0, fixed && !validRange(addr, size),
		anonymous && size > maxAllocation && prot&syscall.PROT_WRITE != 0 && flags&syscall.MAP_NORESERVE == 0:
		return 0, syscall.ENOMEM
	case !anonymous && a[5] >= 1<<62:
		return 0, syscall.EOVERFLOW
	case flags&map32Bit != 0 && !fixed:
		return t.lacks(kernel.MmapFlag, map32Bit)
	case flags&noReplace != 0 && !s.vacant(addr, size):
		return 0, syscall.EEXIST
	case !fixed:
		if addr = pageUp(addr); !s.vacant(addr, size) {
			addr = s.place(size)
		}
		if addr == 0 {
			return 0, syscall.ENOMEM
		}
	}
	m := mapping{start: addr, end: addr + size, shared: kind != syscall.MAP_PRIVATE}
	if !anonymous {
		file, writable, errno := t.p.k.Mappable(a[4], flags, m.shared && prot&syscall.PROT_WRITE != 0)
		m.readOnly = m.shared && !writable
		if errno == 0 && file != nil {
			errno = t.p.sys.back(&m, file, a[5])
		}
		if errno != 0 {
			return 0, errno
		}
	}
	if m.shared && m.object == nil && m.file == nil {
		var err error
		if m.object, err = t.p.sys.newShared(size); err != nil {
			t.p.sys.stop(err)
			return 0, syscall.ENOMEM
		}
	}
	if flags&syscall.MAP_DENYWRITE != 0 { // only loaders pass it
		m.role = roleOf(m.file, prot)
	}
	s.install(m, prot)
	return addr, 0
}

// back makes m a mapping of a file.
func (s *System) back(m *mapping, file *simfs.Inode, offset uintptr) syscall.Errno {
	m.offset = offset
	var err error
	if file.External() != nil {
		m.file, err = s.binaryOf(file.External())
	} else if memory, errno := kernel.MapFile(file, m.shared && !m.readOnly); errno != 0 {
		err = errno
	} else {
		m.object = &object{id: objectID{inode: file.Number()}, file: memory}
	}
	if err != nil {
		s.stop(fmt.Errorf("mapping %s failed on the real machine: %w", file.Where(), err))
		return syscall.ENOMEM
	}
	return 0
}

// sysPersonality is personality(2). Addresses are never randomized.
func (t *thread) sysPersonality(a args) (uintptr, syscall.Errno) {
	const query, noRandomization = 1<<32 - 1, 0x40000
	if persona := uint32(a[0]); persona != query && persona&^noRandomization != 0 {
		return t.unsupported("a persona other than ADDR_NO_RANDOMIZE")
	}
	return noRandomization, 0
}

// sysMunmap is munmap(2).
func (t *thread) sysMunmap(a args) (uintptr, syscall.Errno) {
	addr, size := a[0], pageUp(a[1])
	if addr%pageSize != 0 || size == 0 || size > addressLimit || addr > addressLimit-size {
		return 0, syscall.EINVAL
	}
	t.p.space.unmap(addr, size)
	return 0, 0
}

// sysMremap is mremap(2).
func (t *thread) sysMremap(a args) (uintptr, syscall.Errno) {
	const mayMove, fixed = 1, 2
	s, addr, size, newSize, flags, to := t.p.space, a[0], pageUp(a[1]), pageUp(a[2]), a[3], a[4]
	found := s.at(addr)
	switch {
	case addr%pageSize != 0 || newSize == 0 || newSize > addressLimit || flags&(mayMove|fixed) == fixed:
		return 0, syscall.EINVAL
	case flags&^(mayMove|fixed) != 0:
		return t.lacks(kernel.MremapFlag, flags&^(mayMove|fixed))
	case size == 0:
		return t.unsupported("duplicating a mapping")
	case found == nil || size > found.end-addr:
		return 0, syscall.EFAULT
	case newSize > size && newSize-size > maxAllocation:
		return 0, syscall.ENOMEM
	case flags&fixed != 0:
		if !validRange(to, newSize) || to < addr+size && addr < to+newSize {
			return 0, syscall.EINVAL
		}
	case newSize <= size || s.vacant(addr+size, newSize-size):
		to = addr
	default:
		if to = s.place(newSize); to == 0 || flags&mayMove == 0 {
			return 0, syscall.ENOMEM
		}
	}
	m := *found
	m.start, m.end, m.offset = to, to+newSize, m.offset+addr-m.start
	s.real.Remap(addr, size, to, newSize)
	m.object.hold()
	s.forget(addr, addr+size)
	s.record(m)
	m.object.release()
	return to, 0
}

// mappedRange returns the mappings of the range in the first two arguments, and its size.
func (t *thread) mappedRange(a args) ([]mapping, uintptr, syscall.Errno) {
	size := pageUp(a[1])
	list, whole := t.p.space.covering(a[0], size)
	switch {
	case a[0]%pageSize != 0:
		return nil, 0, syscall.EINVAL
	case a[1] == 0:
		return nil, 0, 0
	case !whole || size == 0:
		return nil, 0, syscall.ENOMEM
	}
	return list, size, 0
}

// sysMprotect is mprotect(2).
func (t *thread) sysMprotect(a args) (uintptr, syscall.Errno) {
	list, size, errno := t.mappedRange(a)
	prot := a[2] &^ syscall.PROT_GROWSDOWN
	switch {
	case prot&^allProtections != 0:
		return 0, syscall.EINVAL
	case size == 0:
		return 0, errno
	case prot&syscall.PROT_WRITE != 0 && slices.ContainsFunc(list, func(m mapping) bool { return m.readOnly }):
		return 0, syscall.EACCES
	}
	t.p.space.protect(list, a[0], size, prot)
	return 0, 0
}

// sysMadvise is madvise(2).
func (t *thread) sysMadvise(a args) (uintptr, syscall.Errno) {
	const free, doDump, wipeOnFork, keepOnFork, cold, populateWrite = 8, 17, 18, 19, 20, 23
	list, size, errno := t.mappedRange(a)
	if size == 0 {
		return 0, errno
	}
	switch advice := uintptr(uint32(a[2])); {
	case advice == wipeOnFork || advice == keepOnFork:
		if slices.ContainsFunc(list, func(m mapping) bool { return m.object != nil || m.file != nil }) {
			return 0, syscall.EINVAL
		}
		fallthrough
	case advice == syscall.MADV_DONTNEED:
		t.p.space.real.Advise(a[0], size, advice)
	// As before Linux 4.5. Where it succeeds, Redis tests for a bug of arm64 kernels, which needs the
	// statistics of real pages, and otherwise refuses to start.
	case advice == free && runtime.GOARCH == "arm64":
		return 0, syscall.EINVAL
	// These are hints. The effect of MADV_FREE would depend on the real machine's free memory. A child
	// keeps a range despite MADV_DONTFORK, where Linux would crash it for using the range.
	case advice <= syscall.MADV_WILLNEED, advice == free, advice >= syscall.MADV_DONTFORK && advice <= doDump, advice >= cold && advice <= populateWrite:
	default:
		return t.lacks(kernel.MemoryAdvice, advice)
	}
	return 0, 0
}

// sysMsync is msync(2).
func (t *thread) sysMsync(a args) (uintptr, syscall.Errno) {
	const both = syscall.MS_ASYNC | syscall.MS_SYNC
	if a[2]&^(both|syscall.MS_INVALIDATE) != 0 || a[2]&both == both {
		return 0, syscall.EINVAL
	}
	list, _, errno := t.mappedRange(a)
	for _, m := range list {
		if a[2]&syscall.MS_SYNC != 0 && m.shared && m.object != nil && m.object.file != nil {
			errno = max(errno, m.object.file.Sync())
		}
	}
	return 0, errno
}

// sysMincore is mincore(2). Every page is in memory.
func (t *thread) sysMincore(a args) (uintptr, syscall.Errno) {
	_, size, errno := t.mappedRange(a)
	if size/pageSize > maxTransfer {
		return 0, syscall.EAGAIN
	}
	return 0, max(errno, t.write(a[2], bytes.Repeat([]byte{1}, int(size/pageSize))))
}
