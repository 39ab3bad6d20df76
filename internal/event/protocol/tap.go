package protocol

import (
	"cmp"
	"net/netip"
	"slices"
	"sort"

	"github.com/dstkit/dst/simnet"
)

// Limits on the memory of a Tap.
const (
	maxBytes       = 64 << 20 // payload kept in total; later writes have no name
	maxStreamBytes = 16 << 20 // payload kept for one direction of a connection
	maxEvents      = 1 << 20  // later connections and writes are ignored
	maxUnits       = 1 << 18  // messages decoded in total; later writes have no name
	openCost       = 8        // an endpoint takes the memory of this many events
)

// A Tap records the TCP connections of one network.
type Tap struct {
	network       *simnet.Network
	isS3          func(host string) bool
	endpoints     map[int64]*endpoint // by StreamEvent.Stream
	clients       []*endpoint         // in the order they connected
	plaintexts    map[recordID]plaintext
	bytes, events int // counted against the limits
}

// An endpoint is one end of a connection, with the bytes that it sent.
type endpoint struct {
	stream
	host          string
	local, remote netip.AddrPort
	peer          *endpoint
	arrivals      []arrival // at the peer
	arrived       int       // the end of the last arrival
	segments      []segment
	longest       int // the size of the largest segment
}

// An arrival records when the bytes before end became readable.
type arrival struct {
	end  int
	time int64
}

// A segment is one transmission of a part of a stream.
type segment struct {
	extent
	number uint64
	text   string // from Network.Describe
}

// NewTap starts to record the connections of n, before its world runs. The caller must pass the
// events of n.Observe to [Tap.Packet], and call [Tap.Messages] to release the Tap.
func NewTap(n *simnet.Network, isS3 func(host string) bool) *Tap {
	t := &Tap{network: n, isS3: isS3, endpoints: map[int64]*endpoint{}, plaintexts: map[recordID]plaintext{}}
	n.StreamTap = t.observe
	setTap(n.World(), t)
	return t
}

func (t *Tap) observe(event simnet.StreamEvent) {
	e, full := t.endpoints[event.Stream], t.events >= maxEvents
	switch {
	case event.Verb == simnet.StreamOpened && !full:
		e = &endpoint{host: event.Host, local: event.Local, remote: event.Remote}
		// The server's end opens first, so the end that finds its peer is the client.
		if server := t.endpoints[event.Peer]; server != nil && server.peer == nil {
			e.peer, server.peer = server, e
			t.clients = append(t.clients, e)
		}
		t.endpoints[event.Stream] = e
		t.events += openCost
	case e == nil || e.peer == nil:
	case event.Verb == simnet.StreamWritten && !full:
		if len(e.data) == e.size() {
			keep := min(len(event.Payload), maxBytes-t.bytes, maxStreamBytes-len(e.data))
			e.data = append(e.data, event.Payload[:keep]...)
			t.bytes += keep
		}
		e.writes = append(e.writes, write{e.size() + len(event.Payload), event.Time, t.events, event.More})
		t.events++
	case event.Verb == simnet.StreamReceived && e.peer.arrived < e.peer.size():
		// Recorded writes are followed beyond the limit, or they would look lost.
		e.peer.arrived += event.Size
		e.peer.arrivals = append(e.peer.arrivals, arrival{e.peer.arrived, event.Time})
		t.events++
	}
}

// Packet records which bytes a segment carries. It runs in kernel context.
func (t *Tap) Packet(p simnet.PacketEvent) {
	e, start := t.endpoints[p.Stream], int(p.Offset)
	if e == nil || start >= e.size() || t.events >= 2*maxEvents {
		return
	}
	e.segments = append(e.segments, segment{extent{start, start + p.Size}, p.Number, p.Text})
	e.longest = max(e.longest, p.Size)
	t.events++
}

func (t *Tap) stop() {
	t.network.StreamTap = nil
	setTap(t.network.World(), nil)
}

// Messages stops recording and returns the messages of all connections in the order they were
// sent. Call it once, after the run.
func (t *Tap) Messages() []Message {
	t.stop()

	type sent struct {
		*unit
		from  *endpoint
		order int
	}
	var all []sent
	room := maxUnits
	for _, client := range t.clients {
		client.room, client.peer.room = &room, &room
		t.conversationOf(client).decode()
		for _, e := range [...]*endpoint{client, client.peer} {
			slices.SortStableFunc(e.segments, func(a, b segment) int { return a.start - b.start })
			for _, u := range e.units {
				all = append(all, sent{u, e, e.writeAt(u.start()).order})
			}
		}
	}
	t.endpoints, t.clients, t.plaintexts = nil, nil, nil
	slices.SortStableFunc(all, func(a, b sent) int { return cmp.Or(a.order-b.order, a.start()-b.start()) })

	messages := make([]Message, len(all))
	index := make(map[*unit]int, len(all))
	for i, s := range all {
		m := s.from.message(s.unit)
		// Decoders pair by position. What a server sent before it could see the request, such as
		// a notice of an idle timeout, is not the response to it.
		if request, ok := index[s.request]; ok {
			if seen := s.from.peer.arrivalOf(s.request.start() + 1); seen != 0 && seen <= m.Sent {
				m.Request, messages[request].IsRequest = request, true
			}
		}
		messages[i], index[s.unit] = m, i
	}
	return messages
}

func (t *Tap) conversationOf(client *endpoint) conversation {
	c := conversation{client: &client.stream, server: &client.peer.stream, plaintexts: t.plaintexts}
	if t.isS3(client.peer.host) {
		c.s3 = client.peer.host
	}
	return c
}

// message adds to a decoded unit what the network did with its bytes.
func (e *endpoint) message(u *unit) Message {
	m := Message{
		From: e.host, To: e.peer.host, Src: e.local, Dst: e.remote,
		Protocol: u.protocol, Text: oneLine(u.text), Body: u.body, Payload: e.content(u), Request: -1, Size: u.size,
		Sent: e.writeAt(u.start()).time, Arrived: e.arrivalOf(u.end()), IsRequest: u.awaits, Role: u.role,
		Query: u.query, Session: u.session,
	}
	if u.incomplete {
		m.Text, m.Arrived = m.Text+" (incomplete)", 0
	}
	described := ""
	for _, part := range u.parts {
		first := sort.Search(len(e.segments), func(i int) bool { return e.segments[i].start+e.longest > part.start })
		for _, s := range e.segments[first:] {
			if s.start >= part.end {
				break
			}
			if s.end > part.start {
				m.Packets = append(m.Packets, s.number)
			}
			if s.start >= part.start {
				described = cmp.Or(described, s.text)
			}
		}
	}
	slices.Sort(m.Packets)
	m.Text, m.Packets = cmp.Or(described, m.Text), slices.Compact(m.Packets)
	return m
}

// arrivalOf returns when the first n bytes had arrived, or 0.
func (e *endpoint) arrivalOf(n int) int64 {
	if n > e.arrived {
		return 0
	}
	return e.arrivals[sort.Search(len(e.arrivals), func(i int) bool { return e.arrivals[i].end >= n })].time
}
