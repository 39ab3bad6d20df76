package onefault

import (
	"regexp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// isRecent reports whether a time is in the second half of the wait for a hung test. Any exponential
// backoff has a try there.
func (r Run) isRecent(t time.Duration) bool { return t > r.Hit.At+(r.At-r.Hit.At)/2 }

// keepsSending reports whether a test that has hung after the fault of a datagram still sends any.
func (r Run) keepsSending() bool { return r.Hit.Datagram && r.isRecent(r.Hit.LastSent) }

// retries reports whether a goroutine of a hung test may be retrying, which many clients do without a
// limit on purpose. Traffic between other sockets, such as a heartbeat, excuses only a goroutine that
// still runs.
func (r Run) retries(g wire.Goroutine) bool {
	return r.keepsSending() && (r.isRecent(r.Hit.LastNear) || isRunnable(g) || r.isRecent(g.Since))
}

// receivingName matches the names of functions that wait for whatever a peer may send.
var receivingName = regexp.MustCompile(`(?i)^(read|recv|receive|accept|listen|serve|next|wait)`)

// awaitsPeer reports whether a stack is in a call that expects no particular datagram. Like a read
// from a socket, it is right to block while none arrives.
func (j *trial) awaitsPeer(stack []event.Frame) bool {
	program, _ := j.split(stack)
	return j.Hit.Datagram && receivingName.MatchString(ownName(program[len(program)-1]))
}

// FailsOnItsOwn reports whether a check of the test has failed after the fault.
func (r Run) FailsOnItsOwn() bool {
	return r.Aftermath != nil && r.Hit != nil && r.Failed && !slices.Contains(stops, r.Failure.Kind)
}

// FailsOnDuplicate returns the finding for a test that fails if the datagram of a point arrives twice.
func FailsOnDuplicate(p wire.Point, test event.Frame) Finding {
	exhibits := []Exhibit{{"it is read", p.Datagram.Reader}}
	return Finding{Duplicate, test, event.Frame{}, ownName(test) + " fails on a duplicate", exhibits, nil}
}
