package x86

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Opcodes.
const (
	opMoveToEAX = 0xb8
	opJump      = 0xe9
	opShortJump = 0xeb
)

const (
	systemCall = "\x0f\x05"
	jumpLength = 5
)

// Redirect changes the SYSCALL instructions of code into jumps to the address target, and returns
// their number. At target, RCX holds the address after the instruction, and R11 is undefined. All
// other registers and the flags are unchanged. The functions must be sorted.
//
// A SYSCALL has room only for a short jump, so the rest of the path is written into the padding
// that aligns other code. Every instruction keeps its address, and the code stays position
// independent. Redirect skips a SYSCALL for which it finds no room.
func Redirect(code []byte, functions []Function, target uint64) (changed int) {
	var layouts []layout
	for i, f := range functions {
		if bytes.Contains(code[f.Start:f.End], []byte(systemCall)) {
			if l := inspect(code, functions, i); len(l.calls) > 0 {
				layouts = append(layouts, l)
			}
		}
	}
	if len(layouts) == 0 {
		return 0
	}
	r := &redirector{code: code, functions: functions, gaps: map[int][]gap{}}
	for _, l := range layouts {
		r.gaps[l.function] = l.gaps
	}
	// MOV $target, R11; JMP *R11
	common := r.emit(append(binary.LittleEndian.AppendUint64([]byte{0x49, 0xbb}, target), 0x41, 0xff, 0xe3))
	// Short jumps have little choice of gaps, so they choose first.
	var paths []path
	for _, l := range layouts {
		for _, c := range l.calls {
			paths = append(paths, path{c, r.near(l.function, c)})
		}
	}
	for _, p := range paths {
		if common >= 0 && r.connect(p, common) {
			changed++
		}
	}
	return changed
}

// A site is a SYSCALL instruction.
type site struct {
	at        int
	afterMove bool // it follows MOV $number, EAX, which has room for a long jump
}

// A path is a site with the room for a long jump that a short one can reach, or -1.
type path struct {
	site
	hop int
}

// A gap is a range of offsets that is never executed.
type gap struct{ start, end int }

type redirector struct {
	code      []byte
	functions []Function
	gaps      map[int][]gap // what is left of them, by the index of the function
	full      int           // the functions before this one have no gap for emit
}

// take returns room for size bytes that starts between first and last, or -1.
func (r *redirector) take(function, size, first, last int) int {
	if _, known := r.gaps[function]; !known {
		r.gaps[function] = inspect(r.code, r.functions, function).gaps
	}
	for i, g := range r.gaps[function] {
		if g.end-g.start >= size && g.start >= first && g.start <= last {
			r.gaps[function][i].start += size
			return g.start
		}
	}
	return -1
}

// near reserves the hop of a site, if it needs one.
func (r *redirector) near(function int, c site) int {
	const neighbors = 4
	next := c.at + len(systemCall)
	for i := max(function-neighbors, 0); !c.afterMove && i < min(function+neighbors, len(r.functions)); i++ {
		if at := r.take(i, jumpLength, next-128, next+127); at >= 0 {
			return at
		}
	}
	return -1
}

// emit writes instructions into any gap, and returns their offset or -1.
func (r *redirector) emit(instructions []byte) int {
	for ; r.full < len(r.functions); r.full++ {
		if at := r.take(r.full, len(instructions), 0, len(r.code)); at >= 0 {
			copy(r.code[at:], instructions)
			return at
		}
	}
	return -1
}

// link sets the 32-bit displacement of the instruction that ends at end.
func (r *redirector) link(end, to int) {
	binary.LittleEndian.PutUint32(r.code[end-4:], uint32(to-end))
}

func (r *redirector) jump(from, to int) {
	r.code[from] = opJump
	r.link(from+jumpLength, to)
}

// connect leads a site to the offset common, and reports whether there was room.
func (r *redirector) connect(p path, common int) bool {
	if !p.afterMove && p.hop < 0 {
		return false
	}
	const leaLength = 7
	next := p.at + len(systemCall)
	thunk := r.emit([]byte{0x48, 0x8d, 0x0d, leaLength + jumpLength - 1: 0}) // LEA next(IP), RCX; JMP common
	if thunk < 0 {
		return false
	}
	r.link(thunk+leaLength, next)
	r.jump(thunk+leaLength, common)
	if !p.afterMove {
		r.jump(p.hop, thunk)
		r.code[p.at], r.code[p.at+1] = opShortJump, byte(p.hop-next)
		return true
	}
	// The SYSCALL stays, for a branch that skips the MOV and for a restarted call.
	move := p.at - jumpLength
	moved := r.emit(slices.Concat(r.code[move:p.at], make([]byte, jumpLength)))
	if moved >= 0 {
		r.jump(moved+jumpLength, thunk)
		r.jump(move, moved)
	}
	return moved >= 0
}
