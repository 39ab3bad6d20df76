package x86

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"
)

const testTarget = 0x6000_0000_0400

// follow executes the instructions that Redirect writes, from an offset to the jump out of the code.
// It returns EAX, RCX and R11, or ok false at any other instruction.
func follow(code []byte, at int) (eax uint32, rcx int, r11 uint64, ok bool) {
	for range 10 {
		length, _ := decode(code[at:])
		inst := code[at : at+length]
		at += length
		switch {
		case inst[0] == opJump || inst[0] == opShortJump:
			displacement, _ := branch(inst)
			at += displacement
		case inst[0] == opMoveToEAX:
			eax = binary.LittleEndian.Uint32(inst[1:])
		case bytes.HasPrefix(inst, []byte{0x48, 0x8d, 0x0d}):
			rcx = at + int(int32(binary.LittleEndian.Uint32(inst[3:])))
		case bytes.HasPrefix(inst, []byte{0x49, 0xbb}):
			r11 = binary.LittleEndian.Uint64(inst[2:])
		default:
			return eax, rcx, r11, bytes.Equal(inst, []byte{0x41, 0xff, 0xe3})
		}
	}
	return 0, 0, 0, false
}

func TestRedirect(t *testing.T) {
	const nop5 = " 0f1f440000 "
	for _, c := range []struct {
		name, function, after string
		entry, next           int // where the call starts and continues, or 0 if it must stay
		eax                   uint32
	}{
		{"after a MOV", "90 b8 27000000 0f05 c3", "", 1, 8, 0x27},
		{"with padding in the function", "31c0 0f05 c3" + nop5 + "c3", "", 2, 4, 0},
		{"with padding after the function", "31c0 0f05 c3", nop5, 2, 4, 0},
		{"with INT3 as padding", "31c0 0f05 c3 cccccccccc", "", 2, 4, 0},
		{name: "without room", function: "31c0 0f05 c3 90909090"},
		{name: "with padding that is executed", function: "31c0 0f05" + nop5 + "c3"},
		{name: "with padding that a branch enters", function: "0f05 7401 c3" + nop5 + "c3"},
		{name: "with a jump table", function: "0f05 ffe0" + nop5 + "c3"},
		{name: "falling into the next function", function: "31c0 0f05", after: nop5},
		{name: "before unknown code", function: "31c0 0f05 c3", after: nop5 + "31c0 c3"},
		{name: "returning from a signal handler", function: "48c7c0 0f000000 0f05 c3" + nop5},
		{name: "inside an immediate", function: "b8 0f050000 c3" + nop5},
		{name: "in a function with data", function: "b8 27000000 0f05 c3 06"},
	} {
		// Distant functions have the room for the rest of the path.
		text := code(t, c.function)
		functions := []Function{{0, len(text)}}
		text = append(text, code(t, c.after)...)
		for range 4 {
			functions = append(functions, Function{len(text), len(text) + 201})
			text = append(append(text, bytes.Repeat([]byte{0x50}, 200)...), code(t, "c3"+nop5+nop5+nop5)...)
		}
		original := bytes.Clone(text)
		changed := Redirect(text, functions, testTarget)
		if own := functions[1].Start; c.next == 0 {
			if changed != 0 || !bytes.Equal(text[:own], original[:own]) {
				t.Errorf("%s: %d calls changed, to % x", c.name, changed, text[:own])
			}
		} else if eax, rcx, r11, ok := follow(text, c.entry); changed != 1 || !ok || eax != c.eax || rcx != c.next || r11 != testTarget {
			t.Errorf("%s: %d calls changed; left %v with EAX %#x, RCX %d and R11 %#x", c.name, changed, ok, eax, rcx, r11)
		}
	}
}

// An executable can have two tables of functions.
func TestRedirectSkipsOverlappingFunctions(t *testing.T) {
	original := bytes.Repeat(code(t, "b8 27000000 0f05 c3"+strings.Repeat("cc", 56)), 3)
	text := bytes.Clone(original)
	Redirect(text, []Function{{0, 8}, {0, 8}, {64, 72}, {128, 136}}, testTarget)
	if !bytes.Equal(text[:64], original[:64]) {
		t.Errorf("the function has changed to % x", text[:64])
	}
	if _, next, _, ok := follow(text, 64); !ok || next != 71 {
		t.Errorf("the next function's call continues at %d, want 71", next)
	}
}
