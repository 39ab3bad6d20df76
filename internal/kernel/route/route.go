// Package route says where the kernel leads the connections of hosts, other than to the address that they dial.
package route

import "net/netip"

// A Table holds the routers of a world. Its functions run in kernel context, and may be nil.
type Table struct {
	Local  Router
	Public Router // like Local, for connections to [PublicAddr]

	Refuses func(Dial) bool // the kernel then fails the dial with ECONNREFUSED
}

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

// A Dial is an attempt to open a stream connection.
type Dial struct {
	Server string // the host that it leads to, or "" if there is none
	To     Endpoint
	Addr   netip.Addr // invalid for a Unix domain socket
}
