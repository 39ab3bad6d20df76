//go:build linux && (amd64 || arm64)

package native

import (
	byteorder "encoding/binary"
	"path"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
)

// load gives the process a new address space with a program in it, and makes t its main thread.
func (t *thread) load(im *image) {
	p := t.p
	s := &space{real: p.sys.root.NewSpace(), users: 1}
	p.space = s
	p.k.Executed(im.program.node, im.args, im.env)

	bias := t.mapExecutable(im.program, programBase)
	s.heap, s.brk = bias+im.program.end, bias+im.program.end
	entry, linkerBias := bias+uintptr(im.program.Header.Entry), uintptr(0)
	if x := im.interpreter; x != nil {
		linkerBias = t.mapExecutable(x, s.place(x.end-x.start))
		entry = linkerBias + uintptr(x.Header.Entry)
	}
	stack := uintptr(syscall.PROT_READ | syscall.PROT_WRITE)
	if segment := im.program.Find(elf.Stack); segment != nil {
		stack |= protection(segment.Flags)
	}
	s.install(mapping{start: stackTop - stackSize, end: stackTop}, stack)

	t.regs = stub.NewRegisters(entry, t.writeStack(im, bias, linkerBias))
	t.fp, t.tls = slices.Clone(p.sys.root.InitialFP()), 0
	t.altStack, t.handlerFP = stub.Stack{}, nil
	t.setName(path.Base(im.name))
}

func protection(flags uint32) (prot uintptr) {
	for i, bit := range [...]uintptr{syscall.PROT_EXEC, syscall.PROT_WRITE, syscall.PROT_READ} {
		if flags>>i&1 != 0 {
			prot |= bit
		}
	}
	return prot
}

// mapExecutable maps the segments of x, at base if it is relocatable, and returns the difference to
// the addresses in the file.
func (t *thread) mapExecutable(x *executable, base uintptr) (bias uintptr) {
	if x.Header.Type == elf.Shared {
		bias = base - x.start
	}
	s := t.p.space
	for _, segment := range x.Segments {
		if segment.Type != elf.Load {
			continue
		}
		addr, prot := bias+uintptr(segment.Addr), protection(segment.Flags)
		start, dataEnd, end := addr&^(pageSize-1), addr+uintptr(segment.FileSize), pageUp(addr+uintptr(segment.Size))
		if segment.FileSize > 0 {
			m := mapping{start: start, end: pageUp(dataEnd)}
			if t.p.sys.back(&m, x.node, uintptr(segment.Offset)&^(pageSize-1)) != 0 {
				return bias // the run has been stopped
			}
			m.role = roleOf(m.file, prot)
			s.install(m, prot)
			if start = m.end; segment.Size > segment.FileSize {
				_ = t.write(dataEnd, make([]byte, m.end-dataEnd)) // Linux too skips a read-only segment
			}
		}
		if start < end {
			s.install(mapping{start: start, end: end}, prot)
		}
	}
	return bias
}

// writeStack writes the arguments, the environment and the auxiliary vector as the ABI specifies,
// and returns the stack pointer.
func (t *thread) writeStack(im *image, bias, linkerBias uintptr) uintptr {
	const randomSize = 16
	all := slices.Concat(im.args, im.env, []string{im.name, platform})
	size := uintptr(randomSize + 8)
	for _, s := range all {
		size += uintptr(len(s) + 1)
	}
	random := (stackTop - size) &^ 15
	data := make([]byte, randomSize)
	t.p.k.Random(data)
	var addresses []uintptr
	for _, s := range all {
		addresses = append(addresses, random+uintptr(len(data)))
		data = append(append(data, s...), 0)
	}
	argv, env, rest := addresses[:len(im.args)], addresses[len(im.args):][:len(im.env)], addresses[len(all)-2:]

	const (
		atHeaders, atHeaderSize, atHeaderCount, atPageSize, atBase, atFlags, atEntry = 3, 4, 5, 6, 7, 8, 9
		atUID, atEUID, atGID, atEGID, atPlatform, atFeatures, atTicks                = 11, 12, 13, 14, 15, 16, 17
		atSecure, atRandom, atName, atVDSO                                           = 23, 25, 31, 33
	)
	x := im.program
	uid, euid, gid, egid := t.p.k.IDs()
	words := slices.Concat([]uintptr{uintptr(len(argv))}, argv, []uintptr{0}, env, []uintptr{0,
		atVDSO, stub.VDSO, atFeatures, cpuFeatures, atPageSize, pageSize, atTicks, 100,
		atHeaders, bias + x.headers(), atHeaderSize, elf.SegmentSize, atHeaderCount, uintptr(len(x.Segments)),
		atBase, linkerBias, atFlags, 0, atEntry, bias + uintptr(x.Header.Entry),
		atUID, uintptr(uid), atEUID, uintptr(euid), atGID, uintptr(gid), atEGID, uintptr(egid),
		atSecure, 0, atRandom, random, atName, rest[0], atPlatform, rest[1], 0, 0,
	})
	var table []byte
	for _, word := range words {
		table = byteorder.LittleEndian.AppendUint64(table, uint64(word))
	}
	table = append(table, make([]byte, len(table)%16)...)
	sp := random - uintptr(len(table))
	_ = t.write(sp, append(table, data...)) // open has checked that it fits
	return sp
}

// headers returns the address of the program headers, before relocation.
func (x *executable) headers() uintptr {
	for _, s := range x.Segments {
		if at := x.Header.SegmentsAt - s.Offset; s.Type == elf.Load && at < s.FileSize {
			return uintptr(s.Addr + at)
		}
	}
	return 0
}
