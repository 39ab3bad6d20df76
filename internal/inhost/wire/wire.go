// Package wire defines the JSON messages between dst hunt and package inhost in a test binary.
package wire

import (
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/service"
)

// Variable is the environment variable that holds the [Request]. Conformance runs have none.
const Variable = "DST_HUNT"

// LongStall is the bound on stalls in some seeds, unless the user has chosen one.
const LongStall = 250 * time.Millisecond

// A Request says how to run the tests.
type Request struct {
	List    bool   // send the names of the tests and exit
	Module  string // the directory of the module under test
	Pattern string // for -test.run
	Shuffle bool
	Order   uint64       // for -test.shuffle; 0 means the seed
	Skip    string       // for -test.skip
	Focus   string       // the only case whose failure fails the seed, or "" for all
	Stalls  trial.Stalls // if not set, the default bound applies
	Record  bool         // the Facts list the connections of the tests

	Args    []string       // further arguments of the tests
	Env     []string       // further variables of the host, as NAME=value
	Timeout time.Duration  // the value of -test.timeout in Args, if any
	Trees   []string       // real directories that the host can read
	Copies  []service.Copy // which take precedence over Trees
	RaceLog string         // log_path of the race detector
	With    With
	Faults  *Faults // or nil
	Answers string  // the file that holds the [Answers] as JSON, or ""

	Variants []Variant // if there are any, seed n of the sweep runs the nth, under FaultSeed

	Package, Test, Rerun string // for reports
}

// A Line is a line of the results stream: an entry of the sweep, or one that inhost adds.
type Line struct {
	report.Entry
	Tests []string `json:",omitzero"`  // all in the binary; sent first
	Query *Query   `json:",omitempty"` // the last line, if there is one
	Facts *Facts   // about the running seed, unless it crashes the test binary

	Loading bool           `json:",omitempty"` // the process begins to load or build a cached directory
	Loaded  *time.Duration `json:",omitempty"` // it has done so, in this real time
}

// Facts describe the state in which the tests of one seed ended.
type Facts struct {
	Cases        []Case
	Races        []Case // one for each report of the race detector
	LeaksChecked bool
	Leaks        []event.Failure
	Unset        []string   // environment variables that the tests read and the host lacks
	LongStalls   bool       `json:",omitempty"` // the bound on stalls was LongStall
	Start        time.Time  // by the wall clock
	Crossing     bool       `json:",omitempty"` // the start time put a [trial.Crossing] next to a reading of the clock
	Ordinary     bool       `json:",omitempty"` // the tests call C, so they ran in an ordinary executable
	CountsAllocs bool       `json:",omitempty"` // a test has called testing.AllocsPerRun
	InitExit     string     // the exit status and last output, if the process ended during initialization
	Aftermath    *Aftermath `json:",omitempty"` // if the request has Faults
	Notes

	Connections []protocol.Transcript `json:",omitempty"` // of test code to its own host, if recorded
}

// A Case is the result of a test, a subtest or a Ginkgo spec, regardless of its own subtests.
// If it has neither passed nor failed, it was skipped or did not end.
type Case struct {
	Name    string         // starts with the top-level test
	Passed  bool           `json:",omitempty"`
	Failure *event.Failure `json:",omitempty"` // the first
	Former  *event.Failure `json:",omitempty"` // as earlier releases reported it, if that differs
	Fatal   bool           `json:",omitempty"` // the process ended during the case
}
