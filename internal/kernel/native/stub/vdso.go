//go:build linux && (amd64 || arm64)

package stub

import (
	"strings"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/native/elf"
)

// A vdso is the smallest shared object in which C libraries and Go find the clock functions.
type vdso struct {
	header    elf.Header
	segments  [2]elf.Segment
	dynamic   [9]elf.Dynamic
	hash      [8]uint32
	symbols   [4]elf.Symbol
	versions  [2]elf.Version
	versionOf [4]uint16
	names     [104]byte
	code      [3][128]byte
}

func newVDSO(code *functions) (v vdso) {
	names := "\x00linux-vdso.so.1\x00" + strings.Join(vdsoFunctions[:], "\x00") + "\x00" + vdsoVersion + "\x00"
	const size, dynamic, dynamicSize = uint64(unsafe.Sizeof(v)), uint64(unsafe.Offsetof(v.dynamic)), uint64(unsafe.Sizeof(v.dynamic))
	v.header = elf.NewHeader(elf.Shared, 0, len(v.segments))
	v.segments = [...]elf.Segment{
		{Type: elf.Load, Flags: elf.Read | elf.Execute, FileSize: size, Size: size, Align: pageSize},
		{Type: elf.DynamicSection, Flags: elf.Read, Offset: dynamic, Addr: dynamic, FileSize: dynamicSize, Size: dynamicSize, Align: 8},
	}
	v.dynamic = [...]elf.Dynamic{
		{Tag: elf.HashTable, Value: uint64(unsafe.Offsetof(v.hash))},
		{Tag: elf.SymbolTable, Value: uint64(unsafe.Offsetof(v.symbols))},
		{Tag: elf.StringTable, Value: uint64(unsafe.Offsetof(v.names))},
		{Tag: elf.StringTableSize, Value: uint64(copy(v.names[:], names))},
		{Tag: elf.ObjectName, Value: 1},
		{Tag: elf.SymbolVersions, Value: uint64(unsafe.Offsetof(v.versionOf))},
		{Tag: elf.Versions, Value: uint64(unsafe.Offsetof(v.versions))},
		{Tag: elf.VersionCount, Value: uint64(len(v.versions))},
		{},
	}
	const ofFile, namesAt = 1, uint32(unsafe.Offsetof(elf.Version{}.Name))
	v.versions = [...]elf.Version{
		{Revision: 1, Flags: ofFile, Index: 1, Names: 1, NamesAt: namesAt, Next: uint32(unsafe.Sizeof(elf.Version{})), Name: 1},
		{Revision: 1, Index: 2, Names: 1, Hash: vdsoVersionHash, NamesAt: namesAt, Name: uint32(strings.Index(names, "LINUX"))},
	}
	v.versionOf = [...]uint16{0, 2, 2, 2}
	// One bucket, whose chain has all symbols but the empty first one.
	v.hash = [...]uint32{1, uint32(len(v.symbols)), 1, 0, 2, 3, 0, 0}
	for i, name := range vdsoFunctions {
		v.code[i] = *code.vdso[i]
		v.symbols[i+1] = elf.Symbol{
			Name: uint32(strings.Index(names, name)), Info: elf.GlobalFunction, Section: 1,
			Value: uint64(unsafe.Offsetof(v.code)) + uint64(i*len(v.code[i])),
		}
	}
	return v
}
