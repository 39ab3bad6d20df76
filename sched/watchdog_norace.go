//go:build !race

package sched

// slowdown is 1 without the race detector.
const slowdown = 1
