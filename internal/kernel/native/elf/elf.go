// Package elf has the little of ELF that loading a program needs. Package debug/elf would add DWARF
// and its decompressors to every test binary.
package elf

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
)

// A Header is an Elf64_Ehdr.
type Header struct {
	Ident                             [16]byte
	Type, Machine                     uint16
	Version                           uint32
	Entry, SegmentsAt, SectionsAt     uint64
	Flags                             uint32
	Size, SegmentSize, Segments       uint16
	SectionSize, Sections, NamesIndex uint16
}

// A Segment is an Elf64_Phdr.
type Segment struct {
	Type, Flags                                   uint32
	Offset, Addr, Physical, FileSize, Size, Align uint64
}

// A Dynamic is an Elf64_Dyn.
type Dynamic struct{ Tag, Value uint64 }

// A Symbol is an Elf64_Sym.
type Symbol struct {
	Name        uint32
	Info, Other uint8
	Section     uint16
	Value, Size uint64
}

// A Version is an Elf64_Verdef, followed by one Elf64_Verdaux.
type Version struct {
	Revision, Flags, Index, Names uint16
	Hash, NamesAt, Next           uint32
	Name, _                       uint32
}

// File types.
const (
	Executable = 2
	Shared     = 3
)

// Segment types.
const (
	Load           = 1
	DynamicSection = 2
	Interpreter    = 3
	UnwindIndex    = 0x6474e550
	Stack          = 0x6474e551
	RELRO          = 0x6474e552
)

// Segment flags.
const (
	Execute = 1 << iota
	Write
	Read
)

// Tags of the dynamic section.
const (
	HashTable       = 4
	StringTable     = 5
	SymbolTable     = 6
	StringTableSize = 10
	ObjectName      = 14
	SymbolVersions  = 0x6ffffff0
	Versions        = 0x6ffffffc
	VersionCount    = 0x6ffffffd
)

// GlobalFunction is a value of Symbol.Info.
const GlobalFunction = 0x12

// SegmentSize is the size of a Segment.
const SegmentSize = 56

const (
	magic      = "\x7fELF"
	ident      = magic + "\x02\x01\x01" // 64 bits, little-endian, version 1
	headerSize = 64
)

// Values of Header.Machine.
const amd64, arm64 = 62, 183

// machine is that of this program.
func machine() uint16 {
	if runtime.GOARCH == "arm64" {
		return arm64
	}
	return amd64
}

// NewHeader returns the header of a native file in which the segments follow at once.
func NewHeader(fileType uint16, entry uint64, segments int) Header {
	h := Header{Type: fileType, Machine: machine(), Version: 1, Entry: entry, SegmentsAt: headerSize, Size: headerSize, SegmentSize: SegmentSize, Segments: uint16(segments)}
	copy(h.Ident[:], ident)
	return h
}

// A File is an executable or a shared object for this architecture.
type File struct {
	Header   Header
	Segments []Segment
}

// ErrFormat is the error for a file that is not a complete ELF executable.
var ErrFormat = errors.New("not an ELF executable")

// An ArchitectureError reports a file for another architecture.
type ArchitectureError struct{ Machine uint16 }

func (e *ArchitectureError) Error() string {
	name, known := map[uint16]string{3: "386", 21: "ppc64", 22: "s390x", 40: "arm", amd64: "amd64", arm64: "arm64", 243: "riscv"}[e.Machine]
	if !known {
		name = fmt.Sprint("ELF machine ", e.Machine)
	} else if e.Machine == machine() {
		name = "another ABI"
	}
	return "a program for " + name + " instead of " + runtime.GOARCH
}

// Parse reads the headers of a file of the given size.
func Parse(r io.ReaderAt, size int64) (*File, error) {
	var f File
	h := &f.Header
	switch err := binary.Read(io.NewSectionReader(r, 0, size), binary.LittleEndian, h); {
	case err != nil || !bytes.HasPrefix(h.Ident[:], []byte(magic)):
		return nil, ErrFormat
	case h.Machine != machine() || !bytes.HasPrefix(h.Ident[:], []byte(ident)):
		return nil, &ArchitectureError{h.Machine}
	case h.Type != Executable && h.Type != Shared || h.SegmentSize != SegmentSize || h.SegmentsAt > uint64(size):
		return nil, ErrFormat
	}
	f.Segments = make([]Segment, h.Segments)
	if binary.Read(io.NewSectionReader(r, int64(h.SegmentsAt), size), binary.LittleEndian, f.Segments) != nil {
		return nil, ErrFormat
	}
	for _, s := range f.Segments {
		if s.Offset > uint64(size) || s.FileSize > uint64(size)-s.Offset || s.Type == Load && s.FileSize > s.Size {
			return nil, ErrFormat
		}
	}
	return &f, nil
}

// Find returns the first segment of a type, or nil.
func (f *File) Find(segmentType uint32) *Segment {
	for i, s := range f.Segments {
		if s.Type == segmentType {
			return &f.Segments[i]
		}
	}
	return nil
}

// A Range is a range of addresses.
type Range struct{ Start, End uint64 }

// Functions returns the functions that have unwind information, in order. Content is the whole file.
// The result is nil unless the tables have the encoding that all common linkers use.
func (f *File) Functions(content []byte) (list []Range) {
	const encoding = "\x01\x1b\x03\x3b" // version 1, and 32-bit relative addresses
	index := f.Find(UnwindIndex)
	if index == nil {
		return nil
	}
	table := content[index.Offset:][:index.FileSize]
	if len(table) < 12 || string(table[:4]) != encoding {
		return nil
	}
	word := func(b []byte) uint64 { return uint64(int32(binary.LittleEndian.Uint32(b))) }
	count := word(table[8:])
	for table = table[12:]; len(table) >= 8 && uint64(len(list)) < count; table = table[8:] {
		start, entryAddr := index.Addr+word(table), index.Addr+word(table[4:])
		entry := f.at(content, entryAddr)
		if len(entry) < 16 || entryAddr+8+word(entry[8:]) != start {
			return nil
		}
		list = append(list, Range{start, start + uint64(binary.LittleEndian.Uint32(entry[12:]))})
	}
	return list
}

// at returns the rest of the segment from an address on.
func (f *File) at(content []byte, addr uint64) []byte {
	for _, s := range f.Segments {
		if s.Type == Load && addr-s.Addr < s.FileSize {
			return content[s.Offset:][addr-s.Addr : s.FileSize]
		}
	}
	return nil
}

// Bytes returns the content of a range, as far as its segment reaches.
func (f *File) Bytes(content []byte, r Range) []byte {
	b := f.at(content, r.Start)
	return b[:min(uint64(len(b)), r.End-r.Start)]
}

// A section is an Elf64_Shdr.
type section struct {
	Name, Type                uint32
	Flags, Addr, Offset, Size uint64
	Link, Info                uint32
	Align, EntrySize          uint64
}

const sectionSize = 64

// CodeSections returns the sections that hold instructions, or nil if the file has no such table.
func (f *File) CodeSections(content []byte) (list []Range) {
	const loadedCode = 2 | 4 // SHF_ALLOC, SHF_EXECINSTR
	sections := make([]section, f.Header.Sections)
	table := content[min(f.Header.SectionsAt, uint64(len(content))):]
	if _, err := binary.Decode(table, binary.LittleEndian, sections); err != nil || f.Header.SectionSize != sectionSize {
		return nil
	}
	for _, s := range sections {
		if s.Flags&loadedCode == loadedCode {
			list = append(list, Range{s.Addr, s.Addr + s.Size})
		}
	}
	return list
}
