package track

import (
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/simnet"
)

// A talk names the messages of one connection.
type talk struct {
	protocol.Namer
	up, down direction // from the client, and from the server
	last     *Site     // at either end, or nil

	executed  []protocol.Statement // by the latest write
	rejection *protocol.Rejection  // that waits for the server's response, or nil
}

func talkOn(c *simnet.Connection) *talk {
	t, ok := c.Owner.(*talk)
	if !ok {
		t = new(talk)
		c.Owner = t
	}
	return t
}

// A direction is the messages from one end of a connection to the other.
type direction struct {
	start, end int64            // the sequence numbers of the latest write, which may be only partly sent
	sending    []protocol.Label // of that write
	unread     []mark
	reading    protocol.Label // of the latest message that the receiver has begun to read

	sent, received recent
}

// A mark is the start of a message. Bytes that belong to no message have the zero label.
type mark struct {
	position int64
	label    protocol.Label
}

// recent caches the site of one label.
type recent struct {
	label protocol.Label
	site  *Site
}

// Keep is the kernel's hook for the time before a tracker exists. See [protocol.Namer.Keep].
func Keep(c *point.Call) (more bool) { return talkOn(c.Connection).Keep(c.Client, c.Size, c.Payload) }

// stream finds the visits of a call on a connection.
func (t *Tracker) stream(h *host, c *point.Call) {
	talk, peer := talkOn(c.Connection), c.Connection.Client
	if c.Client {
		peer = c.Connection.Server
	}
	d := &talk.down
	if c.Client == (c.Op == point.Send) {
		d = &talk.up
	}
	visit := func(cache *recent, l protocol.Label) {
		if l.Text == "" {
			return
		}
		if cache.label != l {
			*cache = recent{l, t.site(h, c.Op, l, peer)}
		}
		t.add(h, c, cache.site, subjectOf(l), peer)
	}
	if c.Op == point.Receive {
		n := 0
		for ; n < len(d.unread) && d.unread[n].position < c.Position+int64(c.Size); n++ {
			d.reading = d.unread[n].label
			visit(&d.received, d.reading)
		}
		if n == 0 {
			visit(&d.received, rest(d.reading))
		} else if n < len(d.unread) {
			d.unread = d.unread[n:]
		} else {
			d.unread = d.unread[:0]
		}
		return
	}
	if !c.After && !t.write(talk, d, c) {
		return
	}
	for _, l := range d.sending {
		visit(&d.sent, l)
	}
}

// write labels a write that is about to be sent. It returns false if the write only repeats one
// that the socket had no room for.
func (t *Tracker) write(talk *talk, d *direction, c *point.Call) bool {
	if talk.executed = nil; c.Position < d.end || len(c.Payload.Peek(1)) == 0 { // the rest of a write, or a file
		if c.Position == d.start {
			return false
		}
		if c.Position >= d.end { // the Namer must know that it misses a file's bytes
			talk.Name(c.Client, c.Size, c.Payload)
		}
		if n := len(d.sending); n > 0 {
			d.sending = append(d.sending[:0], rest(d.sending[n-1]))
		}
		d.start = c.Position
		return true
	}
	talk.Plaintexts, talk.KeepSQL = t.plaintexts, t.KeepSQL
	if t.isS3(c.Connection.Server) {
		talk.S3 = c.Connection.Server
	}
	talk.Describe = t.net.Describer(c.Connection.ServerAddr.Port(), c.Connection.ClientAddr.Port())
	d.start, d.end = c.Position, c.Position+int64(c.Size)
	d.sending = append(d.sending[:0], talk.Name(c.Client, c.Size, c.Payload)...)
	if talk.executed = talk.Executed(); len(d.sending) == 0 {
		d.unread = append(d.unread, mark{position: c.Position})
	}
	for _, l := range d.sending {
		d.unread = append(d.unread, mark{c.Position, l})
	}
	return true
}

// datagram finds the visit of a call on a UDP socket. Datagrams within a host have none.
func (t *Tracker) datagram(h *host, c *point.Call) {
	peer := t.net.HostAt(c.Remote.Addr())
	if peer == h.name || peer == "" && c.Remote.Addr().Unmap().IsLoopback() {
		return
	}
	l := t.datagrams.Name(c.Size, c.Payload, t.net.Describer(c.Remote.Port(), c.Local.Port()))
	slot := len(l.Text) + int(l.Text[len(l.Text)/2]) + int(c.Op/point.Send)*7
	if peer != "" {
		slot += 3 * int(peer[len(peer)-1])
	}
	cache := &h.datagrams[slot&(len(h.datagrams)-1)]
	if cache.op != c.Op || cache.label != *l || cache.peer != peer {
		cache.recent, cache.op, cache.peer = recent{*l, t.site(h, c.Op, *l, peer)}, c.Op, peer
	}
	t.add(h, c, cache.site, l.Text, peer)
}

// rest returns the label for the later parts of a message.
func rest(l protocol.Label) protocol.Label {
	l.Continued = true
	return l
}

func subjectOf(l protocol.Label) string {
	if l.Continued {
		return l.Text + point.Continued
	}
	return l.Text
}
