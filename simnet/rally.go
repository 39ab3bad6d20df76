package simnet

import (
	"cmp"
	"time"

	"github.com/dstkit/dst/sched"
)

// A retry without backoff waits for each response, so it makes too few steps to look like a livelock.
// The network notes the longest series of round trips, and package appeal finds out what it is.

const (
	rallyTrips    = 100                    // that a rally needs to count
	rallyTime     = 200 * time.Millisecond // likewise
	tripsPerPause = 12                     // at least
	rallyPause    = time.Millisecond       // the shortest that counts as a backoff
)

// A Rally is a series of round trips in which two hosts hardly pause.
type Rally struct {
	Client, Server string
	Start, End     time.Duration // since the world began
	RoundTrips     uint64

	// At this time and step the rally was well under way, and at least half of it was to come.
	At   time.Duration
	Step uint64
}

// An exchange follows the packets of two hosts. The paths in both directions share it.
type exchange struct {
	latest *path  // of the latest request or response
	back   *path  // the other one
	turns  uint64 // how often the direction has changed
	rally  rally
}

// A rally is the state of the latest [Rally] of an exchange.
type rally struct {
	Rally
	scripted bool          // the client runs the test's own code
	pauses   uint64        // during which no packet was on its way
	idle     time.Duration // their sum
	burst    int           // the round trips since the last one
}

// isOver reports whether the pauses are more than the occasional stall or lost packet.
func (r *rally) isOver(now time.Duration) bool {
	return r.Client == "" || tripsPerPause*r.pauses > r.RoundTrips || 2*r.idle > now-r.Start
}

// noteRally is called for each packet that leaves a host.
func (p *path) noteRally(d *Datagram) {
	if p.exchange == nil {
		back := cmp.Or(p.to.pathTo(p.from), p)
		p.exchange = cmp.Or(back.exchange, &exchange{latest: p, back: back})
	}
	x := p.exchange
	r := &x.rally
	now := p.n.w.Elapsed()
	busyUntil := time.Duration(max(x.latest.lastDue, x.back.lastDue) - sched.Epoch)
	if pause := now - max(r.End, busyUntil); pause >= rallyPause {
		r.pauses++
		r.idle += pause
		r.burst = 0
	}
	if r.isOver(now) {
		*r = rally{Rally: Rally{Client: p.from.name, Server: p.to.name, Start: now}}
	}
	r.End = now
	onlyAcknowledges := d.proto == protoTCP && len(d.Payload) == 0 && d.seg.flags&(flagSYN|flagRST) == 0
	if x.latest == p || onlyAcknowledges {
		return
	}
	x.latest, x.back = p, x.latest
	x.turns++
	if x.turns%2 == 0 {
		r.addRoundTrip(p.n, d.connection())
	}
}

// addRoundTrip counts a round trip on a connection, which is nil for UDP.
func (r *rally) addRoundTrip(n *Network, c *Connection) {
	r.RoundTrips++
	r.burst++
	if r.RoundTrips <= rallyTrips/2 && c != nil {
		r.Client, r.Server = c.Client, c.Server
	}
	if r.RoundTrips == rallyTrips/2 {
		r.At = r.End
		r.Step = n.w.Steps()
		r.scripted = n.Scripted != nil && n.Scripted(r.Client)
	}
	counts := r.RoundTrips >= rallyTrips && r.End-r.Start >= rallyTime && !r.scripted
	isTail := r.burst < tripsPerPause // heartbeats may follow it for a long time
	if counts && !isTail && r.RoundTrips > n.Rally.RoundTrips {
		n.Rally = r.Rally
	}
}

// RoundTrips returns how many round trips two hosts have made.
func (n *Network) RoundTrips(a, b string) uint64 {
	for _, p := range n.paths {
		if p.from.name == a && p.to.name == b && p.exchange != nil {
			return p.exchange.turns / 2
		}
	}
	return 0
}
