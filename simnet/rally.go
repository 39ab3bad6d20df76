package simnet

import (
	"bytes"
	"cmp"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

// A retry without backoff waits for each response, so it makes too few steps to look like a livelock.
// The network notes such exchanges, and package appeal tells retries from work.

const (
	rallyPackets    = 200                    // that a rally needs to count
	rallyTime       = 200 * time.Millisecond // likewise
	packetsPerPause = 50                     // at least
	rallyPause      = time.Millisecond       // the shortest that counts as a backoff
)

// A rally is the state of the latest [hook.Rally] of two hosts. The paths in both directions share it.
type rally struct {
	hook.Rally
	pauses uint64        // during which no packet was on its way
	idle   time.Duration // their sum
	burst  int           // the packets since the last one
}

// isOver reports whether the pauses are more than the occasional stall or lost packet.
func (r *rally) isOver(now time.Duration) bool {
	return r.Packets == 0 || packetsPerPause*r.pauses > r.Packets || 2*r.idle > now-r.Start
}

// noteRally is called for each packet that takes time to arrive.
func (p *path) noteRally(d *Datagram) {
	n := p.n
	back := cmp.Or(p.to.pathTo(p.from), p)
	if p.rally == nil {
		p.rally = cmp.Or(back.rally, new(rally))
	}
	r := p.rally
	now := n.w.Elapsed()
	busyUntil := time.Duration(max(p.lastDue, back.lastDue) - sched.Epoch)
	if pause := now - max(r.End, busyUntil); pause >= rallyPause {
		r.pauses++
		r.idle += pause
		r.burst = 0
	}
	if r.isOver(now) {
		*r = rally{Rally: hook.Rally{From: p.from.name, To: p.to.name, Start: now}}
	}
	r.End = now
	r.Packets++
	r.Bytes += uint64(len(d.Payload))
	r.burst++
	if isRefusal(d) {
		r.Refusals++
	}
	if r.Packets == rallyPackets/2 {
		r.Step = n.w.Steps()
	}

	nearer := n.own().Speedup.From
	counts := r.Packets >= rallyPackets && r.End-r.Start >= rallyTime
	if nearer > 0 {
		counts = r.Start == nearer
	}
	isTail := r.burst < packetsPerPause // heartbeats may follow it for a long time
	if counts && !isTail && outranks(r.Rally, n.rally) {
		n.rally = r.Rally
	}
}

// isRefusal reports whether a packet is an ICMP error, a reset, or a response of HTTP/1 that asks for a retry.
func isRefusal(d *Datagram) bool {
	if d.proto != protoTCP {
		return d.proto == protoICMP
	}
	status, isHTTP := bytes.CutPrefix(d.Payload, []byte("HTTP/1.1 "))
	isOverloaded := isHTTP && (bytes.HasPrefix(status, []byte("5")) || bytes.HasPrefix(status, []byte("429")))
	return isOverloaded || d.seg.flags&flagRST != 0
}

func outranks(a, b hook.Rally) bool {
	if a.Refused() != b.Refused() {
		return a.Refused()
	}
	return a.Packets > b.Packets
}

// topRally returns the longest rally so far, preferring one of refusals. It is zero if there was none.
func (n *Network) topRally() hook.Rally {
	r := n.rally
	if r.Packets == 0 {
		return r
	}
	for _, p := range n.paths {
		r.Others += p.c.Sent
	}
	r.Others -= r.Packets
	return r
}
