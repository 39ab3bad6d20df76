//go:build linux && (amd64 || arm64)

package kernel

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Timeouts returns the time left on the timeouts that a request of the machine may be waiting under.
// First come the read deadlines of sockets and the timeouts of calls that are blocked on files, the
// most recently set first. Go's timers follow, the earliest first.
func (m *Machine) Timeouts() []time.Duration {
	var events []*sched.Event
	for _, pd := range m.k.polls {
		if pd.f == nil || pd.p.m != m || pd.f.sock == nil || !pd.half[0].event.Queued() {
			continue
		}
		if t := pd.f.sock.tcp; t == nil || !t.Listening() {
			events = append(events, &pd.half[0].event)
		}
	}
	for _, p := range m.processes() {
		for _, wp := range p.points {
			if wp.event.Queued() && (wp.f != nil || len(wp.more) > 0) {
				events = append(events, &wp.event)
			}
		}
	}
	return m.sm.Timeouts(events)
}

// Session returns the server's end of a connection, if an installed program on the machine has
// accepted it and still has it open.
func (m *Machine) Session(c *simnet.Connection) (descriptor.Session, bool) {
	for _, p := range slices.Backward(m.processes()) { // a child may share it with its parent
		if p.guest == nil {
			continue
		}
		for _, s := range slices.Concat(p.std, p.high) {
			if s.f == nil || s.f.sock == nil || s.f.sock.tcp == nil {
				continue
			}
			t := s.f.sock.tcp
			if conn, client, _, _ := t.End(); conn != c || client || !t.RemoteAddr().IsValid() {
				continue
			}
			peer := t.RemoteAddr()
			session := descriptor.Session{Port: t.LocalAddr().Port(), Client: netip.AddrPortFrom(peer.Addr().Unmap(), peer.Port())}
			session.ClientHost = m.k.net.HostAt(peer.Addr())
			if p != m.first {
				session.Signal = p.Signal
			}
			return session, true
		}
	}
	return descriptor.Session{}, false
}
