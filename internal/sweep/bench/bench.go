// Package bench lets benchmarks and tools run a world without a sweep, which needs a *testing.T.
package bench

import "github.com/dstkit/dst/internal/event/trial"

// Simulate runs body, a func(*dst.World), once under seed 1 or that of how.Reseed. Its hosts may panic.
var Simulate func(body any, how trial.Request) *trial.Outcome

// Run runs body, a func(*dst.World), under one seed and returns its first failure. Package dst
// sets it, so this package cannot name that type.
var Run func(body any, seed uint64, schedule string) error
