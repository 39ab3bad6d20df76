// Package wire defines the JSON messages between dst hunt and package inhost in a test binary.
package wire

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// Variable is the environment variable that holds the [Request]. Conformance runs have none.
const Variable = "DST_HUNT"

// A Request says how to run the tests.
type Request struct {
	List    bool   // send the names of the tests and exit
	Module  string // the directory of the module under test
	Pattern string // for -test.run
	Shuffle bool
	Order   uint64 // for -test.shuffle; 0 means the seed

	Package, Test, Rerun string // for reports
}

// A Line is a line of the results stream: an entry of the sweep, or one that inhost adds.
type Line struct {
	report.Entry
	Tests []string `json:",omitzero"` // all in the binary; sent first
	Facts *Facts   // about the running seed, if its host exits
}

// Facts describe the state in which the tests of one seed ended.
type Facts struct {
	FailedTests  []string
	LeaksChecked bool
	Leaks        []event.Failure
}
