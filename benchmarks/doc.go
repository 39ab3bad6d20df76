// Package benchmarks measures whole simulated worlds. See docs/performance.md for the commands.
package benchmarks
