package dst

import (
	"net/netip"

	"github.com/dstkit/dst/simnet"
)

// Net returns the network, to set links and to make faults.
func (w *World) Net() *simnet.Network { return w.impl().Net() }

// Addr returns the host's IPv4 address.
func (h *Host) Addr() netip.Addr { return h.impl().Addr() }

// ChangeAddr gives a host that is down new IPv4 and IPv6 addresses, as a rescheduled pod gets:
//
//	db.Crash()
//	db.ChangeAddr()
//	db.Restart()
//
// The host's name then resolves to the new addresses, and the old ones are unreachable. Links,
// partitions and rules that name the host still apply. ChangeAddr panics if the host is running.
func (h *Host) ChangeAddr() { h.impl().ChangeAddr() }

// WaitTCP blocks until the host listens on a TCP port, at any of its addresses. It inspects the
// host's sockets and sends no traffic.
//
// If the process has ended, or does not listen within a minute of virtual time, the seed ends as
// with [World.Fatalf]. The failure shows the host's open ports and its last output. It waits for a
// host that is about to restart: see [RestartPolicy]. While [World.Chaos] runs, WaitTCP also waits for a host that is down or paused.
func (h *Host) WaitTCP(port uint16) *Host {
	h.impl().WaitTCP(port)
	return h
}

// WaitUDP is like [Host.WaitTCP] for a UDP socket that is bound to the port and not connected.
func (h *Host) WaitUDP(port uint16) *Host {
	h.impl().WaitUDP(port)
	return h
}

// A Listener is a listening TCP socket, or a UDP socket that is bound but not connected.
type Listener struct {
	Network string         // "tcp" or "udp", as for net.Dial
	Addr    netip.AddrPort // the address is unspecified if the socket listens on all of them
	Backlog int            // connections that the program has not accepted, or datagrams not read
}

// Listeners returns the host's listeners, sorted by network and address. Use it to find a port that
// the program chooses at run time, or to check that a service without responses reads its input.
func (h *Host) Listeners() []Listener {
	var list []Listener
	for _, l := range h.impl().Listeners() {
		list = append(list, Listener(l))
	}
	return list
}

// Forward leads the host's connections to one of its own TCP ports or socket files to another host.
// It is for a program that expects a server on its own machine:
//
//	api.Forward("localhost:5432", "db:5432")
//	api.Forward("/tmp/mysql.sock", "db:/run/mysqld/mysqld.sock")
//
// A port is forwarded at all of the host's addresses, and its connections cross the network like
// any others. Those of a socket file do not, so only the faults of the two hosts affect them. A
// listener on the host itself takes precedence. Forwarding lasts through restarts.
//
// Forward panics if an address is invalid, or if the other host has not been declared.
func (h *Host) Forward(from, to string) *Host {
	h.impl().Forward(from, to)
	return h
}

// Zone puts the host into a zone, such as a rack or a data center. The [Partitions] and [PowerLosses] of
// Chaos then also hit whole zones, as far as [Chaos.Down] allows: see [Chaos.CountZones].
//
// Zone panics if the host is in another zone, or if the name is not valid for a host.
func (h *Host) Zone(name string) *Host {
	h.impl().Zone(name)
	return h
}

// SetZoneLink sets the links between the hosts of two zones, including those that join them later:
//
//	w.SetZoneLink("east", "west", simnet.Link{Latency: simnet.Uniform(30*time.Millisecond, 40*time.Millisecond)})
//
// If a and b are equal, it sets the links within that zone. Other links keep their defaults. SetZoneLink
// panics if a zone has no host.
func (w *World) SetZoneLink(a, b string, link simnet.Link) { w.impl().SetZoneLink(a, b, link) }
