// Package secret keeps the secrets that hosts are given out of all that dst prints and writes.
//
// Whoever gives a host a variable, an argument or a file adds it here, and all output passes through
// the resulting [Known] set. Only output is filtered, so a simulation is not affected.
package secret
