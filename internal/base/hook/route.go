package hook

import (
	"net/netip"
	"time"
)

// PublicAddr returns an address that no host has, but that a tool can lead to one. It passes the checks
// with which services refuse to call private networks.
func PublicAddr() netip.Addr { return netip.AddrFrom4([4]byte{1, 2, 3, 4}) }

// An Endpoint is where a host accepts stream connections: a TCP port or a Unix domain socket.
type Endpoint struct {
	Port uint16 `json:",omitempty"` // 0 for a Unix domain socket
	Path string `json:",omitempty"`
}

// A Router can lead a connection that a host makes to itself to another host, as a container's
// published port does. It is called for TCP ports of the host's own addresses, and for socket paths
// at which nothing listens. After a Route with Wait, the call of connect waits until retry is called.
type Router func(from string, to Endpoint, retry func()) Route

// A Route says where a connection goes. With the zero Route, it stays on its host.
type Route struct {
	Wait   bool
	Host   string
	To     Endpoint // of the same kind as the one that was dialed
	Screen Screen   // or nil

	Received func(data []byte) // is shown what the client reads; or nil
}

// A Screen is shown each write of a connection's client before it is sent, and may change its bytes.
// After [Hold], the write waits until retry is called, and is then shown again as it was.
type Screen func(data []byte, retry func()) Passage

// A Passage is the result of a [Screen].
type Passage int

// The passages.
const (
	Open Passage = iota // send this write, and all later ones unseen
	Pass                // send this write, and show the next
	Hold
)

// A Detour makes a datagram arrive late, twice or never. Later datagrams overtake a late one.
type Detour struct {
	Late  time.Duration // added to the time that the datagram takes
	Twice bool          // the datagram is on time, and Late applies to a copy
	Lost  bool

	Orderly bool   // on a link that keeps the order of packets, later ones wait instead
	Rule    string // the name under which observers see its effect, or ""
}

// A Flow is the source and the destination of a datagram.
type Flow struct{ From, To netip.AddrPort }

// A Courier takes over the datagrams that a host sends to itself.
type Courier interface {
	// Carry is called on the sending goroutine. Each call of deliver, now or later, delivers a copy.
	Carry(f Flow, payload []byte, deliver func())

	// Read is called on a goroutine that reads a datagram.
	Read(Flow)
}

// A Dial is an attempt to open a stream connection.
type Dial struct {
	Server string // the host that it leads to, or "" if there is none
	To     Endpoint
	Addr   netip.Addr // invalid for a Unix domain socket
}

// A Resetter breaks a connection, and reports whether the fault took place.
type Resetter interface{ Reset() bool }
