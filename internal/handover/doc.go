// Package handover makes go test -tags dst run simulations. That command builds an ordinary test
// binary. The binary replaces itself with the dst command of its own module, which builds the same
// tests for simulation and runs them with the same arguments.
//
// The package imports little more than os. Go initializes it as soon as os is ready, and so before any
// package that imports fmt, strings or net. Another import may let more of the user's initializers
// run in the ordinary binary.
package handover

// Verb is the first argument of the dst command. The path of the ordinary binary and its arguments follow.
const Verb = "take-over"

// JSONFlag is among the arguments of a test binary under go test -json.
const JSONFlag = "-test.v=test2json"

// Warning then begins each line on standard error that is no error. Readers of the JSON, such as gotestsum,
// take any other line for a failed build.
const Warning = "warning: "
