package elf

import (
	"bytes"
	"encoding/binary"
	"io"
)

// IsGo reports whether the file, which r reads, contains Go's runtime.
func (f *File) IsGo(r io.ReaderAt) bool {
	const maxNames = 1 << 16
	var s section
	at := int64(f.Header.SectionsAt) + int64(f.Header.NamesIndex)*sectionSize
	if f.Header.SectionsAt == 0 || at < 0 || binary.Read(io.NewSectionReader(r, at, sectionSize), binary.LittleEndian, &s) != nil {
		return false
	}
	names := make([]byte, min(s.Size, maxNames))
	n, _ := r.ReadAt(names, int64(s.Offset)) // a short table is still searched
	return bytes.Contains(names[:n], []byte(".go.buildinfo\x00")) || bytes.Contains(names[:n], []byte(".gopclntab\x00"))
}

// The first byte of .gopclntab, by the release that introduced its format.
const (
	go12  = 0xfb
	go116 = 0xfa
	go118 = 0xf0
	go120 = 0xf1
)

// A goHeader is runtime.pcHeader, which starts .gopclntab since Go 1.18.
type goHeader struct {
	Magic                             [8]byte
	Functions, Files, Text            uint64
	Names, Units, FileNames, PCs, Own uint64 // offsets of tables; Own is that of the functions
}

// GoFunctions returns the functions that Go's runtime knows, in order. They have no unwind
// information. Content is the whole file, which may be stripped.
func (f *File) GoFunctions(content []byte) []Range {
	const magic = "\xff\xff\xff\x00\x00\x01\x08" // after a byte for the version
	// Some linkers merge the table into another section, so it is found by its header.
	for _, s := range f.Segments {
		data := content[s.Offset:][:s.FileSize]
		for at := 0; s.Type == Load && at < len(data); at++ {
			i := bytes.Index(data[at+1:], []byte(magic))
			if i < 0 {
				break
			}
			at += i
			var list []Range
			switch addr := s.Addr + uint64(at); data[at] {
			case go118, go120:
				list = f.goFunctionsAt(content, addr)
			case go12, go116:
				list = f.oldGoFunctionsAt(content, addr)
			}
			if list != nil {
				return list
			}
		}
	}
	return nil
}

// goFunctionsAt decodes the table at an address, or returns nil if the runtime does not use it.
func (f *File) goFunctionsAt(content []byte, addr uint64) []Range {
	var h goHeader
	table := f.at(content, addr)
	if _, err := binary.Decode(table, binary.LittleEndian, &h); err != nil || h.Own > uint64(len(table)) {
		return nil
	}
	// Each entry has two 32-bit words, and the last one marks the end of the code.
	if table = table[h.Own:]; h.Functions >= uint64(len(table))/8 {
		return nil
	}
	offset := func(i uint64) uint64 { return uint64(binary.LittleEndian.Uint32(table[8*i:])) }
	first, last, ok := f.goCode(content, addr, addr+h.Names)
	if !ok || last-first != offset(h.Functions)-offset(0) {
		return nil
	}
	list := make([]Range, h.Functions)
	for i := range h.Functions {
		if list[i] = (Range{first + offset(i) - offset(0), first + offset(i+1) - offset(0)}); list[i].End < list[i].Start {
			return nil
		}
	}
	return list
}

// oldGoFunctionsAt is goFunctionsAt for releases before Go 1.18, whose tables have addresses instead
// of offsets. It returns nil if those await relocation.
func (f *File) oldGoFunctionsAt(content []byte, addr uint64) []Range {
	const headerSize, ownAt = 64, 56 // of Go 1.16
	word := binary.LittleEndian.Uint64
	table := f.at(content, addr)
	if len(table) < headerSize || !bytes.Contains(content, binary.LittleEndian.AppendUint64(nil, addr)) {
		return nil
	}
	count, own := word(table[8:]), uint64(16)
	if table[0] == go116 {
		own = min(word(table[ownAt:]), uint64(len(table)))
	}
	if table = table[own:]; count >= uint64(len(table))/16 {
		return nil
	}
	list := make([]Range, count)
	for i := range list {
		if list[i] = (Range{word(table[16*i:]), word(table[16*i+16:])}); list[i].Start == 0 || list[i].End < list[i].Start {
			return nil
		}
	}
	return list
}

// goCode returns the fields minpc and maxpc of the runtime.moduledata that starts with the two
// addresses. The header's own address of the code is zero since Go 1.26.
func (f *File) goCode(content []byte, header, names uint64) (first, last uint64, ok bool) {
	const minPC, maxPC, relative = 20 * 8, 21 * 8, 8 // R_X86_64_RELATIVE
	words := func(a, b uint64) []byte {
		return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(nil, a), b)
	}
	if i := bytes.Index(content, words(header, names)); i >= 0 && i+maxPC+8 <= len(content) {
		return binary.LittleEndian.Uint64(content[i+minPC:]), binary.LittleEndian.Uint64(content[i+maxPC:]), true
	}
	// A position-independent file may have its pointers only in relocations: place, type and value.
	i := bytes.Index(content, words(relative, header))
	if i < 8 {
		return 0, 0, false
	}
	field := func(offset uint64) uint64 {
		j := bytes.Index(content, words(binary.LittleEndian.Uint64(content[i-8:])+offset, relative))
		if j < 0 || j+24 > len(content) {
			return 0
		}
		return binary.LittleEndian.Uint64(content[j+16:])
	}
	first, last = field(minPC), field(maxPC)
	return first, last, first != 0
}
