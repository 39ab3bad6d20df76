package mixer

import (
	"crypto/sha256"
	"time"
)

// Measure returns the time that some rounds of SHA-256 take.
func Measure(rounds int) time.Duration {
	var sum [sha256.Size]byte
	start := time.Now()
	for range rounds {
		sum = sha256.Sum256(sum[:])
	}
	return time.Since(start)
}
