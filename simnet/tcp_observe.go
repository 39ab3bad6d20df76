package simnet

import (
	"net/netip"
)

// A StreamVerb is the kind of a [StreamEvent].
type StreamVerb uint8

const (
	StreamOpened   StreamVerb = iota + 1 // the socket received its peer's SYN
	StreamWritten                        // the program added bytes to the send buffer
	StreamReceived                       // bytes became readable in the open socket
)

// A StreamEvent is one thing that happened at one end of a TCP connection.
type StreamEvent struct {
	Time          int64 // virtual nanoseconds
	Verb          StreamVerb
	Stream        int64 // identifies this end and the bytes it sends: its initial sequence number
	Host          string
	Local, Remote netip.AddrPort

	Peer    int64  // StreamOpened: the Stream of the other end
	Size    int    // StreamReceived: the number of bytes
	Payload []byte // StreamWritten: the bytes, valid during the call
	More    bool   // StreamWritten: the next bytes belong to the same write
}

// The observe methods are not inlined, to keep events off the stack when nothing observes them.

//go:noinline
func (t *TCP) observeOpen(peer int64) { t.observe(StreamEvent{Verb: StreamOpened, Peer: peer}) }

//go:noinline
func (t *TCP) observeReceive(size int) { t.observe(StreamEvent{Verb: StreamReceived, Size: size}) }

// observeWrite reports the last size bytes of the send buffer.
//
//go:noinline
func (t *TCP) observeWrite(size int, more bool) {
	payload := make([]byte, size)
	t.ring.read(payload, t.blen-size)
	t.observe(StreamEvent{Verb: StreamWritten, Payload: payload, More: more})
}

func (t *TCP) observe(e StreamEvent) {
	e.Time, e.Stream, e.Host, e.Local, e.Remote = t.s.now(), t.iss, t.s.name, t.local, t.remote
	show(t.s.n.StreamTap, t.s.n.ObserveStream, e)
}
