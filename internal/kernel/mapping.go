//go:build linux && (amd64 || arm64)

package kernel

import (
	"os"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/simfs"
)

// A program's mappings are real memory: the processor reads and writes them
// without asking anybody. For a mapping of a file to show what write(2) writes,
// and the other way round, there has to be memory that both know.
//
// So behind the mappings of a file of the disk is a memfd of the real machine
// (memfd_create(2)), one for each inode that is mapped. All mappings of the
// inode, of all processes, are mappings of that memfd, so they agree without
// further work. Between the memfd and the page cache of package simfs, data is
// copied:
//
//   - from the page cache to the memfd (Push), whenever a call writes to
//     the file;
//   - from the memfd to the page cache (Pull), whenever somebody could tell
//     the difference: at reads and writes of the range, at msync and fsync,
//     when the mapping goes, and when the power does.
//
// Nobody is told of a store, so Pull finds them by comparing pages. Only
// programs that store through mappings pay for that: see allow.
//
// For example, with a shared mapping p of a file:
//
//	p[0] = 1       only the memfd has it; no function is called
//	read(fd)       simfs calls Pull, which finds the page changed: the read returns 1
//	write(fd, 2)   simfs calls Push: p[0] is 2 from now on
//	msync(p)       Pull, and the page is written to the disk

// A mapping is a piece of the program's memory that mmap(2) made. To unmap,
// protect or map over a part of it may split it; the pieces are mappings of
// their own.
type mapping struct {
	addr, size uintptr
	off        int64      // in the file
	s          *fileState // of the file; nil for anonymous memory
	shared     bool
	writable   bool // the file was open for writing
	stores     bool // shared, and at some time the program could store through it
}

// end returns the first address behind the mapping.
func (m *mapping) end() uintptr { return m.addr + m.size }

// realSyscall makes a system call of the real kernel. Kernel context, where
// this runs, is not simulated.
func realSyscall(trap, a, b, c, d, e, f uintptr) (uintptr, syscall.Errno) {
	r, _, errno := syscall.RawSyscall6(trap, a, b, c, d, e, f)
	return r, errno
}

func realSyscall3(trap, a, b, c uintptr) (uintptr, syscall.Errno) {
	return realSyscall(trap, a, b, c, 0, 0, 0)
}

const (
	// Flags of mmap(2) that package syscall lacks.
	mapFixed    = 0x10
	mapFixedNR  = 0x100000 // MAP_FIXED_NOREPLACE
	mapType     = 0x0f
	mapValidate = 0x03 // MAP_SHARED_VALIDATE
	mapSync     = 0x80000
	mapHuge     = 0x40000
)

// Mappings of programs are placed between Go's heap and what the real kernel
// places by itself, which goes from the top of the address space downwards.
const (
	firstMapping = heapEnd
	lastMapping  = heapEnd + 1<<44
)

// place returns the address of the next mapping. It follows from the run, not
// from the real kernel, since programs align addresses, sort them and use them
// as keys of maps.
//
// If something is there already, or all places have been used, the real kernel
// chooses another address: mmap takes this one as a hint. Between two mappings
// is a page that is never mapped, so that no process reads another's memory by
// mistake.
func (k *Kernel) place(size uintptr) uintptr {
	at := max(k.mapAt, firstMapping)
	if at+size > lastMapping {
		return 0
	}
	k.mapAt = at + size + pageSize
	return at
}

var pageSize = uintptr(os.Getpagesize())

// pages rounds a length up to whole pages.
func pages(n uintptr) uintptr { return (n + pageSize - 1) &^ (pageSize - 1) }

// sysMmap is mmap(2). After the checks, the real kernel makes the mapping, of
// the memfd instead of the file.
//
// MAP_FIXED replaces what is at an address. That may only be memory which the
// program has mapped itself: anything else would be the Go runtime's, or
// another host's.
func (p *Process) sysMmap(c *Call) (uintptr, syscall.Errno) {
	addr, size, prot, flags, off := c.Arg[0], c.Arg[1], c.Arg[2], int(c.Arg[3]), int64(c.Arg[5])
	m := mapping{size: pages(size), off: off}
	switch flags & mapType {
	case syscall.MAP_SHARED, mapValidate:
		m.shared = true
	case syscall.MAP_PRIVATE:
	default:
		return 0, syscall.EINVAL
	}
	switch {
	case size == 0 || off < 0 || uintptr(off)%pageSize != 0:
		return 0, syscall.EINVAL
	case m.size < size || size > 1<<46:
		return 0, syscall.ENOMEM
	case flags&mapHuge != 0:
		return 0, syscall.ENOMEM // no such pages are set aside
	}
	fixed := flags&(mapFixed|mapFixedNR) != 0
	if fixed && !p.owns(addr, m.size) {
		return p.refuse(c, syscall.ENOMEM, "a fixed address outside the program's mappings")
	}
	// For a mapping of a file, the real kernel gets the memfd instead of the
	// program's descriptor.
	fd := ^uintptr(0)
	if flags&syscall.MAP_ANON == 0 {
		n, writable, errno := p.Mappable(c.Arg[4], c.Arg[3], m.shared && prot&syscall.PROT_WRITE != 0)
		switch {
		case errno != 0:
			return 0, errno
		case n == nil:
			flags |= syscall.MAP_ANON
		case n.External() != nil:
			return 0, syscall.ENODEV
		default:
			s := stateOf(n, true)
			if errno := s.retainMemory(); errno != 0 {
				s.tidy()
				return 0, errno
			}
			m.s, m.writable = s, writable
			fd = s.memory.fd
		}
	}
	// MAP_FIXED replaces what is there: what the program stored has to reach
	// the page cache before that.
	if flags&mapFixed != 0 {
		p.removeMaps(addr, m.size)
		flags &^= mapFixedNR
	}
	if !fixed {
		addr = p.k.place(m.size)
	}
	// This flag only saves later page faults, and would clear memory for each hole in the file.
	flags &^= syscall.MAP_POPULATE
	at, errno := realSyscall(syscall.SYS_MMAP, addr, size, prot, uintptr(flags), fd, uintptr(off))
	if errno != 0 {
		if m.s != nil {
			m.s.releaseMemory()
		}
		return 0, errno
	}
	m.addr = at
	m.allow(prot)
	p.addMap(m)
	return at, 0
}

// Mappable checks that mmap(2) can map a descriptor, and reports whether it is open for writing.
// That is required only with stores, which means a shared, writable mapping. The inode is nil for
// /dev/zero, which maps anonymous memory.
func (p *Process) Mappable(fd, flags uintptr, stores bool) (n *simfs.Inode, writable bool, errno syscall.Errno) {
	const knownFlags = 0x7c07f9f3 // LEGACY_MAP_MASK of Linux
	f := p.lookup(fd)
	switch {
	case f == nil || f.flags&oPath != 0:
		return nil, false, syscall.EBADF
	case flags&mapType == mapValidate && flags&^knownFlags != 0:
		return nil, false, syscall.EOPNOTSUPP
	case !f.readable(), stores && !f.writable():
		return nil, false, syscall.EACCES
	case f.kind != kindDisk:
		return nil, false, syscall.ENODEV
	case f.node.Kind() == simfs.Device && f.node.Rdev() == simfs.RdevZero:
		return nil, f.writable(), 0
	case f.node.Kind() != simfs.Regular:
		return nil, false, syscall.ENODEV
	case flags&mapSync != 0 && !f.node.InMemory(): // ext4 refuses it even without validation
		return nil, false, syscall.EOPNOTSUPP
	}
	return f.node, f.writable(), 0
}

// addMap adds a mapping to the list, which is in the order of addresses.
func (p *Process) addMap(m mapping) {
	i := len(p.maps)
	p.maps = append(p.maps, m)
	for i > 0 && p.maps[i-1].addr > m.addr {
		p.maps[i] = p.maps[i-1]
		i--
	}
	p.maps[i] = m
}

// owns reports whether all of a range is mapped by the program. The list is in
// order, so each mapping that covers the beginning shortens the range.
func (p *Process) owns(addr, size uintptr) bool {
	for i := range p.maps {
		if m := &p.maps[i]; m.addr <= addr && addr < m.end() {
			if m.end()-addr >= size {
				return true
			}
			size -= m.end() - addr
			addr = m.end()
		}
	}
	return false
}

// removeMaps takes a range out of the program's mappings and reports whether
// there was any in it. A mapping that lies in it only in part is cut, or split
// in two: each piece that is left counts as a mapping of the file.
func (p *Process) removeMaps(addr, size uintptr) (any bool) {
	end := addr + size
	kept := make([]mapping, 0, len(p.maps)+1)
	for _, m := range p.maps {
		if m.end() <= addr || end <= m.addr {
			kept = append(kept, m)
			continue
		}
		any = true
		m.pull()
		left, right := m, m
		if m.addr < addr {
			left.size = addr - m.addr
			kept = append(kept, left)
			m.hold()
		}
		if end < m.end() {
			right.addr, right.size, right.off = end, m.end()-end, m.off+int64(end-m.addr)
			kept = append(kept, right)
			m.hold()
		}
		m.release()
	}
	p.maps = kept
	return any
}

// allow records that the program may store through the mapping from now on.
// Only such mappings are searched for stores. Many databases map their files to
// read only and write by pwrite(2), and they need no search.
func (m *mapping) allow(prot uintptr) {
	if m.s != nil && m.shared && prot&syscall.PROT_WRITE != 0 && !m.stores {
		m.stores = true
		m.s.memory.stores++
	}
}

// hold counts a further piece of a mapping of a file, and release one less.
func (m *mapping) hold() {
	if m.s == nil {
		return
	}
	m.s.memory.maps++
	m.s.node.Hold()
	if m.stores {
		m.s.memory.stores++
	}
}

// release ends what hold began.
func (m *mapping) release() {
	if m.s == nil {
		return
	}
	if m.stores {
		m.s.memory.stores--
	}
	m.s.releaseMemory()
}

// pull copies what the program stored to the page cache.
func (m *mapping) pull() {
	if m.stores {
		m.s.memory.Pull(m.off, int64(m.size))
	}
}

// sysMunmap is munmap(2). It is no error if nothing is mapped in the range.
// Only the program's own mappings are unmapped, whatever else the range covers.
func (p *Process) sysMunmap(c *Call) (uintptr, syscall.Errno) {
	addr, size := c.Arg[0], pages(c.Arg[1])
	if addr%pageSize != 0 || c.Arg[1] == 0 {
		return 0, syscall.EINVAL
	}
	// The list changes in removeMaps, so the addresses are taken before.
	spans := p.within(addr, size)
	p.removeMaps(addr, size)
	for _, s := range spans {
		realSyscall3(syscall.SYS_MUNMAP, s.addr, s.size, 0)
	}
	return 0, 0
}

// A span is a range of addresses.
type span struct{ addr, size uintptr }

// within returns the parts of a range that the program has mapped.
func (p *Process) within(addr, size uintptr) (spans []span) {
	for _, m := range p.maps {
		from, to := max(addr, m.addr), min(addr+size, m.end())
		if from < to {
			spans = append(spans, span{from, to - from})
		}
	}
	return spans
}

// sysMremap is mremap(2) of a whole mapping, to another size, where it is or,
// with MREMAP_MAYMOVE, elsewhere. Databases grow their files so.
func (p *Process) sysMremap(c *Call) (uintptr, syscall.Errno) {
	addr, size, flags := c.Arg[0], pages(c.Arg[2]), c.Arg[3]
	old := pages(c.Arg[1])
	for i := range p.maps {
		m := &p.maps[i]
		if m.addr != addr || m.size != old {
			continue
		}
		if flags&^1 != 0 || size == 0 {
			return p.refuse(c, syscall.EINVAL, "remapping to a fixed address")
		}
		moved := *m
		m.pull()
		at, errno := p.k.remap(addr, old, size, flags != 0)
		if errno != 0 {
			return 0, errno
		}
		p.maps = append(p.maps[:i], p.maps[i+1:]...)
		moved.addr, moved.size = at, size
		p.addMap(moved)
		return at, 0
	}
	if len(p.within(addr, old)) == 0 {
		return 0, syscall.EFAULT
	}
	return p.refuse(c, syscall.EINVAL, "remapping part of a mapping")
}

// remap changes the size of a mapping, where it is or else, if it may move, at
// the next place. The real kernel would choose an address that differs from run
// to run, so it is only asked to grow in place; a move goes to an address that
// place has chosen.
func (k *Kernel) remap(addr, old, size uintptr, may bool) (uintptr, syscall.Errno) {
	const move, fixed = 1, 2
	at, errno := realSyscall(syscall.SYS_MREMAP, addr, old, size, 0, 0, 0)
	if errno == 0 {
		if firstMapping <= at && at < lastMapping {
			k.mapAt = max(k.mapAt, at+size+pageSize)
		}
		return at, 0
	}
	if errno != syscall.ENOMEM || !may {
		return 0, errno
	}
	// MREMAP_FIXED replaces what is at the new address, so that range is
	// reserved first.
	room, errno := realSyscall(syscall.SYS_MMAP, k.place(size), size, 0, syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE, ^uintptr(0), 0)
	if errno != 0 {
		return 0, errno
	}
	at, errno = realSyscall(syscall.SYS_MREMAP, addr, old, size, move|fixed, room, 0)
	if errno != 0 {
		realSyscall3(syscall.SYS_MUNMAP, room, size, 0)
	}
	return at, errno
}

// sysMprotect is mprotect(2). A shared mapping of a file that was not open for
// writing can never be made writable (EACCES).
func (p *Process) sysMprotect(c *Call) (uintptr, syscall.Errno) {
	addr, size := c.Arg[0], pages(c.Arg[1])
	switch {
	case addr%pageSize != 0:
		return 0, syscall.EINVAL
	case size == 0:
		return 0, 0
	case !p.owns(addr, size):
		return 0, syscall.ENOMEM
	}
	for i := range p.maps {
		m := &p.maps[i]
		if m.addr < addr+size && addr < m.end() && m.s != nil && m.shared && !m.writable && c.Arg[2]&syscall.PROT_WRITE != 0 {
			return 0, syscall.EACCES
		}
	}
	for i := range p.maps {
		if m := &p.maps[i]; m.addr < addr+size && addr < m.end() {
			m.allow(c.Arg[2])
		}
	}
	return realSyscall3(syscall.SYS_MPROTECT, addr, size, c.Arg[2])
}

// sysMsync is msync(2). With MS_SYNC it is an fsync of the file; with MS_ASYNC
// it promises nothing for a loss of power, but what was stored is part of the
// page cache from then on.
func (p *Process) sysMsync(c *Call) (uintptr, syscall.Errno) {
	addr, size, flags := c.Arg[0], pages(c.Arg[1]), int(c.Arg[2])
	const both = syscall.MS_ASYNC | syscall.MS_SYNC
	switch {
	case addr%pageSize != 0 || flags&^(both|syscall.MS_INVALIDATE) != 0 || flags&both == both:
		return 0, syscall.EINVAL
	case size == 0:
		return 0, 0
	case !p.owns(addr, size):
		return 0, syscall.ENOMEM
	}
	for i := range p.maps {
		m := &p.maps[i]
		if m.addr >= addr+size || addr >= m.end() || m.s == nil || !m.shared {
			continue
		}
		if flags&syscall.MS_SYNC == 0 {
			m.pull()
		} else if errno := m.s.node.Sync(false); errno != 0 { // which pulls all of it
			return 0, errno
		}
	}
	return 0, 0
}

// sysMadvise is madvise(2). Advice goes to the real kernel if it is about the
// program's own mappings: with MADV_DONTNEED, it changes what the program reads
// there. Advice about other memory, such as Go's heap, is ignored if it is only
// a hint, and refused if it would give memory back.
func (p *Process) sysMadvise(c *Call) (uintptr, syscall.Errno) {
	const remove, free, dontneed = 9, 8, 4
	addr, size, advice := c.Arg[0], pages(c.Arg[1]), int(c.Arg[2])
	switch {
	case addr%pageSize != 0:
		return 0, syscall.EINVAL
	case size == 0:
		return 0, 0
	case advice == remove:
		return p.refuse(c, syscall.EOPNOTSUPP, "punching a hole with MADV_REMOVE")
	case p.owns(addr, size):
		return realSyscall3(syscall.SYS_MADVISE, addr, size, uintptr(advice))
	case advice == dontneed || advice == free:
		return p.refuse(c, syscall.ENOMEM, "releasing memory outside the program's mappings")
	}
	return 0, 0
}

// sysMincore is mincore(2): every page is in memory.
func (p *Process) sysMincore(c *Call) (uintptr, syscall.Errno) {
	addr, size := c.Arg[0], pages(c.Arg[1])
	switch {
	case addr%pageSize != 0:
		return 0, syscall.EINVAL
	case !p.owns(addr, size):
		return 0, syscall.ENOMEM
	}
	one := byte(1)
	for i := range size / pageSize {
		if errno := put(unsafe.Add(c.Ptr[2], i), &one); errno != 0 {
			return 0, errno
		}
	}
	return 0, 0
}

// unmapAll ends the mappings of a process that ends. What it stored is in the
// page cache, as on Linux, so it outlives the process but not a loss of power.
//
// The addresses stay taken, by empty memory, until the world ends. A pointer
// into the mapping may have been kept by the test or by a goroutine that is
// about to be destroyed: it finds zeroes, instead of a fault or the memory of
// another process.
func (p *Process) unmapAll() {
	for _, m := range p.maps {
		m.pull()
		realSyscall(syscall.SYS_MMAP, m.addr, m.size, syscall.PROT_READ|syscall.PROT_WRITE,
			syscall.MAP_PRIVATE|syscall.MAP_ANON|mapFixed|syscall.MAP_NORESERVE, ^uintptr(0), 0)
		m.release()
		m.s = nil
		p.k.deadMaps = append(p.k.deadMaps, m)
	}
	p.maps = nil
}

// abandonMaps gives the memory back to the real machine when the world ends and
// the process still runs. The disk ends too, and is not told.
func (p *Process) abandonMaps() {
	for _, m := range p.maps {
		realSyscall3(syscall.SYS_MUNMAP, m.addr, m.size, 0)
		if m.s != nil && m.s.memory != nil { // another mapping of the file may have freed it
			m.s.memory.free()
		}
	}
	p.maps = nil
}
