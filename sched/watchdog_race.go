//go:build race

package sched

// slowdown is about how many times longer a computation takes under the race detector.
const slowdown = 6
