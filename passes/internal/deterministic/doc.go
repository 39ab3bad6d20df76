// Package deterministic defines the Analyzer under whose name dstvet reports the findings that only
// an analysis of the whole module has.
//
// # Analyzer deterministic
//
// deterministic: report what else differs from run to run in code that must not
//
// A root is a function that must be deterministic. Dstvet knows the state machines of hashicorp/raft
// and Dragonboat, ABCI applications, and functions that take the context of a workflow or of the
// Cosmos SDK. A directive marks any other function, the methods of a type, or a package:
//
//	//dst:deterministic
//	func (m *Machine) Apply(e Entry)
//
// In the code that a root reaches, the analyzer reports select statements, the order of goroutines,
// timeouts, the time zone, the environment, process IDs, addresses, temporary names and the network.
// It also reports the clock and randomness where they come through a variable or from another package
// of the module.
//
// That needs the whole module. Under go vet and golangci-lint, which see one package at a time, the
// analyzer reports only a directive that marks nothing.
package deterministic
