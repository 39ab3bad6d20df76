// Package benchmarks measures whole simulated worlds. See README.md for the commands.
package benchmarks
