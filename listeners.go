package dst

import (
	"net/netip"

	"github.com/dstkit/dst/sched"
)

// A Listener is a listening TCP socket, or a UDP socket that is bound but not connected.
type Listener struct {
	Network string         // "tcp" or "udp", as for net.Dial
	Addr    netip.AddrPort // the address is unspecified if the socket listens on all of them
	Backlog int            // connections that the program has not accepted, or datagrams not read
}

// Listeners returns the host's listeners, sorted by network and address. Use it to find a port that
// the program chooses at run time, or to check that a service without responses reads its input.
func (h *Host) Listeners() []Listener {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	var list []Listener
	streams, datagrams := h.m.Stack().Listening()
	for _, addr := range streams {
		backlog, _ := h.m.Stack().Backlog(addr)
		list = append(list, Listener{"tcp", addr, backlog})
	}
	for _, addr := range datagrams {
		_, backlog := h.m.Stack().Backlog(addr)
		list = append(list, Listener{"udp", addr, backlog})
	}
	return list
}
