package simnet

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// receive is the receiving half of a connection.
type receive struct {
	rcvNxt   int64     // next byte expected
	redge    int64     // end of the window that was last sent to the peer; never goes back
	lastAck  int64     // the last ACK that was sent
	tsRecent int64     // timestamp to echo
	rfirst   *Datagram // segments in order that Recv has not read, joined by next
	rlast    *Datagram
	rlen     int       // bytes of that
	oooFirst *Datagram // what came out of order, by seq
	oooLast  *Datagram
	finned   bool // FIN came, and all before it

	sackOut  [maxSacks]block // the blocks of these that ACKs report, the latest first
	sackOutN uint8           // how many there are

	unacked    int    // bytes received since the last ACK
	quick      int    // how many more ACKs are not delayed
	challenged int64  // when challenge last sent an ACK
	heard      int64  // when the last segment came
	copied     int    // bytes that Recv has read since the buffer grew
	bytesIn    uint64 // in order
	readAt     int64  // when the last bytes that Recv returned came
}

const (
	quickAcks  = 16   // Linux's TCP_MAX_QUICKACKS
	ethernet   = 1460 // a full segment
	smallChunk = 512  // bytes that are added to a queued segment with room for them
)

// window returns the window to send to the peer: how much it may send from rcvNxt on. The
// window never shrinks. It grows by at least a full segment, so that the peer does not send
// many small ones.
func (t *TCP) window() int {
	full := t.rcvbuf / 2
	space := full - t.rlen
	if edge := t.rcvNxt + int64(space); edge > t.redge && space >= min(ethernet, full/2) {
		t.redge = edge
	}
	return int(t.redge - t.rcvNxt)
}

// Recv is recvmsg(2): 0 and no error is the end of the stream. The bytes are
// copied with [sched.CopyOut]. With peek they stay.
func (t *TCP) Recv(buf []byte, peek bool) (int, syscall.Errno) {
	switch {
	case t.dead():
		return 0, syscall.EBADF
	case t.rlen > 0:
	case t.finned:
		return 0, 0
	case t.err != 0:
		return 0, t.PendingError()
	case t.shutR:
		return 0, 0
	case t.state == closed || t.state == listening:
		return 0, syscall.ENOTCONN
	default:
		return 0, syscall.EAGAIN
	}
	if t.urgent.state != urgentNone {
		buf = buf[:t.beforeMark(len(buf))]
		if t.rlen == 0 {
			return t.Recv(buf, peek)
		}
	}
	n := 0
	for p := t.rfirst; p != nil && n < len(buf); {
		k := min(len(buf)-n, len(p.Payload))
		sched.CopyOut(unsafe.Pointer(unsafe.SliceData(buf[n:])), p.Payload[:k])
		n += k
		t.readAt = p.Arrived
		if peek {
			p = p.next
			continue
		}
		if k < len(p.Payload) {
			p.Payload = p.Payload[k:]
			break
		}
		next := p.next
		t.s.n.put(p)
		p = next
		if t.rfirst = next; next == nil {
			t.rlast = nil
		}
	}
	if !peek {
		t.rlen -= n
		if t.urgent.state != urgentNone && t.at < t.copiedTo() {
			t.urgent.state = urgentNone
		}
		t.opened(n)
	}
	return n, 0
}

// opened sends the new window to the peer if Recv has at least doubled it.
func (t *TCP) opened(n int) {
	if !t.rcvLock && t.rcvbuf < tcpRmemMax {
		if t.copied += n; t.copied >= t.rcvbuf {
			t.rcvbuf = min(2*t.rcvbuf, tcpRmemMax)
			t.copied = 0
		}
	}
	switch t.state {
	case established, finWait1, finWait2:
	default:
		return
	}
	full, now := t.rcvbuf/2, int(t.redge-t.rcvNxt)
	if space := full - t.rlen; 2*now <= full && space >= 2*now && space >= min(ethernet, full/2) {
		t.s.n.tcpEnter()
		t.sendAck()
		t.s.n.tcpLeave()
	}
}

// data takes over a segment of which at least a part is in the window. It reports whether
// new bytes, or FIN, are next in order.
func (t *TCP) data(p *Datagram) bool {
	g := &p.seg
	if !t.trim(p) {
		t.s.n.put(p)
		return false
	}
	if g.seq > t.rcvNxt {
		t.tell(block{g.seq, g.seq + g.span(len(p.Payload))})
		t.keepAhead(p)
		return false
	}
	t.append(p)
	for q := t.oooFirst; q != nil && q.seg.seq <= t.rcvNxt; q = t.oooFirst {
		t.oooFirst = q.next
		if q.next == nil {
			t.oooLast = nil
		}
		q.next = nil
		if t.trim(q) {
			t.append(q)
		} else {
			t.s.n.put(q)
		}
	}
	t.forget()
	return true
}

// tell adds a block that came out of order to those that ACKs report.
func (t *TCP) tell(b block) {
	blocks, n := t.sackOut, 1
	for _, o := range blocks[:t.sackOutN] {
		if o.from <= b.to && b.from <= o.to {
			b.from, b.to = min(o.from, b.from), max(o.to, b.to)
		} else if n < maxSacks {
			t.sackOut[n] = o
			n++
		}
	}
	t.sackOut[0], t.sackOutN = b, uint8(n)
}

// forget removes the blocks that are in order now.
func (t *TCP) forget() {
	n := uint8(0)
	for _, o := range t.sackOut[:t.sackOutN] {
		if o.to > t.rcvNxt && !t.finned {
			t.sackOut[n] = o
			n++
		}
	}
	t.sackOutN = n
}

// trim cuts off bytes that came before, and bytes beyond the window. It reports whether
// anything is left.
func (t *TCP) trim(p *Datagram) bool {
	g := &p.seg
	if t.finned {
		return false
	}
	if old := t.rcvNxt - g.seq; old > 0 {
		k := min(int(old), len(p.Payload))
		p.Payload = p.Payload[k:]
		g.seq += int64(k)
	}
	if over := g.seq + int64(len(p.Payload)) - t.redge; over > 0 {
		p.Payload = p.Payload[:max(0, len(p.Payload)-int(over))]
		g.flags &^= flagFIN
	}
	return len(p.Payload) > 0 || g.flags&flagFIN != 0 && g.seq >= t.rcvNxt
}

// append takes a segment that is next in order.
func (t *TCP) append(p *Datagram) {
	n := len(p.Payload)
	t.rcvNxt += int64(n)
	t.unacked += n
	t.bytesIn += uint64(n)
	if p.seg.flags&flagFIN != 0 {
		t.rcvNxt++
		t.finned = true
		for q := t.oooFirst; q != nil; q = t.oooFirst { // nothing comes after FIN
			t.oooFirst = q.next
			t.s.n.put(q)
		}
		t.oooLast = nil
	}
	l := t.rlast
	switch {
	case n == 0 || t.closed:
		t.s.n.put(p)
		return
	case l == nil:
		t.rfirst = p
		t.rlast = p
	case n <= smallChunk && cap(l.Payload)-len(l.Payload) >= n:
		l.Payload = append(l.Payload, p.Payload...)
		t.s.n.put(p)
	default:
		l.next = p
		t.rlast = p
	}
	t.rlen += n
	if t.s.n.observesStreams() {
		t.observeReceive(n)
	}
}

// keepAhead keeps a segment that came out of order.
func (t *TCP) keepAhead(p *Datagram) {
	end := func(q *Datagram) int64 { return q.seg.seq + q.seg.span(len(q.Payload)) }
	var before *Datagram
	if l := t.oooLast; l != nil && l.seg.seq <= p.seg.seq {
		before = l
	} else {
		for q := t.oooFirst; q != nil && q.seg.seq <= p.seg.seq; q = q.next {
			before = q
		}
	}
	if before != nil && end(before) >= end(p) {
		t.s.n.put(p) // nothing new
		return
	}
	after := t.oooFirst
	if before != nil {
		after = before.next
	}
	for after != nil && end(after) <= end(p) { // covered by p
		next := after.next
		t.s.n.put(after)
		after = next
	}
	if before == nil {
		t.oooFirst = p
	} else {
		before.next = p
	}
	if p.next = after; after == nil {
		t.oooLast = p
	}
}

// purge drops all segments that were received and not read.
func (t *TCP) purge() {
	for _, p := range [...]*Datagram{t.rfirst, t.oooFirst} {
		for p != nil {
			next := p.next
			t.s.n.put(p)
			p = next
		}
	}
	t.rfirst, t.rlast, t.oooFirst, t.oooLast, t.rlen = nil, nil, nil, nil, 0
	t.sackOutN = 0
}

// answered notes that a segment with the current ACK and window was sent.
func (t *TCP) answered() {
	t.lastAck = t.rcvNxt
	t.unacked = 0
	t.ackAt = 0
}

// acknowledge sends an ACK for bytes in order, now or later.
func (t *TCP) acknowledge() {
	switch {
	case t.lastAck == t.rcvNxt: // push told it
	case t.quick > 0:
		t.quick--
		t.sendAck()
	case t.unacked >= 2*min(ethernet, t.mss):
		t.sendAck()
	case t.ackAt == 0:
		t.ackAt = t.s.now() + int64(delayedAck)
		t.arm(t.ackAt)
	}
}
