package chaos

import (
	"time"

	"github.com/dstkit/dst/sched"
)

// A fraction is a time that scales with Config.Until, written as its divisor. Chaos knows no timeout
// of the service, and assumes that the test has chosen Until to suit them.
type fraction time.Duration

// The comments give the times for the default of 30 seconds.
const (
	startup      fraction = 300 // 100 ms: a process starts, or wakes from a pause
	quickRestart fraction = 60  // 500 ms: at most, so that the peers need not notice
	shortTimeout fraction = 30  // 1 s: peers notice that a host is gone
	election     fraction = 20  // 1.5 s: they have replaced it
	rareVisit    fraction = 16  // 1.9 s: between the visits of a rare line
	longTimeout  fraction = 6   // 5 s: a lease or a retry budget runs out
	longestFault fraction = 3   // 10 s: unless it is prolonged
	halfOfRun    fraction = 2
)

// A span is a range of such times.
type span struct{ shortest, longest fraction }

var (
	faultIntervals = span{100, longTimeout} // an election takes milliseconds in one service and seconds in another
	roundLengths   = span{shortTimeout, 8}
	longOutages    = span{shortTimeout, halfOfRun} // outlast the retries of many clients

	briefPauses    = span{startup, 100}    // at a line, before a crash
	deposingPauses = span{election, 10}    // at a line, one after another
	usualPauses    = span{shortTimeout, 5} // at a line; outlast the timeouts of most services

	survivals = span{startup, 15} // from a disk error to a restart

	fallingBehind = span{15, 4}        // the other hosts make progress
	takingOver    = span{5, halfOfRun} // a new majority has an election, and makes decisions
	catchingUp    = span{startup, 15}  // until a relapse
	relapses      = span{startup, 10}
)

func (e *Engine) length(f fraction) time.Duration { return e.config.Until / time.Duration(f) }

func (e *Engine) drawLength(d *sched.Stream, s span) time.Duration {
	return between(d, e.length(s.shortest), e.length(s.longest))
}
