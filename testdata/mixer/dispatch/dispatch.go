// Package dispatch has assembly and detects the features of the CPU, so only some machines run its Go code.
package dispatch

import (
	"crypto/sha256"

	"golang.org/x/sys/cpu"
)

// Vectorized reports whether a real package would use its assembly.
var Vectorized = cpu.X86.HasAVX2

// Portable is what a CPU without those features would run.
func Portable(rounds int) uint64 {
	state := uint64(1)
	for range rounds {
		state = state*state + 1
	}
	return state
}

// Digest hashes data in one call of the standard library.
func Digest(data []byte) [sha256.Size]byte { return sha256.Sum256(data) }
