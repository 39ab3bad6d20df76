package simnet

import (
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
)

// Linux's times and counts.
const (
	rtoMin       = 200 * time.Millisecond
	rtoMax       = 120 * time.Second
	rtoInit      = time.Second
	synRetries   = 6 // net.ipv4.tcp_syn_retries: gives up after 127 s
	ackRetries   = 5 // net.ipv4.tcp_synack_retries: after 63 s
	probeRetries = 15
	orphanProbes = 8
	GiveUp       = 924600 * time.Millisecond // 15 retransmissions from the smallest RTO: net.ipv4.tcp_retries2
	orphanGiveUp = 102200 * time.Millisecond // 8 of them
	delayedAck   = 40 * time.Millisecond
	timeWaitTime = time.Minute
	arpTime      = 3 * time.Second        // until an address of the segment that does not answer counts as unreachable
	oowRate      = 500 * time.Millisecond // net.ipv4.tcp_invalid_ratelimit
)

// timers are the times at which something is due; 0 is never. They share one event, which
// fires at the earliest of them or before. When a timer is put off, the event stays as it
// is, and is queued again when it fires. So a stream of segments, each of which puts off the
// retransmission timer, does not change the queue each time.
type timers struct {
	event   sched.Event
	rtoAt   int64 // retransmit
	ackAt   int64 // send the delayed ACK
	probeAt int64 // probe a window that is closed, or too small
	keepAt  int64 // keep-alive
	until   int64 // end of the wait in TIME_WAIT; not an event
	wprev   *TCP  // in the stack's list of those
	wnext   *TCP
}

// arm makes the event fire no later than at.
func (t *TCP) arm(at int64) {
	if !t.event.Queued() || t.event.When() > at {
		t.s.n.w.Schedule(&t.event, at, (*tcpTimer)(t))
	}
}

// quiet stops all timers.
func (t *TCP) quiet() {
	t.rtoAt, t.ackAt, t.probeAt, t.keepAt = 0, 0, 0, 0
	t.s.n.w.Cancel(&t.event)
}

// tcpTimer is a socket as an event.
type tcpTimer TCP

func (e *tcpTimer) Fire() {
	t := (*TCP)(e)
	n, now := t.s.n, t.s.now()
	n.tcpEnter()
	if t.rtoAt != 0 && t.rtoAt <= now {
		t.rtoAt = 0
		t.timeout()
	}
	if t.ackAt != 0 && t.ackAt <= now {
		t.ackAt = 0
		t.sendAck()
	}
	if t.probeAt != 0 && t.probeAt <= now {
		t.probeAt = 0
		t.probe()
	}
	if t.keepAt != 0 && t.keepAt <= now {
		t.keepAt = 0
		t.keep()
	}
	n.tcpLeave()
	next := int64(0)
	for _, at := range [...]int64{t.rtoAt, t.ackAt, t.probeAt, t.keepAt} {
		if at != 0 && (next == 0 || at < next) {
			next = at
		}
	}
	if next != 0 {
		t.arm(next)
	}
}

// armRTO starts the retransmission timer anew.
func (t *TCP) armRTO() {
	now := t.s.now()
	rto := backoff(t.rto, t.retries)
	t.rtoAt = now + rto
	if t.UserTimeout > 0 && t.retries > 0 {
		t.rtoAt = max(now+1, min(t.rtoAt, t.since+int64(t.UserTimeout)))
	}
	t.arm(t.rtoAt)
}

// backoff doubles a timeout for each time that it has expired in a row.
func backoff(rto int64, times int) int64 {
	return min(rto<<min(times, 10), int64(rtoMax))
}

// timeout is called by the retransmission timer: nothing was acknowledged in time.
func (t *TCP) timeout() {
	elapsed := t.s.now() - t.since
	expired := t.UserTimeout > 0 && elapsed >= int64(t.UserTimeout)
	switch {
	case t.state == synSent && t.route.path == nil && !t.route.local && elapsed >= int64(arpTime):
		t.done(syscall.EHOSTUNREACH)
		return
	case t.state == synSent:
		retries := synRetries
		if t.SynRetries != 0 {
			retries = t.SynRetries
		}
		expired = expired || t.retries >= retries
	case t.state == synRcvd && t.parent != nil:
		wanted := t.parent.DeferAccept
		expired = t.retries >= ackRetries && (!t.patient || t.retries >= wanted)
		if !expired && t.patient && t.retries < wanted-1 {
			t.retries++ // it has acknowledged the SYN ACK: nothing to send yet
			t.armRTO()
			return
		}
	case t.state == synRcvd:
		expired = expired || t.retries >= ackRetries
	case t.UserTimeout > 0:
	case t.closed:
		expired = elapsed >= int64(orphanGiveUp)
	default:
		expired = elapsed >= int64(GiveUp)
	}
	if expired {
		t.done(t.timedOut())
		return
	}
	t.s.c.RetransSegs++
	t.total++
	t.retries++
	if t.state == synSent || t.state == synRcvd {
		t.sendSyn()
		return
	}
	// Start again from the oldest unacknowledged byte, with slow start.
	if t.retries == 1 {
		t.ssthresh = max(int(t.max-t.una)/2, 2*t.mss)
	}
	t.cwnd = t.mss
	if len(t.sacked) > 0 && t.sacked[0].from <= t.una {
		t.sacked = t.sacked[:0] // the peer may have dropped those blocks (RFC 2018, 8)
	}
	t.nxt = t.una
	t.recover = t.max
	t.recovering, t.dupacks = false, 0
	t.push()
	if t.rtoAt == 0 {
		t.armRTO()
	}
}

// timedOut returns the error of a connection that has timed out: the last ICMP error, if there
// was one, otherwise ETIMEDOUT (Linux's tcp_write_err).
func (t *TCP) timedOut() syscall.Errno {
	if t.soft != 0 {
		return t.soft
	}
	return syscall.ETIMEDOUT
}

// probe sends what fits into the peer's window, or a segment that makes the peer repeat its window.
// Without it, both would wait for ever if the update of the window was lost.
func (t *TCP) probe() {
	if t.pending() == 0 || t.max > t.una {
		return
	}
	elapsed := t.s.now() - t.probeSince
	limit := probeRetries
	if t.closed {
		limit = orphanProbes
	}
	if t.UserTimeout > 0 && t.probes > 0 && elapsed >= int64(t.UserTimeout) || t.UserTimeout == 0 && t.probes >= limit {
		t.done(t.timedOut())
		return
	}
	if t.wnd > 0 {
		t.forced = true
		t.push()
		t.forced = false
		return
	}
	t.probes++
	t.probeBackoff++
	t.emit(t.segment(flagACK, t.una-1, 0))
	t.armProbe()
}

func (t *TCP) armProbe() {
	now := t.s.now()
	if t.probes == 0 {
		t.probeSince = now
	}
	t.probeAt = now + backoff(t.rto, t.probeBackoff)
	if t.UserTimeout > 0 && t.probes > 0 {
		t.probeAt = max(now+1, min(t.probeAt, t.probeSince+int64(t.UserTimeout)))
	}
	t.arm(t.probeAt)
}

// rearmKeepAlive starts or stops the keep-alive timer.
func (t *TCP) rearmKeepAlive() {
	t.keepAt = 0
	switch t.state {
	case established, closeWait, finWait1, finWait2:
		if t.keepAlive {
			t.keepAt = t.s.now() + int64(t.keepIdle)
			t.arm(t.keepAt)
		}
	}
}

// keep is called by the keep-alive timer. If no segment came for too long, it sends a probe, or ends the
// connection.
func (t *TCP) keep() {
	now := t.s.now()
	next := int64(t.keepIdle)
	if t.max > t.una || t.pending() > 0 {
		t.keepAt = now + next // other timers watch
		t.arm(t.keepAt)
		return
	}
	idle := now - t.heard
	if idle < int64(t.keepIdle) {
		next -= idle
	} else {
		expired := t.keepProbes >= t.keepCount
		if t.UserTimeout > 0 {
			expired = t.keepProbes > 0 && idle >= int64(t.UserTimeout)
		}
		if expired {
			t.abort()
			t.done(t.timedOut())
			return
		}
		t.keepProbes++
		next = int64(t.keepInterval)
		t.emit(t.segment(flagACK, t.una-1, 0))
	}
	t.keepAt = now + next
	t.arm(t.keepAt)
}
