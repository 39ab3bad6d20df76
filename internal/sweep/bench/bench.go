// Package bench lets benchmarks run a world without a sweep, which needs a *testing.T.
package bench

// Run runs body, a func(*dst.World), under one seed and returns its first failure. Package dst
// sets it, so this package cannot name that type.
var Run func(body any, seed uint64, schedule string) error
