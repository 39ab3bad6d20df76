//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// This file holds the faults that only a hunt injects: refused dials, and broken Unix sockets.

// refusesTCP reports whether a call of connect is to fail. The port is the one that the program has
// dialed, and addr is where the router has led it.
func (p *Process) refusesTCP(f *file, port uint16, addr netip.Addr) bool {
	refuses := p.k.Routes.Refuses
	if refuses == nil {
		return false
	}
	if c, _, _, _ := f.sock.tcp.End(); c != nil { // the call only asks for the result of an earlier one
		return false
	}
	server := p.k.net.HostAt(addr)
	if addr.IsLoopback() || addr.IsUnspecified() {
		server = p.m.Name()
	}
	return refuses(route.Dial{Server: server, To: route.Endpoint{Port: port}, Addr: addr})
}

// refusesUnix is [Process.refusesTCP] for a Unix socket.
func (p *Process) refusesUnix(u *unixSock, path string) bool {
	refuses := p.k.Routes.Refuses
	return refuses != nil && refuses(route.Dial{Server: p.serverOf(u), To: route.Endpoint{Path: path}})
}

// serverOf returns the name of the host that a Unix socket is dialing.
func (p *Process) serverOf(u *unixSock) string {
	if d := u.f.sock.detour; d != nil {
		return d.server.Name()
	}
	return p.m.Name()
}

// followUnix gives a new connection the fault points of a TCP connection, if a hunt has asked for that.
func (p *Process) followUnix(client, server *unixSock) {
	if !p.k.net.Loopback {
		return
	}
	c := &simnet.Connection{Client: p.m.Name(), Server: p.serverOf(client)}
	client.conn, client.client, server.conn = c, true, c
	c.Unix = client
}

// Reset implements [simnet.Resetter]. A Unix socket has no reset, so each end sees what it would if the
// other had closed its socket.
func (u *unixSock) Reset() bool {
	c := u.conn
	clause := func() string { return "a connection on a Unix socket of " + c.Server + " was closed" }
	if u.dead || u.wrShut && u.rdShut || !u.p.k.w.Injects(sched.ClassConnection, clause, c.Client, c.Server) {
		return false
	}
	u.shutdown(true, true)
	return true
}

// unixPoint completes a call on a Unix socket. As in TCP, the first byte has the position 1.
func (u *unixSock) unixPoint(call *point.Call) {
	call.Connection, call.Client, call.Position = u.conn, u.client, 1+u.sent
	if call.Op == point.Receive {
		unread, _ := u.nextSize()
		call.Position = 1 + u.received - int64(unread)
	}
}
