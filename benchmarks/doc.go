// Package benchmarks measures whole simulated worlds. See docs/measurements.md for the commands.
package benchmarks
