// Package point defines fault points: the places in a program's work at which faults can be aimed.
//
// A point is a host, an operation and a name that survives edits to the program, such as "kv syncs
// /state.json". The kernel reports each [Call] that uses a disk or the network, and package track
// names it. Chaos aims faults at points, a [Step] scripts one there, and a [Tally] counts them.
package point
