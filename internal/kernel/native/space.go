//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"path"
	"slices"
	"sort"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

const pageSize = 4096

// The layout of an address space.
const (
	lowestAddress = 0x10000
	programBase   = 0x5555_5540_0000 // of a position-independent executable
	mapTop        = stackTop - 128<<20
	stackTop      = addressLimit - 1<<20
	stackSize     = 8 << 20
	addressLimit  = stub.Limit
)

func pageUp(n uintptr) uintptr { return (n + pageSize - 1) &^ (pageSize - 1) }

// validRange reports whether a range is page-aligned and may be mapped.
func validRange(addr, size uintptr) bool {
	return addr%pageSize == 0 && addr >= lowestAddress && size <= addressLimit && addr <= addressLimit-size
}

// A space is an address space. It decides every address itself, so that a program's pointers are the
// same in each run.
type space struct {
	real     *stub.Space
	users    int       // processes
	mappings []mapping // by address
	heap     uintptr   // where the heap starts
	brk      uintptr

	// The real thread has the FP of current, and this thread pointer.
	current *thread
	tls     uintptr
}

// A mapping is a range of addresses that one call has mapped.
type mapping struct {
	start, end uintptr
	offset     uintptr // in the object or file
	object     *object // nil for private anonymous memory and installed files
	file       *binary // if it shows an installed file
	shared     bool
	readOnly   bool // it may never become writable
	role       role
}

// A role says which part of a loaded executable or library a mapping is, until its protection
// changes.
//
// A file usually has four or five mappings, a server loads dozens of files, and each mapping adds to
// the cost of every fork and exit. So the real process has one mapping for each role, and allows
// accesses that would be faults on Linux.
type role uint8

const (
	notLoaded role = iota
	text           // code and constants, which are all executable
	data           // variables, including those that RELRO makes read-only
)

// roleOf returns the role of a loader's mapping of a file.
func roleOf(file *binary, prot uintptr) role {
	switch {
	case file == nil || file.Digest == "":
	case prot&^syscall.PROT_EXEC == syscall.PROT_READ:
		return text
	case prot == syscall.PROT_READ|syscall.PROT_WRITE:
		return data
	}
	return notLoaded
}

// relro returns the range of m that a loader makes read-only after relocation, if there is one.
func (m *mapping) relro() (start, size uintptr) {
	if m.role != data {
		return 0, 0
	}
	for _, s := range m.file.segments {
		start, end := uintptr(s.Offset)&^(pageSize-1), uintptr(s.Offset+s.Size)&^(pageSize-1)
		if s.Type == elf.RELRO && start >= m.offset && end <= m.offset+m.end-m.start {
			return m.start + start - m.offset, end - start
		}
	}
	return 0, 0
}

// An object is memory that may be mapped in several places.
type object struct {
	id      objectID
	refs    int                // mappings
	file    *kernel.FileMemory // of a file of the disk
	segment *segment
	memory  *stub.HugeFile // see newShared
}

// An objectID identifies memory for shared futexes.
type objectID struct{ inode, serial uint64 }

func (s *System) newObject() *object {
	s.objects++
	return &object{id: objectID{serial: s.objects}}
}

func (o *object) hold() {
	if o != nil {
		o.refs++
	}
}

func (o *object) release() {
	if o == nil {
		return
	}
	switch o.refs--; {
	case o.refs > 0:
	case o.file != nil:
		o.file.Release()
	case o.segment != nil:
		o.segment.tidy()
	default:
		o.recycle()
	}
}

func (s *space) fork() *space {
	c := &space{real: s.real.Fork(), users: 1, mappings: slices.Clone(s.mappings), heap: s.heap, brk: s.brk, tls: s.tls}
	for _, m := range c.mappings {
		m.object.hold()
	}
	return c
}

// release ends one process's use of the space.
func (s *space) release() {
	if s.users--; s.users == 0 {
		s.real.Kill()
		s.forget(0, addressLimit)
	}
}

func (s *space) abandon() {
	for _, m := range s.mappings {
		switch o := m.object; {
		case o == nil:
		case o.file != nil:
			o.file.Abandon()
		default:
			o.recycle()
		}
	}
}

// span returns the indexes of the mappings that overlap a range.
func (s *space) span(start, end uintptr) (first, last int) {
	first = sort.Search(len(s.mappings), func(i int) bool { return s.mappings[i].end > start })
	last = sort.Search(len(s.mappings), func(i int) bool { return s.mappings[i].start >= end })
	return first, max(first, last)
}

// at returns the mapping that has addr, or nil.
func (s *space) at(addr uintptr) *mapping {
	if first, last := s.span(addr, addr+1); first < last {
		return &s.mappings[first]
	}
	return nil
}

// covering returns the mappings of a range, and whether all of it is mapped.
func (s *space) covering(start, size uintptr) (list []mapping, whole bool) {
	if !validRange(start, size) {
		return nil, false
	}
	first, last := s.span(start, start+size)
	next := start
	for _, m := range s.mappings[first:last] {
		if m.start <= next {
			next = m.end
		}
	}
	return s.mappings[first:last], next >= start+size
}

// vacant reports whether a range may be mapped and is not.
func (s *space) vacant(start, size uintptr) bool {
	first, last := s.span(start, start+size)
	return validRange(start, size) && first == last
}

// place returns the highest free range below mapTop, or 0. As on Linux, a range that can hold a huge
// page is aligned for it.
func (s *space) place(size uintptr) uintptr {
	alignment := uintptr(pageSize)
	if size >= stub.HugePage {
		alignment = stub.HugePage
	}
	start := (mapTop - size) &^ (alignment - 1)
	for _, m := range slices.Backward(s.mappings) {
		if m.end <= start || m.start < stub.Floor {
			break
		}
		start = min(start, (m.start-size)&^(alignment-1))
	}
	if start < stub.Floor || !s.vacant(start, size) {
		return 0
	}
	return start
}

// record adds a mapping, in place of what is in its range.
func (s *space) record(m mapping) {
	m.object.hold()
	s.forget(m.start, m.end)
	i, _ := s.span(m.start, m.end)
	s.mappings = slices.Insert(s.mappings, i, m)
}

// forget removes a range from the mappings, which may split one.
func (s *space) forget(start, end uintptr) {
	first, last := s.span(start, end)
	if first == last {
		return
	}
	var kept []mapping
	if left := s.mappings[first]; left.start < start {
		left.end = start
		kept = append(kept, left)
	}
	if right := s.mappings[last-1]; right.end > end {
		right.start, right.offset = end, right.offset+end-right.start
		kept = append(kept, right)
	}
	for _, m := range kept {
		m.object.hold()
	}
	for _, m := range s.mappings[first:last] {
		m.object.release()
	}
	s.mappings = slices.Replace(s.mappings, first, last, kept...)
}

// install creates a mapping.
func (s *space) install(m mapping, prot uintptr) {
	var from stub.Source
	switch {
	case m.file != nil:
		from = stub.Source{IsFile: true, FD: m.file.fd, Offset: m.offset, Kept: true}
	case m.object != nil && m.object.file != nil:
		from = stub.Source{IsFile: true, FD: m.object.file.FD(), Offset: m.offset}
	case m.object != nil && m.object.segment != nil:
		from = stub.Source{IsFile: true, FD: m.object.segment.fd}
	case m.object != nil && m.object.memory != nil:
		from = stub.Source{IsFile: true, FD: m.object.memory.FD, Kept: true}
	}
	s.allow(m, prot)
	if m.role == text {
		if old := s.at(m.start); old != nil && old.role == text && old.file == m.file && old.end >= m.end && old.offset-old.start == m.offset-m.start {
			return // the loader has mapped the whole file first
		}
		prot |= syscall.PROT_EXEC
	}
	// A shared mapping of an installed file is read-only, so a private one behaves the same.
	s.real.Map(m.start, m.end-m.start, prot, m.shared && m.file == nil, from)
	s.record(m)
}

// protect changes the protection of a range, which the mappings in list cover.
func (s *space) protect(list []mapping, start, size, prot uintptr) {
	if at, length := list[0].relro(); at == start && length == size && prot == syscall.PROT_READ {
		return
	}
	for i := range list {
		s.allow(list[i], prot)
		list[i].role = notLoaded
	}
	s.real.Protect(start, size, prot)
}

// allow prepares for code in m to run, if prot permits that.
func (s *space) allow(m mapping, prot uintptr) {
	if prot&syscall.PROT_EXEC != 0 && (m.file == nil || !m.file.patched) {
		s.real.TrapTSC()
	}
}

func (s *space) unmap(start, size uintptr) {
	s.real.Unmap(start, size)
	s.forget(start, start+size)
}

// setBreak is brk(2), which returns the old break if it fails.
func (s *space) setBreak(brk uintptr) uintptr {
	switch from, to := pageUp(s.brk), pageUp(brk); {
	case brk < s.heap || brk > addressLimit || to > from && (!s.vacant(from, to-from) || to-s.heap > maxAllocation):
		return s.brk
	case to > from:
		s.install(mapping{start: from, end: to}, syscall.PROT_READ|syscall.PROT_WRITE)
	case to < from:
		s.unmap(to, from-to)
	}
	s.brk = brk
	return brk
}

// describe returns the file and offset of an address.
func (s *space) describe(addr uintptr) string {
	if m := s.at(addr); m != nil && m.file != nil {
		return fmt.Sprintf("%s+%#x", path.Base(m.file.Path), m.offset+addr-m.start)
	}
	return fmt.Sprintf("%#x", addr)
}
