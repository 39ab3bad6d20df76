package calls

import "time"

// The names of the operations of a generated workload.
const (
	CallsOp = "generated calls"
	ReadyOp = "generated check"
)

// A Setup holds what the runs of a test know about its client.
type Setup struct {
	Profile     *Profile // or nil
	Err         error    // why there is no profile, with advice
	Path        string   // of the profile's file
	Command     string   // that calibrates the test
	Calibrating bool     // the run makes one call at a time, and ends before the workload

	Patience time.Duration // for which each call may block, in an experiment of calibration; otherwise 0
}

// A Run connects package autocall to a world. It is used in kernel context, except for Refuse.
type Run struct {
	Setup
	Script *Script // or nil
	Log    *Log

	HasCluster bool // which waits for its nodes to recover; otherwise the check Recovers has to

	InContext map[int]bool // the operations, by their IDs, that are in a call with a context

	Hosts  func() []Host                       // returns all that the world has had
	OnHost func() bool                         // reports whether the caller runs on one of them
	Tally  func(method string, succeeded bool) // counts toward the sweep's list of methods that never succeed
	Refuse func(message string)                // ends the run, since the test or its profile is wrong
}

// A Host has the texts by which a call can name a host.
type Host struct {
	Name, Addr string
	IsDown     bool
	Ports      []uint16 // on which it listens now
}

// A Log is what the generated workload of a run has done.
type Log struct {
	Made   []Made
	Misfit string // a listed call that the client no longer has, or ""

	// These fields are for calibration.
	Methods []string          // of the client and its objects
	Unfit   map[string]string // why a method cannot be called, by its name
	Stale   []Stale
	Sound   int // the number of calls after which the node was last ready
	Unready Unready
}

// Unready is the latest result of the test's check that a node is ready.
type Unready struct {
	Error     string // or "" if it has succeeded
	Blocked   bool   // it has had no response
	HasExited bool   // a host's process has ended
}

// A Stale is an entry of [Method.Works] that does not fit its method.
type Stale struct {
	Method, Arguments string
	Err               error
}
