// Package x86 finds and emulates the amd64 instructions whose results depend on the real machine.
package x86

// A form describes what follows an opcode.
type form = byte

const (
	bare      form = '.'
	invalid   form = 'x'
	modRM     form = 'm'
	modRM8    form = 'B' // ModRM and an 8-bit immediate
	modRM32   form = 'Z' // ModRM and a 16- or 32-bit immediate
	imm8      form = 'b'
	imm16     form = 'w'
	imm24     form = 'e'
	imm32     form = 'z' // 16 bits with an operand size prefix
	imm64     form = 'v' // 16, 32 or 64 bits
	rel32     form = 'j'
	address   form = 'o'
	test8     form = 'g' // ModRM, and an immediate if it selects TEST
	test32    form = 'G'
	prefix    form = 'p'
	rex       form = 'r'
	escape    form = '2'
	escape38  form = '3'
	escape3A  form = 'A'
	extension form = 'V' // VEX, EVEX or XOP
)

// The forms of the opcodes in 64-bit mode, sixteen to a row.
const (
	oneByte = "mmmmbzxxmmmmbzx2" + "mmmmbzxxmmmmbzxx" + "mmmmbzpxmmmmbzpx" + "mmmmbzpxmmmmbzpx" +
		"rrrrrrrrrrrrrrrr" + "................" + "xxVmppppzZbB...." + "bbbbbbbbbbbbbbbb" +
		"BZxBmmmmmmmmmmmV" + "..........x....." + "oooo....bz......" + "bbbbbbbbvvvvvvvv" +
		"BBw.VVBZe.w..bx." + "mmmmxxx.mmmmmmmm" + "bbbbbbbbjjxb...." + "p.pp..gG......mm"
	twoByte = "mmmmx.....x.xm.B" + "mmmmmmmmmmmmmmmm" + "mmmmxxxxmmmmmmmm" + "......x.3xAxxxxx" +
		"mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "BBBBmmm.mmmmmmmm" +
		"jjjjjjjjjjjjjjjj" + "mmmmmmmmmmmmmmmm" + "...mBmmm...mBmmm" + "mmmmmmmmmmBmmmmm" +
		"mmBmBBBm........" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm"
)

const maxLength = 15

// decode returns the length of the instruction at the start of code and of its prefixes. The length
// is 0 if the instruction is invalid or incomplete.
func decode(code []byte) (length, prefixes int) {
	var b [2 * maxLength]byte // padded, so that a truncated instruction needs no checks
	copy(b[:], code)
	wide, short, short32 := false, false, false
	at := 0
	for ; at < maxLength && (oneByte[b[at]] == prefix || oneByte[b[at]] == rex); at++ {
		wide = b[at]&0xf8 == 0x48
		short, short32 = short || b[at] == 0x66, short32 || b[at] == 0x67
	}
	prefixes = at
	f, n := opcode(b[at:])
	at += n
	word := 4
	if short && !wide {
		word = 2
	}
	if f == test8 || f == test32 {
		switch isTest := b[at]>>3&7 < 2; {
		case !isTest:
			f = modRM
		case f == test8:
			f = modRM8
		default:
			f = modRM32
		}
	}
	switch f {
	case bare:
	case modRM:
		at += operand(b[at:])
	case modRM8:
		at += operand(b[at:]) + 1
	case modRM32:
		at += operand(b[at:]) + word
	case imm8:
		at++
	case imm16:
		at += 2
	case imm24:
		at += 3
	case imm32:
		at += word
	case rel32:
		at += 4
	case imm64:
		if at += word; wide {
			at += 4
		}
	case address:
		if at += 8; short32 {
			at -= 4
		}
	default:
		return 0, 0
	}
	if at > min(len(code), maxLength) {
		return 0, 0
	}
	return at, prefixes
}

// opcode returns the form and the length of an opcode, including its escape bytes.
func opcode(b []byte) (form, int) {
	switch f := oneByte[b[0]]; {
	case f == escape && twoByte[b[1]] == escape38:
		return modRM, 3
	case f == escape && twoByte[b[1]] == escape3A:
		return modRM8, 3
	case f == escape:
		return twoByte[b[1]], 2
	case f != extension:
		return f, 1
	}
	table, n := b[1]&0x1f, 4
	switch b[0] {
	case 0xc5:
		table, n = 1, 3
	case 0x62:
		table, n = b[1]&7, 5
	case 0x8f:
		if table < 8 {
			return modRM, 1 // POP
		}
	}
	switch table {
	case 1:
		return twoByte[b[n-1]], n
	case 2, 5, 6, 9:
		return modRM, n
	case 3, 8:
		return modRM8, n
	case 10:
		return modRM32, n
	}
	return invalid, 0
}

// operand returns the length of a ModRM byte with its SIB byte and displacement.
func operand(b []byte) int {
	mod, base, n := b[0]>>6, b[0]&7, 1
	if mod != 3 && base == 4 {
		base, n = b[1]&7, 2
	}
	switch {
	case mod == 1:
		return n + 1
	case mod == 2, mod == 0 && base == 5:
		return n + 4
	}
	return n
}
