package wire

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simnet"
)

// Ancestors is how many creators of a goroutine a [Goroutine] lists, if the test binary runs with that
// value of tracebackancestors in GODEBUG.
const Ancestors = 6

// TestCreator is the function that starts the goroutine of a test.
const TestCreator = "testing.(*T).Run"

// Faults requests a run that follows the fault points of the test's process.
type Faults struct {
	Fault    Fault         // to inject; with the zero Fault, the run lists its points
	Deadline time.Duration // virtual time of the world at which the test counts as hung, after a fault
	Patience time.Duration // that goroutines and connections have to end after the test
	Continue bool          // after the fault, t.FailNow returns, so that a test reaches its remaining calls
	Hold     time.Duration // for which the first t.Fail after the fault blocks, as if a timeout were longer
	FindLost time.Duration // virtual time at which goroutines that nothing can wake are marked, or 0

	// MostDatagrams ends the run of a test that keeps sending after the fault of a datagram, which
	// could take long in real time. The test then counts as hung.
	MostDatagrams int

	// SpareSteps may follow the fault. The run then slows down, so that as many more take it to the
	// Deadline. A loop that ends at some time still ends, and one that never does counts as hung.
	SpareSteps uint64

	AtOnce bool // a duplicate follows its original at once: see [Datagram.Final]
}

// FaultSeed is the seed of all runs with [Faults].
const FaultSeed = 1

// A Variant replaces some fields of a [Request], so that one process can make many runs with faults.
type Variant struct {
	Test, Pattern, Skip string
	Faults
}

// A FaultKind is what happens to a call.
type FaultKind string

// The kinds of faults.
const (
	Reset   FaultKind = "reset"  // the connection is reset before the request
	Lost    FaultKind = "lost"   // it is reset when the server is about to respond
	NoSpace FaultKind = "enospc" // a write is short first
	IOError FaultKind = "eio"

	SQLError FaultKind = "sql-error" // a timeout, after which a client must roll back on any server
	Refused  FaultKind = "refused"   // a dial fails with ECONNREFUSED

	Drop      FaultKind = "drop"      // a datagram is lost
	Partition FaultKind = "partition" // so are all later ones between its two addresses
	Replay    FaultKind = "duplicate" // it arrives, and again later
)

var faultKinds = []FaultKind{Reset, Lost, SQLError, Refused, Drop, Partition, Replay, NoSpace, IOError}

// OnDatagram reports whether faults of this kind hit a datagram. No call fails then, and any may be
// waiting for it.
func (k FaultKind) OnDatagram() bool { return k == Drop || k == Partition || k == Replay }

// A Fault is the only fault of a run. It implements [flag.Value].
type Fault struct {
	Call uint64 // among the dials, requests, datagrams and file operations of the test's process, from 1
	Kind FaultKind
}

func (f Fault) String() string { return fmt.Sprintf("%d:%s", f.Call, f.Kind) }

// Set parses the result of String.
func (f *Fault) Set(s string) error {
	number, kind, _ := strings.Cut(s, ":")
	call, err := strconv.ParseUint(number, 10, 64)
	if err != nil || call == 0 || !slices.Contains(faultKinds, FaultKind(kind)) {
		return fmt.Errorf("expected a call's number and one of the faults %v, as in 12:lost, found %q", faultKinds, s)
	}
	*f = Fault{call, FaultKind(kind)}
	return nil
}

// A Point is the first call with a name and a stack, or a dial or datagram that has a [Turn].
type Point struct {
	Call     uint64
	Name     point.Name
	Stack    []event.Frame // in the program
	Visits   int
	Answered bool // the server has responded to that call
	SQL      bool // that call can get an [SQLError]
	Fits     bool // that call needs no space, so it cannot get [NoSpace]

	Turn     Turn
	Nth      int       // among the dials or datagrams of its stack, from 1
	Datagram *Datagram // if the call sends one within the host
}

// A Datagram describes the datagram of a [Point].
type Datagram struct {
	Flow   simnet.Flow
	Reader []event.Frame // the first stack that has read from its flow
	Final  bool          // no later one goes to its address, so the test may end before a late copy
}

// A Turn says why a dial or a datagram is a point. One stack often opens all connections of a pool, or
// sends all messages of a protocol.
type Turn string

// The turns.
const (
	First  Turn = "first" // with its name
	Second Turn = "second"
	Last   Turn = "last"
)

// Stacks and goroutines are sent as the inventory lists them.
type (
	Stack     = inventory.Stack
	Goroutine = inventory.Goroutine
)

// A Descriptor is an open file or socket.
type Descriptor struct {
	Path     string    // of a file
	Peer     string    // the server of a connection
	Opener   Goroutine // at that time
	Reset    bool      // it is an end of the connection that the fault has reset
	Accepted bool      // it is the server's end of a connection
}

// A LockWait is a goroutine that is blocked on a mutex.
type LockWait struct {
	Stack  []event.Frame // in the program
	Locked event.Frame   // where the holder has last called Lock
	Self   bool          // the goroutine is itself the holder
}

// A Hit is the moment of a fault.
type Hit struct {
	Goroutines []Goroutine // of the process; the first has made the call
	Error      string      // the text of the errno, or a part of that of an SQL error

	Kind     FaultKind
	At       time.Duration
	LastSent time.Duration // after the fault of a datagram, when the process last sent one
	LastNear time.Duration // likewise, to or from one of the faulted datagram's addresses

	Later [][]event.Frame // the first distinct stacks of later calls, before any test failed

	Failing  Stack         // that first called t.Fail after the fault; zero if none did
	FailedAt time.Duration // of that call, or else of a panic

	// The request was sent again, and answered, before any test failed.
	Resent    bool
	SameBytes bool
	Resending []Goroutine // of the process when it was sent again; the first has sent it
}

// An Ending says how the tests of a run with [Faults] ended.
type Ending string

// The endings. It is empty if something else has ended the run, such as a resource limit.
const (
	Returned Ending = "returned"
	Hung     Ending = "hung"
	Panicked Ending = "panicked"
	Exited   Ending = "exited" // before its remains were listed
)

// An Aftermath is the result of a run with [Faults].
type Aftermath struct {
	Points []Point // only without a fault
	Hit    *Hit    // nil if there was no fault
	Ending Ending
	At     time.Duration // of the ending
	Failed bool          // a test had failed by then
	Steps  uint64        // until then
	Slowed bool          // they had exceeded Faults.SpareSteps

	Datagrams int // that the process has sent within its host

	MorePoints bool // Points is cut off
	Busy       bool // a goroutine never blocks, so the remains were listed before the patience was over

	Looped bool // a test called t.FailNow so often that it no longer returned, despite Faults.Continue

	Recovered []Goroutine // when they recovered from a runtime error by accident; one for each line

	Reports string // the directory for the package's reports, or ""

	// These remain at the end. After a panic, there are only goroutines, and the first has panicked.
	Goroutines  []Goroutine
	Descriptors []Descriptor
	Locks       []LockWait
}
