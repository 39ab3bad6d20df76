// Package mixer is a key derivation with an assembly core, for tests of the cost of computation.
package mixer

import "crypto/sha256"

// Mix runs all its rounds in one call of assembly.
func Mix(state uint64, rounds int) uint64

// Params are the settings of Derive.
type Params struct{ Rounds int }

// Derive calls assembly once for each round.
func (p Params) Derive() uint64 {
	state := uint64(0x9e3779b97f4a7c15)
	for range p.Rounds {
		state = Mix(state, 16)
	}
	return state
}

// Portable is what a CPU without the assembly would run.
func Portable(rounds int) uint64 {
	state := uint64(1)
	for i := 0; i < rounds; i++ {
		state = state*state + 1
	}
	return state
}

// Digest hashes data in one call of the standard library.
func Digest(data []byte) [sha256.Size]byte { return sha256.Sum256(data) }
