package a64

import (
	"encoding/binary"
	"testing"
)

// The encodings are those of the GNU assembler.
func TestInstructions(t *testing.T) {
	for _, tt := range []struct {
		text    string
		word    uint32
		want    Instruction
		becomes uint32 // if it is not emulated
	}{
		{text: "mrs x3, cntvct_el0", word: 0xd53be043, want: Instruction{Counter, 3, 0}},
		{text: "mrs x30, cntpct_el0", word: 0xd53be03e, want: Instruction{Counter, 30, 0}},
		{text: "mrs xzr, cntvctss_el0", word: 0xd53be0df, want: Instruction{Counter, 31, 0}},
		{text: "mrs x0, cntpctss_el0", word: 0xd53be0a0, want: Instruction{Counter, 0, 0}},
		{text: "mrs x1, cntfrq_el0", word: 0xd53be001, want: Instruction{Constant, 1, 1e9}},
		{text: "mrs x2, ctr_el0", word: 0xd53b0022, want: Instruction{Constant, 2, 0x8444c004}},
		{text: "mrs x4, midr_el1", word: 0xd5380004, want: Instruction{Constant, 4, 0x410fd083}},
		{text: "mrs x5, id_aa64isar0_el1", word: 0xd5380605, want: Instruction{Constant, 5, 0x11120}},
		{text: "mrs x6, id_aa64zfr0_el1", word: 0xd5380486, want: Instruction{Constant, 6, 0}},
		{text: "yield", word: 0xd503203f, want: Instruction{Spin, 31, 0}},
		{text: "wfe", word: 0xd503205f, want: Instruction{Spin, 31, 0}},
		{text: "isb", word: 0xd5033fdf, want: Instruction{Spin, 31, 0}},
		{text: "mrs x7, dczid_el0", word: 0xd53b00e7, becomes: 0xd2800287}, // mov x7, #20
		{text: "mrs x8, rndr", word: 0xd53b2408, becomes: 0},
		{text: "mrs x8, rndrrs", word: 0xd53b2428, becomes: 0},
		{text: "mrs x0, tpidr_el0", word: 0xd53bd040, becomes: 0xd53bd040},
		{text: "mrs x0, fpcr", word: 0xd53b4400, becomes: 0xd53b4400},
		{text: "nop", word: 0xd503201f, becomes: 0xd503201f},
		{text: "paciasp", word: 0xd503233f, becomes: 0xd503233f},
		{text: "dmb ish", word: 0xd5033bbf, becomes: 0xd5033bbf},
		{text: "svc 0", word: 0xd4000001, becomes: 0xd4000001},
		{text: "udf 1", word: 1, becomes: 1},
	} {
		code := binary.LittleEndian.AppendUint32(nil, tt.word)
		changed := Patch(code)
		patched := binary.LittleEndian.Uint32(code)
		faults := patched>>16 == 0
		if changed != (patched != tt.word) || tt.want.Kind == Other && patched != tt.becomes || tt.want.Kind != Other && !faults {
			t.Errorf("%s is patched to %#08x, and changed is %v", tt.text, patched, changed)
		}
		if before, after := Identify(tt.word), Identify(patched); before != tt.want || after != tt.want {
			t.Errorf("%s is %v, and %v when patched; want %v", tt.text, before, after, tt.want)
		}
	}
}
