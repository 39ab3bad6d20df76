package onefault

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// isRecent reports whether a time is in the second half of the wait for a hung test. Any exponential
// backoff has a try there.
func (r Run) isRecent(t time.Duration) bool { return t > r.Hit.At+(r.At-r.Hit.At)/2 }

// keepsSending reports whether a test that has hung after the fault of a datagram still sends any.
func (r Run) keepsSending() bool { return r.Hit.Kind.OnDatagram() && r.isRecent(r.Hit.LastSent) }

// retries reports whether a goroutine of a hung test may be retrying, which many clients do without a
// limit on purpose. Traffic between other sockets, such as a heartbeat, excuses only a goroutine that
// still runs.
func (r Run) retries(g wire.Goroutine) bool {
	return r.keepsSending() && (r.isRecent(r.Hit.LastNear) || isRunnable(g) || r.isRecent(g.Since))
}

// awaitsPeer reports whether a goroutine is in a call that expects no particular datagram. Like a read
// from a socket, it is right to block while none arrives. A call that has sent the one lost datagram
// itself has made a request, whatever its name.
func (j *trial) awaitsPeer(g wire.Goroutine) bool {
	_, inCall := j.callOf(g.Stack)
	requests := j.Hit.Kind == wire.Drop && inCall && g.Go == j.faulted.Go
	return j.Hit.Kind.OnDatagram() && j.isReceiving(g.Frames) && !requests
}

// FailsOnItsOwn reports whether a check of the test has failed after the fault.
func (r Run) FailsOnItsOwn() bool {
	return r.Aftermath != nil && r.Hit != nil && r.Failed && !slices.Contains(stops, r.Failure.Kind)
}

// FailsOnDuplicate returns the finding for a test that fails if the datagram of a point arrives twice.
func FailsOnDuplicate(p wire.Point, test event.Frame) Finding {
	exhibits := []Exhibit{{"it is read", p.Datagram.Reader}}
	return Finding{Duplicate, test, event.Frame{}, ownName(test) + " fails on a duplicate", exhibits, nil, nil}
}
