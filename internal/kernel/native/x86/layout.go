package x86

import (
	"encoding/binary"
	"slices"
	"strings"
)

// A layout describes a function and the padding after it.
type layout struct {
	function int // its index
	calls    []site
	gaps     []gap
}

// moveSigreturn is MOV $15, RAX. Unwinders recognize a signal frame by it and the SYSCALL after it.
const moveSigreturn = "\x48\xc7\xc0\x0f\x00\x00\x00"

// inspect returns the layout of a function, which is empty unless the whole function decodes and
// overlaps no neighbor.
//
// A gap is a run of NOP or INT3 instructions that follows a jump or return, and that no branch
// of the function leads into. The targets of an indirect jump are unknown, so a function that has
// one keeps only the gap after its end.
func inspect(code []byte, functions []Function, index int) layout {
	f, limit := functions[index], functions[index].End
	if index+1 < len(functions) {
		limit = functions[index+1].Start
	}
	l := layout{function: index}
	if limit < f.End || index > 0 && functions[index-1].End > f.Start {
		return l
	}
	var (
		targets  []int
		indirect bool
		dead     bool // the previous instruction does not lead to this one
		previous []byte
	)
	for at := f.Start; at < limit; at += len(previous) {
		end := limit
		if at < f.End {
			end = f.End
		}
		length, prefixes := decode(code[at:end])
		if length == 0 && at < f.End {
			return layout{function: index}
		}
		whole, inst := code[at:at+length], code[at+prefixes:at+length]
		switch {
		case length > 0 && dead && isPadding(whole):
			if n := len(l.gaps); n == 0 || l.gaps[n-1].end != at {
				l.gaps = append(l.gaps, gap{at, at})
			}
			l.gaps[len(l.gaps)-1].end += length
		case at >= f.End: // unknown code follows, which may start with the padding
			l.gaps = slices.DeleteFunc(l.gaps, func(g gap) bool { return g.end == at })
			limit = at
		default:
			if string(whole) == systemCall && string(previous) != moveSigreturn {
				l.calls = append(l.calls, site{at, len(previous) == jumpLength && previous[0] == opMoveToEAX})
			}
			if displacement, ok := branch(inst); ok {
				targets = append(targets, at+length+displacement)
			}
			jumpsAnywhere := inst[0] == 0xff && inst[1]>>3&7 == 4
			indirect = indirect || jumpsAnywhere
			dead = jumpsAnywhere || inst[0] == opJump || inst[0] == opShortJump || inst[0] == 0xc3
		}
		previous = whole
	}
	l.gaps = slices.DeleteFunc(l.gaps, func(g gap) bool {
		return indirect && g.end < f.End || slices.ContainsFunc(targets, func(t int) bool { return t >= g.start && t < g.end })
	})
	return l
}

// isPadding reports whether an instruction is one that assemblers use for alignment.
func isPadding(inst []byte) bool {
	s := strings.TrimLeft(string(inst), "\x66\x2e")
	return s == "\x90" || s == "\xcc" || strings.HasPrefix(s, "\x0f\x1f")
}

// branch returns the displacement of a direct jump or call, given without prefixes.
func branch(inst []byte) (displacement int, ok bool) {
	switch op := inst[0]; {
	case op&0xf0 == 0x70, op&0xfc == 0xe0, op == opShortJump:
		return int(int8(inst[1])), true
	case op == 0xe8, op == opJump, op == 0x0f && inst[1]&0xf0 == 0x80:
		return int(int32(binary.LittleEndian.Uint32(inst[len(inst)-4:]))), true
	}
	return 0, false
}
