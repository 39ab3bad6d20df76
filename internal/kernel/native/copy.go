//go:build linux && (amd64 || arm64)

package native

import (
	"bytes"
	"hash/crc32"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel"
)

const (
	maxPath   = 4096
	maxIovecs = 1024
	// maxTransfer bounds the buffer for one argument. Longer reads and writes are short.
	maxTransfer = 256 << 20
)

func bytesOf[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }

func (t *thread) read(b []byte, addr uintptr) syscall.Errno {
	if t.answer != nil {
		copy(b, t.answer.Input[:])
	} else if !t.p.space.real.Read(b, addr) {
		return syscall.EFAULT
	}
	return 0
}

func (t *thread) write(addr uintptr, b []byte) syscall.Errno {
	if t.answer == nil && !t.p.space.real.Write(addr, b) {
		return syscall.EFAULT
	}
	return 0
}

// get reads a value without Go pointers from the thread's memory.
func get[T any](t *thread, addr uintptr) (v T, errno syscall.Errno) {
	errno = t.read(bytesOf(&v), addr)
	return v, errno
}

// put writes a value to the thread's memory.
func put[T any](t *thread, addr uintptr, v T) syscall.Errno { return t.write(addr, bytesOf(&v)) }

// putIfWanted is put for an optional result.
func putIfWanted[T any](t *thread, addr uintptr, v T) syscall.Errno {
	if addr == 0 {
		return 0
	}
	return put(t, addr, v)
}

// text reads a string of fewer than limit bytes.
func (t *thread) text(addr uintptr, limit int) (string, syscall.Errno) {
	var s []byte
	for len(s) < limit {
		// The next page may not be mapped.
		part := make([]byte, min(uintptr(128+len(s)), pageSize-addr%pageSize))
		if errno := t.read(part, addr); errno != 0 {
			return "", errno
		}
		before, _, found := bytes.Cut(part, []byte{0})
		if s = append(s, before...); found && len(s) < limit {
			return string(s), 0
		}
		addr += uintptr(len(part))
	}
	return "", syscall.ENAMETOOLONG
}

// copies holds the simulator's copies of a call's arguments.
type copies struct {
	arena    []byte
	buffers  [][]byte // keeps alive what only copied structures point to
	results  []func(result uintptr) syscall.Errno
	checksum uint32 // of the data that the program has passed
}

func (x *copies) reset() {
	clear(x.buffers)
	clear(x.results)
	x.arena, x.buffers, x.results = x.arena[:0], x.buffers[:0], x.results[:0]
}

// alloc returns memory with undefined content for a copy of what is at addr. For O_DIRECT, whole
// sectors are aligned as the original is.
func (x *copies) alloc(size, addr uintptr) []byte {
	const sector, retained = 512, 64 << 10
	room := int(size + sector + 8)
	var b []byte
	switch {
	case room > retained:
		b = make([]byte, room)
	case room > cap(x.arena)-len(x.arena):
		x.arena = make([]byte, 0, min(2*(cap(x.arena)+room), retained))
		fallthrough
	default:
		b = x.arena[len(x.arena):][:room]
		x.arena = x.arena[:len(x.arena)+room]
	}
	at := uintptr(unsafe.Pointer(&b[0]))
	skip := -at % 8
	if size%sector == 0 {
		skip = (addr - at) % sector
	}
	x.buffers = append(x.buffers, b)
	return b[skip:][:size]
}

func (x *copies) afterwards(copyOut func(result uintptr) syscall.Errno) {
	x.results = append(x.results, copyOut)
}

func (x *copies) sum(b []byte) {
	x.checksum = crc32.Update(x.checksum, crc32.MakeTable(crc32.Castagnoli), b)
}

func pointerTo(b []byte) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(b)) }

// copyIn gives the kernel a copy of argument i, and arranges for its results to be copied back.
func (t *thread) copyIn(c *kernel.Call, i int, p param) (errno syscall.Errno) {
	x, addr, size := &t.copies, c.Arg[i], p.size
	switch p.kind {
	case pathName:
		name, errno := t.text(addr, maxPath)
		b := x.alloc(uintptr(len(name)+8)&^7|1, 0) // the kernel reads whole words
		b[copy(b, name)] = 0
		c.Ptr[i] = pointerTo(b)
		return errno
	case gather, scatter:
		v, errno := t.copyVector(addr, c.Arg[i+1], p.kind == gather)
		if p.kind == scatter {
			x.afterwards(v.copyOut)
		}
		c.Ptr[i], c.Arg[i+1] = unsafe.Pointer(&v.whole), 1
		return errno
	case sendHeader, receiveHeader:
		return t.copyMessages(c, i, p)
	case inputArray, outputArray, pollArray:
		// Some counts are ints, whose registers may have garbage in the upper half.
		count := c.Arg[i+1]
		if t.call == syscall.SYS_READ || t.call == syscall.SYS_WRITE || t.call == syscall.SYS_PREAD64 || t.call == syscall.SYS_PWRITE64 {
			count = min(count, maxTransfer)
		} else if int32(count) < 0 {
			return syscall.EINVAL
		}
		c.Arg[i+1] = min(uintptr(uint32(count)), maxTransfer/size)
		size *= c.Arg[i+1]
	case sizedOutput:
		room, errno := get[int32](t, c.Arg[i+1])
		if errno != 0 {
			return errno
		}
		size = min(uintptr(max(room, 0)), maxTransfer)
	case descriptorSet:
		size = (uintptr(max(int32(c.Arg[0]), 0)) + 63) / 64 * 8
	}
	b := x.alloc(size, addr)
	c.Ptr[i] = pointerTo(b)
	switch p.kind {
	case outputArray:
		x.afterwards(func(n uintptr) syscall.Errno { return t.write(addr, b[:min(n*p.size, size)]) })
		return 0
	case output:
		clear(b)
	default:
		errno = t.read(b, addr)
	}
	switch {
	case p.kind == inputArray && i == 1 && t.call != syscall.SYS_BIND && t.call != syscall.SYS_CONNECT:
		x.sum(b) // addresses and options have padding
	case p.kind != input && p.kind != inputArray:
		x.afterwards(func(uintptr) syscall.Errno { return t.write(addr, b) })
	}
	return errno
}

// An iovec is a struct iovec of the program.
type iovec struct{ base, size uintptr }

// A vector is a copy of the program's iovecs as one buffer.
type vector struct {
	t      *thread
	pieces []iovec
	data   []byte
	whole  syscall.Iovec
}

func (t *thread) copyVector(addr, count uintptr, withData bool) (*vector, syscall.Errno) {
	v := &vector{t: t}
	if count > maxIovecs {
		return v, syscall.EINVAL
	}
	v.pieces = make([]iovec, count)
	if errno := t.read(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(v.pieces))), count*unsafe.Sizeof(iovec{})), addr); errno != 0 {
		return v, errno
	}
	var size, alignment uintptr
	for i, piece := range v.pieces {
		if int(piece.size) < 0 {
			return v, syscall.EINVAL
		}
		v.pieces[i].size = min(piece.size, maxTransfer-size)
		size, alignment = size+v.pieces[i].size, alignment|piece.base
	}
	v.data = t.copies.alloc(size, alignment)
	v.whole = syscall.Iovec{Base: unsafe.SliceData(v.data), Len: uint64(size)}
	if withData {
		rest := v.data
		for _, piece := range v.pieces {
			if errno := t.read(rest[:piece.size], piece.base); errno != 0 {
				return v, errno
			}
			rest = rest[piece.size:]
		}
		t.copies.sum(v.data)
	}
	return v, 0
}

// copyOut writes the first n bytes to the program.
func (v *vector) copyOut(n uintptr) (errno syscall.Errno) {
	rest := v.data[:min(n, uintptr(len(v.data)))]
	for _, piece := range v.pieces {
		part := rest[:min(piece.size, uintptr(len(rest)))]
		errno, rest = max(errno, v.t.write(piece.base, part)), rest[len(part):]
	}
	return errno
}

// A msghdr is a struct msghdr of the program.
type msghdr struct {
	name                uintptr
	nameSize, _         uint32
	iov, iovs           uintptr
	control, controlLen uintptr
	flags, _            int32
}

// A message is a struct mmsghdr of the simulator.
type message struct {
	syscall.Msghdr
	size uint32
}

// copyMessages is copyIn for a msghdr or an array of mmsghdr.
func (t *thread) copyMessages(c *kernel.Call, i int, p param) syscall.Errno {
	const maxName, maxControl = 128, 1 << 20
	x, count, receives := &t.copies, uintptr(1), p.kind == receiveHeader
	if p.size != 0 {
		count = min(uintptr(uint32(c.Arg[i+1])), maxIovecs)
		c.Arg[i+1] = count
	}
	list := make([]message, count+1)
	c.Ptr[i] = unsafe.Pointer(&list[0])
	for n := range count {
		addr, m := c.Arg[i]+n*p.size, &list[n]
		h, errno := get[msghdr](t, addr)
		if errno != 0 {
			return errno
		}
		v, errno := t.copyVector(h.iov, h.iovs, !receives)
		m.Iov, m.Iovlen = &v.whole, 1
		var name, control []byte
		if h.name != 0 {
			name = x.alloc(uintptr(min(h.nameSize, maxName)), 0)
			m.Name, m.Namelen = unsafe.SliceData(name), uint32(len(name))
		}
		if h.control != 0 {
			control = x.alloc(min(h.controlLen, maxControl), 0)
			m.Control, m.Controllen = unsafe.SliceData(control), uint64(len(control))
		}
		if errno := max(errno, t.read(name, h.name), t.read(control, h.control)); errno != 0 {
			return errno
		}
		x.afterwards(func(result uintptr) (errno syscall.Errno) {
			if p.size != 0 {
				if n >= result {
					return 0
				}
				result, errno = uintptr(m.size), put(t, addr+unsafe.Sizeof(h), m.size)
			}
			if !receives {
				return errno
			}
			h.nameSize, h.controlLen, h.flags = m.Namelen, uintptr(m.Controllen), m.Flags
			return max(errno, v.copyOut(result), t.write(h.name, name), t.write(h.control, control), put(t, addr, h))
		})
	}
	return 0
}
