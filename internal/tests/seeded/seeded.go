// Package seeded makes the property tests of a package try the same cases in every run.
package seeded

import "flag"

// Rapid gives package rapid a fixed seed. RAPID_SEED and -rapid.seed still select another.
func Rapid() {
	seed := flag.Lookup("rapid.seed").Value
	if seed.String() == "0" {
		_ = seed.Set("1") // a valid number
	}
}
