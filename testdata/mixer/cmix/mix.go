// Package cmix is package mixer's core in C.
package cmix

// static unsigned mix(int rounds) {
//	unsigned state = 1;
//	while (rounds-- > 0) state = state * state + 1;
//	return state;
// }
import "C"

// Mix runs all its rounds in one call of C.
//
//dst:ignore escape calling C is its purpose
func Mix(rounds int) uint32 { return uint32(C.mix(C.int(rounds))) }
