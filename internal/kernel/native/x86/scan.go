package x86

import (
	"bytes"
	"slices"
	"sort"
)

// An Instruction is one that the simulator emulates.
type Instruction uint8

// The instructions.
const (
	Other Instruction = iota
	RDTSC
	RDTSCP
	CPUID
	PAUSE
)

var encodings = [...][]byte{RDTSC: {0x0f, 0x31}, RDTSCP: {0x0f, 0x01, 0xf9}, CPUID: {0x0f, 0xa2}, PAUSE: {0xf3, 0x90}}

// Patch replaces the first byte of an instruction to make it raise SIGILL. It is PUSH ES, which
// 64-bit mode lacks.
const Patch = 0x06

// Len returns the length of the instruction.
func (i Instruction) Len() int { return len(encodings[i]) }

// Identify returns the instruction at the start of code, whether it is patched or not.
func Identify(code [3]byte) Instruction {
	for i := RDTSC; i <= PAUSE; i++ {
		if e := encodings[i]; (code[0] == e[0] || code[0] == Patch) && bytes.HasPrefix(code[1:], e[1:]) {
			return i
		}
	}
	return Other
}

// A Function is a range of offsets that holds only instructions.
type Function struct{ Start, End int }

// Scan returns the offsets at which code has emulated instructions. The functions must be sorted.
//
// The same bytes also occur inside other instructions and in data, where a patch would do harm. So
// Scan reports only instructions of functions that it can decode from start to end. If the time
// stamp counter may be read anywhere else, complete is false.
func Scan(code []byte, functions []Function) (sites []int, complete bool) {
	complete = true
	for inst := RDTSC; inst <= PAUSE; inst++ {
		for at := 0; ; at++ {
			i := bytes.Index(code[at:], encodings[inst])
			if i < 0 {
				break
			}
			at += i
			switch classify(code, functions, at) {
			case certain:
				sites = append(sites, at)
			case possible:
				complete = complete && inst != RDTSC && inst != RDTSCP
			}
		}
	}
	slices.Sort(sites)
	return sites, complete
}

// A verdict says whether an instruction starts at an offset.
type verdict uint8

const (
	excluded verdict = iota
	possible
	certain
)

func classify(code []byte, functions []Function, at int) verdict {
	i := sort.Search(len(functions), func(i int) bool { return functions[i].Start > at }) - 1
	switch {
	case len(functions) == 0:
		return possible
	case i >= 0 && at < functions[i].End:
		f := functions[i]
		found, end := sweep(code[:f.End], f.Start, at, f.End)
		if end != f.End {
			return possible
		}
		return found
	}
	// Between functions there are tables, which soon fail to decode, and assembly code that has no
	// unwind information.
	start := 0
	if i >= 0 {
		start = functions[i].End
	}
	found, _ := sweep(code, start, at, at+1)
	return min(found, possible)
}

// sweep decodes from start until it reaches limit or an invalid instruction, and returns what it
// found at target and where it stopped.
func sweep(code []byte, start, target, limit int) (found verdict, end int) {
	for end = start; end < limit; {
		length, prefixes := decode(code[end:])
		switch {
		case length == 0:
			return found, end
		case end == target:
			found = certain
		case end+prefixes == target:
			found = possible
		}
		end += length
	}
	return found, end
}
