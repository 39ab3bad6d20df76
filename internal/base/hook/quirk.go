package hook

import "time"

// A Quirk is a behavior that Linux or Go may show instead of the tidiest one. The seed decides once
// for each host whether it has the quirk. Saved failures store these numbers.
type Quirk uint8

// The quirks.
const (
	LateTimers Quirk = iota // decided once for all hosts, since they share the virtual clock
	HashedDirectories
	CoarseTimes
	ReusedInodes
	ReusedPIDs
	ScatteredPIDs
	ShortReads
	LatePoller
	RandomAutobind
	ClockJitter // package runtime has this and the next two, in this order
	EqualTimes
	SplitPools
	NumQuirks
)

var quirkTexts = [NumQuirks]string{
	HashedDirectories: "listed a directory unsorted, in hash order as ext4 does",
	CoarseTimes:       "had coarse file timestamps, which advance only every few milliseconds",
	ReusedInodes:      "gave a new file the inode number of a deleted one",
	ReusedPIDs:        "reused its process IDs after a restart, as a container does",
	ScatteredPIDs:     "assigned process IDs with gaps and out of order",
	ShortReads:        "had a short read from a socket, which returned only part of the data that was sent",
	LatePoller:        "closed a descriptor before Go's poller noticed that it was ready",
	RandomAutobind:    "gave an unnamed Unix socket a random address",
	ClockJitter:       "had jitter in its clock readings, so ticks were uneven and the wall and monotonic clocks disagreed",
	EqualTimes:        "had two goroutines read the same time from the wall clock, as on two cores",
	SplitPools:        "missed items of a sync.Pool that were put on another core",
}

// Clause says what a host with the quirk did.
func (q Quirk) Clause(host string) string {
	if q == LateTimers {
		return "timers fired up to 1ms late, and together if they were due close to each other"
	}
	return "host " + host + " " + quirkTexts[q]
}

// The most by which a timeout is late under [LateTimers].
const (
	RuntimeSlack = time.Millisecond      // an idle Go runtime waits in whole milliseconds
	KernelSlack  = 50 * time.Microsecond // the default of PR_SET_TIMERSLACK
)

// A Timeout is the handler of an event that may fire late under [LateTimers].
type Timeout interface{ Slack() time.Duration }
