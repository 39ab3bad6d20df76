// Package globalrand defines an Analyzer that reports randomness which does not follow from
// a seed of the program.
//
// # Analyzer globalrand
//
// globalrand: report randomness that the program does not seed
//
// The top-level functions of math/rand and math/rand/v2 draw from a generator
// that the whole process shares, with a random seed. So do the seeds of
// hash/maphash. A source that is seeded by the clock is different
// in each run:
//
//	rng := rand.New(rand.NewSource(time.Now().UnixNano()))
//
// Each function is reported once. Generators made from a seed that is passed in are not reported,
// nor are functions that take a source, other modules, and crypto/rand, whose keys must differ.
//
// The finding is serious if code that must be deterministic uses the value as data; see
// "dstvet help deterministic". That includes crypto/rand, and a value that another module returns.
//
// In a simulation all of these follow from the seed, so with -sim nothing is reported.
package globalrand
