// Package dropins tests the drop-in functions of simnet, simfs and simtime, on hosts and outside of
// worlds. Beside those packages, the tests would make the go command compile the simulator again
// for each of them.
package dropins
