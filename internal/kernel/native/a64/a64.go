// Package a64 describes the simulated arm64 CPU, and finds the instructions that would show the real
// one.
package a64

import "encoding/binary"

// Length is that of every instruction.
const Length = 4

// Features is AT_HWCAP: floating point, Advanced SIMD, AES, PMULL, SHA-1, SHA-2 and CRC-32. Libraries
// therefore select the same code on every real CPU, and use neither SVE nor RNDR.
const Features = 1<<0 | 1<<1 | 1<<3 | 1<<4 | 1<<5 | 1<<6 | 1<<7

// A Kind classifies instructions.
type Kind uint8

// The kinds.
const (
	Other    Kind = iota
	Counter       // reads the counter
	Constant      // reads a register that describes the CPU
	Spin          // is a step of a busy wait
)

// An Instruction is one that the simulator emulates.
type Instruction struct {
	Kind     Kind
	Register int    // that it sets; 31 discards the value
	Value    uint64 // of a Constant
}

// Encodings. Those of MRS have zero in the bits of the destination.
const (
	destination = 0x1f

	identification, identificationMask = 0xd5380000, 0xfffff000 // MIDR_EL1 and the registers of features
	cacheType                          = 0xd53b0020             // CTR_EL0
	zeroingBlock                       = 0xd53b00e0             // DCZID_EL0
	random, reseededRandom             = 0xd53b2400, 0xd53b2420 // RNDR, RNDRRS
	frequency                          = 0xd53be000             // CNTFRQ_EL0

	moveZero = 0xd2800000 // MOVZ
)

// emulated lists the instructions by their index in a patch, without those of identification.
var emulated = [...]struct {
	encoding uint32
	kind     Kind
	value    uint64
}{
	{0xd53be020, Counter, 0}, // CNTPCT_EL0
	{0xd53be040, Counter, 0}, // CNTVCT_EL0
	{0xd53be0a0, Counter, 0}, // CNTPCTSS_EL0
	{0xd53be0c0, Counter, 0}, // CNTVCTSS_EL0
	{frequency, Constant, 1e9},
	// Lines of 64 bytes, and caches that need maintenance. That suits every real CPU.
	{cacheType, Constant, 0x8444c004},
	{0xd503203f, Spin, 0}, // YIELD
	{0xd503205f, Spin, 0}, // WFE
	{0xd5033fdf, Spin, 0}, // ISB, which the fault replaces as a barrier
}

// A patch is UDF, whose 16 bits have a tag, an index and the destination.
const (
	tagMask, emulatedTag, identificationTag = 0xfffff000, 0x6000, 0x7000
	indexShift                              = 5
)

// describe returns a register of identification, given its CRm and then one octal digit for op2.
func describe(index uint32) uint64 {
	switch index {
	case 0o00: // MIDR_EL1: a Cortex-A72, which has exactly the Features
		return 0x410fd083
	case 0o05: // MPIDR_EL1
		return 1 << 31
	case 0o40: // ID_AA64PFR0_EL1
		return 0x11
	case 0o60: // ID_AA64ISAR0_EL1
		return 0x11120
	}
	return 0
}

// replacement returns what stands for an instruction in patched code.
func replacement(word uint32) uint32 {
	register := word & destination
	switch {
	case word>>22 != 0xd5000000>>22: // no system instruction
		return word
	case word&identificationMask == identification:
		return identificationTag | word&^identificationMask
	case word-register == zeroingBlock: // memset reads it too often for a fault
		const prohibited = 1<<4 | 4
		return moveZero | prohibited<<5 | register
	case word-register == random || word-register == reseededRandom:
		return 0 // undefined, as on a CPU without them
	}
	for i, e := range &emulated {
		if word == e.encoding || e.kind != Spin && word-register == e.encoding {
			return emulatedTag | uint32(i)<<indexShift | register
		}
	}
	return word
}

// Patch makes the emulated instructions in code fault, and reports whether there were any. Code must
// start at an instruction.
func Patch(code []byte) (changed bool) {
	for ; len(code) >= Length; code = code[Length:] {
		word := binary.LittleEndian.Uint32(code)
		if patched := replacement(word); patched != word {
			binary.LittleEndian.PutUint32(code, patched)
			changed = true
		}
	}
	return changed
}

// Identify returns the instruction in a word, whether it is patched or not.
func Identify(word uint32) Instruction {
	word = replacement(word)
	index, register := word&^tagMask>>indexShift, int(word&destination)
	switch {
	case word&tagMask == identificationTag:
		return Instruction{Constant, register, describe(index)}
	case word&tagMask == emulatedTag && int(index) < len(emulated):
		return Instruction{emulated[index].kind, register, emulated[index].value}
	}
	return Instruction{}
}
