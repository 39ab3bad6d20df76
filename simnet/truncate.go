package simnet

import "fmt"

// A truncation is a proxy that goes away after it has passed on part of a stream. The proxy has no
// sockets: it rewrites the segments that the two ends exchange, so their own retransmissions make
// up for any loss.
type truncation struct {
	sender, receiver *TCP
	end              int64 // sequence number of the first byte that the receiver does not get
}

// ends returns the sockets that send and receive in one direction. The server's may be nil.
func (c *Connection) ends(fromClient bool) (sender, receiver *TCP) {
	if fromClient {
		return c.client, c.server
	}
	return c.server, c.client
}

// Truncate ends one direction cleanly after keep more bytes, which must be fewer than the sender is
// about to write. The sender then reads EOF too, and whatever either end sends later is reset.
func (c *Connection) Truncate(fromClient bool, keep int) {
	sender, receiver := c.ends(fromClient)
	if !c.usedBy(sender) || receiver == nil {
		return
	}
	predicate := fmt.Sprintf("was closed after %d bytes of a message", keep)
	switch keep {
	case 0:
		predicate = "was closed before a message"
	case 1:
		predicate = "was closed after 1 byte of a message"
	}
	if !c.inject(predicate) {
		return
	}
	c.truncated = &truncation{sender, receiver, sender.base + int64(sender.blen+keep)}
	sender.s.n.observer.Truncated(sender.local, sender.remote)
}

// proxy rewrites a segment of a truncated connection that has reached its host. It reports whether
// it has discarded the segment instead.
func (p *path) proxy(d *Datagram) bool {
	g, c := &d.seg, d.connection()
	if c == nil && d.proto == protoTCP && g.to != nil {
		c = g.to.conn // an RST that no socket has sent
	}
	if c == nil || c.truncated == nil || p.to.gateway != nil || g.flags&flagSYN != 0 {
		return false
	}
	x := c.truncated
	from, to := x.sender, x.receiver
	if to.s != p.to {
		from, to = to, from
	}
	switch {
	case to.conn != c || !to.hashed: // the host answers with RST
	case g.flags&flagRST != 0:
		if !to.finned {
			to.endStream(d)
		}
	case to.finned && from.finned: // the proxy has closed both of its sockets
		verdict := Drop
		if g.ack == from.rcvNxt && (g.span(len(d.Payload)) > 0 || g.seq < from.una) {
			verdict = Reject // data, FIN or a probe, sent after the EOF
		}
		p.n.ruling = c.rule
		p.discard(d, verdict)
		return true
	case to == x.sender:
		if from.finned {
			to.endStream(d)
		}
	case g.seq+int64(len(d.Payload)) > x.end:
		g.seq = min(g.seq, x.end)
		d.Payload = d.Payload[:x.end-g.seq]
		g.flags |= flagFIN
	}
	return false
}

// endStream turns a segment for t into a FIN that acknowledges everything that t has sent.
func (t *TCP) endStream(d *Datagram) {
	d.Payload = d.Payload[:0]
	d.seg = segment{flags: flagFIN | flagACK, seq: t.rcvNxt, ack: t.max, wnd: t.wnd, from: d.seg.from, to: t}
}
