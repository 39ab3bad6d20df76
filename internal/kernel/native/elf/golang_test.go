package elf

import (
	"encoding/binary"
	"slices"
	"testing"
)

// Each file is one segment at base, with two functions.
func TestGoFunctions(t *testing.T) {
	const base, text, magic, relative = 0x400000, 0x500000, 0x08010000ffffff00, 8
	modern := []uint64{magic | go120, 2, 0, 0, 0x48, 0, 0, 0, 72, 0, 0x20, 0x60}
	module := append([]uint64{base, base + 0x48}, []uint64{18: text, text + 0x60}...)
	const moduleAt = base + 0x1000
	for name, c := range map[string]struct {
		words []uint64
		found bool
	}{
		"go1.20":       {slices.Concat(modern, module), true},
		"relocated":    {append(slices.Clip(modern), moduleAt, relative, base, moduleAt+160, relative, text, moduleAt+168, relative, text+0x60), true},
		"embedded":     {modern, false},
		"too long":     {slices.Concat([]uint64{magic | go120, 1 << 62}, modern[2:], module), false},
		"go1.16":       {[]uint64{magic | go116, 2, 0, 0, 0, 0, 0, 64, text, 0, text + 0x20, 0, text + 0x60, base}, true},
		"go1.2":        {[]uint64{magic | go12, 2, text, 0, text + 0x20, 0, text + 0x60, base}, true},
		"old embedded": {[]uint64{magic | go12, 2, text, 0, text + 0x20, 0, text + 0x60, 0}, false},
		"truncated":    {[]uint64{magic | go116, base}, false},
	} {
		content, err := binary.Append(nil, binary.LittleEndian, c.words)
		if err != nil {
			t.Fatal(err)
		}
		f := &File{Segments: []Segment{{Type: Load, Addr: base, FileSize: uint64(len(content))}}}
		var want []Range
		if c.found {
			want = []Range{{text, text + 0x20}, {text + 0x20, text + 0x60}}
		}
		if got := f.GoFunctions(content); !slices.Equal(got, want) {
			t.Errorf("%s: got %x, want %x", name, got, want)
		}
	}
}
