//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/sched"
)

// A detour is the state of a connection that the network's [route.Router] has led to another machine.
// The calls of this file wait even on a non-blocking socket, since the program must not notice them.
type detour struct {
	dialed, target netip.AddrPort // of a TCP connection
	server         *Machine
	screen         route.Screen
	received       func([]byte)
}

// route asks the router, if there is one. It returns a nil machine if the connection stays here.
func (p *Process) route(c *Call, f *file, router route.Router, to route.Endpoint) (*Machine, route.Endpoint, syscall.Errno) {
	if router == nil {
		return nil, to, 0
	}
	r := router(p.m.Name(), to, f.wakeAll)
	if r.Wait {
		return nil, to, p.waitFor(c, f, 0)
	}
	for _, m := range p.k.machines {
		if m.Name() == r.Host {
			f.sock.detour = &detour{server: m, screen: r.Screen, received: r.Received}
			return m, r.To, 0
		}
	}
	f.sock.detour = nil
	return nil, to, 0
}

// routeTCP returns the address to connect to in place of to.
func (p *Process) routeTCP(c *Call, f *file, to netip.AddrPort) (netip.AddrPort, syscall.Errno) {
	if d := f.sock.detour; d != nil && d.dialed == to { // connect is repeated until it is decided
		return d.target, 0
	}
	addr, router := to.Addr().Unmap(), p.k.Routes.Local
	if addr == route.PublicAddr() {
		router = p.k.Routes.Public
	} else if !addr.IsLoopback() && !addr.IsUnspecified() && addr != p.stack.Addr() && addr != p.stack.Addr6() {
		return to, 0
	}
	m, end, errno := p.route(c, f, router, route.Endpoint{Port: to.Port()})
	if m == nil {
		return to, errno
	}
	switch {
	case to.Addr().Is4():
		addr = m.stack.Addr()
	case to.Addr().Is4In6():
		addr = netip.AddrFrom16(m.stack.Addr().As16())
	default:
		addr = m.stack.Addr6()
	}
	d := f.sock.detour
	d.dialed, d.target = to, netip.AddrPortFrom(addr, end.Port)
	return d.target, 0
}

// shown returns the addresses of a TCP connection as its client sees them.
func (d *detour) shown(local, remote netip.AddrPort) (_, _ netip.AddrPort) {
	if d == nil || !remote.IsValid() || remote.Addr() != d.target.Addr().Unmap() {
		return local, remote
	}
	addr := d.dialed.Addr().Unmap()
	if addr == netip.IPv4Unspecified() {
		addr = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	} else if addr.IsUnspecified() {
		addr = netip.IPv6Loopback()
	}
	return netip.AddrPortFrom(addr, local.Port()), netip.AddrPortFrom(addr, d.dialed.Port())
}

// routeUnix is findUnix for a call of connect.
func (p *Process) routeUnix(c *Call, u *unixSock, name string) (*unixSock, syscall.Errno) {
	o, errno := p.findUnix(u.kind, name)
	if errno == 0 || u.kind != syscall.SOCK_STREAM || name[0] != '/' {
		return o, errno
	}
	m, end, blocked := p.route(c, u.f, p.k.Routes.Local, route.Endpoint{Path: displayName(name)})
	switch {
	case blocked != 0:
		return nil, blocked
	case m == nil:
		return nil, errno
	}
	p.stack.DependOn(m.stack)
	if m.first == nil {
		return nil, syscall.ECONNREFUSED
	}
	return m.first.findUnix(u.kind, end.Path+"\x00")
}

// screen returns what to send in place of b, which is the program's memory.
func (p *Process) screen(c *Call, f *file, b []byte) ([]byte, syscall.Errno) {
	d := f.sock.detour
	if d == nil || len(b) == 0 {
		return b, 0
	}
	p.k.w.Requested(d.server.sm)
	if d.screen == nil {
		return b, 0
	}
	data := make([]byte, len(b))
	sched.CopyIn(data, unsafe.Pointer(&b[0]))
	switch d.screen(data, f.wakeAll) {
	case route.Hold:
		return nil, p.waitFor(c, f, 0)
	case route.Open:
		d.screen = nil
	}
	return data, 0
}

// show passes what a client has read into b, which is its memory, to the router.
func (d *detour) show(b []byte, n uintptr, errno syscall.Errno) {
	if d == nil || d.received == nil || errno != 0 || n == 0 {
		return
	}
	data := make([]byte, min(int(n), len(b)))
	sched.CopyIn(data, unsafe.Pointer(unsafe.SliceData(b)))
	d.received(data)
}
