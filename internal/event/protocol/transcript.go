package protocol

import "net/netip"

// A Transcript holds the bytes of a connection. Those of TLS are its application data.
type Transcript struct {
	Client, Server netip.AddrPort
	Sent, Received []byte  // by the client
	Writes         []Write // of Sent
}

// A Write places the bytes before End in the order of all writes to a network.
type Write struct{ End, Order int }

// Transcripts is like [Tap.Messages], but returns the connections within a host, undecoded.
func (t *Tap) Transcripts() (list []Transcript) {
	t.stop()
	for _, e := range t.clients {
		if e.host != e.peer.host {
			continue
		}
		e.room, e.peer.room = new(maxUnits), new(maxUnits)
		c := t.conversationOf(e)
		c.tlsAround(func(inner conversation) { c = inner })
		script := Transcript{Client: e.local, Server: e.remote, Sent: c.client.data, Received: c.server.data}
		for _, w := range c.client.writes {
			script.Writes = append(script.Writes, Write{w.end, w.order})
		}
		list = append(list, script)
	}
	return list
}
