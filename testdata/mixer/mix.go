// Package mixer is a key derivation with an assembly core, for tests of the cost of computation.
package mixer

// Mix runs all its rounds in one call of assembly.
func Mix(state uint64, rounds int) uint64

// Last returns the last byte of data, in assembly.
func Last(data []byte) byte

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
