package event

import "net/netip"

// The operations of a Call event.
const (
	Send    Op = "send"
	Receive Op = "receive"
	Connect Op = "connect"
)

// A Listener is a port on which a host has listened at some time.
type Listener struct {
	Host, Proto string
	Addr        netip.AddrPort
}

// A Silence is a connection whose segments are discarded.
type Silence struct {
	Src, Dst       string // the client and the server
	Client, Server bool   // that end is still open
}

// An Inlet identifies what one socket of a host receives.
type Inlet struct {
	Src  string // "" for datagrams
	Port uint16
}

// InletOf returns the inlet of the messages from an address to a port.
func InletOf(proto, src string, port uint16) Inlet {
	if proto == "udp" {
		return Inlet{Port: port}
	}
	return Inlet{Src: src, Port: port}
}

// A Socket is what a goroutine is blocked on.
type Socket struct {
	Op     Op
	Peer   string // a host, or "" if any may send
	Port   uint16 // of the server
	Serves bool   // it waits for a request: the connection is accepted, or the socket has no peer
	Fault  *Event // that has broken the connection without telling this end, or nil
}
