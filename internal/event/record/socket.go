package record

import (
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

var socketOps = map[point.Op]event.Op{point.Send: event.Send, point.Receive: event.Receive, point.Connect: event.Connect}

// networkErrors are those that another host or the network causes.
var networkErrors = map[syscall.Errno]string{
	syscall.ECONNREFUSED: "ECONNREFUSED", syscall.ECONNRESET: "ECONNRESET", syscall.ECONNABORTED: "ECONNABORTED", syscall.EPIPE: "EPIPE",
	syscall.ETIMEDOUT: "ETIMEDOUT", syscall.ENETUNREACH: "ENETUNREACH", syscall.ENETDOWN: "ENETDOWN", syscall.EHOSTUNREACH: "EHOSTUNREACH",
}

// A port is one of a host.
type port struct {
	host, proto string
	number      uint16
}

// An inlet is one of a host.
type inlet struct {
	host string
	event.Inlet
}

// Socket records a host's call on a socket, if it listens, blocks or fails.
func (r *Recorder) Socket(host string, c *point.SocketCall) {
	const mostCalls = 10_000
	proto, g := "tcp", sched.CurrentGoroutine()
	if c.UDP {
		proto = "udp"
	}
	delete(r.waits, g)
	if _, known := r.opened[c.Connection]; !known && c.Connection != nil {
		r.opened[c.Connection] = r.world.Elapsed()
	}
	switch {
	case c.Blocks:
		r.waits[g] = c
	case c.Listens && c.Err == 0:
		r.ports[port{host: host, proto: proto, number: c.Local.Port()}] = r.world.Elapsed()
		if l := (event.Listener{Host: host, Proto: proto, Addr: c.Local}); !r.listened[l] {
			r.listened[l], r.Run.Listeners = true, append(r.Run.Listeners, l)
		}
	case c.Op == point.Receive && c.Err == 0:
		r.read(host, proto, c)
	case networkErrors[c.Err] != "" && len(r.Run.Calls) < mostCalls && !r.stopped:
		e := event.Event{
			Kind: event.Call, At: r.world.Elapsed(), Go: g, Host: host, Op: socketOps[c.Op], Proto: proto,
			Fate: event.Failed, Error: c.Err.Error(), Text: networkErrors[c.Err], Errno: c.Err,
		}
		for g := range r.world.Lineage {
			if !event.IsParallelDial(g.Stack) {
				e.Line, e.Via = event.Lines(g.Stack)
				e.Stack = event.ProgramStack(g.Stack)
				break
			}
		}
		if e.To, _ = r.peer(host, c); c.Remote.IsValid() {
			e.Dst = netip.AddrPortFrom(c.Remote.Addr().Unmap(), c.Remote.Port()).String()
		}
		r.identify(&e, c)
		if rule, _, _ := c.Connection.Breaker(); rule != "" {
			e.HitBy = []*event.Event{r.rules[rule]}
		}
		r.Run.Calls = append(r.Run.Calls, &e)
	}
}

// identify adds to the event of a failed call which connection or listener it was about.
func (r *Recorder) identify(e *event.Event, c *point.SocketCall) {
	if conn := c.Connection; conn != nil && c.Op != point.Connect {
		e.Since = r.opened[conn]
		e.Src, e.Dst = conn.ClientAddr.String(), conn.ServerAddr.String()
		if !c.Client {
			e.Src, e.Dst = e.Dst, e.Src
		}
		return
	}
	since, listened := r.ports[port{host: e.To, proto: e.Proto, number: c.Remote.Port()}]
	if !listened { // so no earlier event has touched the port
		since = e.At
	}
	e.Since = since
}

// peer returns the host at the other end of a socket, or "", and the port of the server.
func (r *Recorder) peer(host string, c *point.SocketCall) (peer string, port uint16) {
	switch addr := c.Remote.Addr().Unmap(); {
	case c.Connection != nil && c.Client:
		return c.Connection.Server, c.Connection.ServerAddr.Port()
	case c.Connection != nil:
		return c.Connection.Client, c.Connection.ServerAddr.Port()
	case c.Remote.Port() == 0:
		return "", c.Local.Port()
	case addr.IsLoopback() || addr.IsUnspecified():
		return host, c.Remote.Port()
	default:
		return r.net.HostAt(addr), c.Remote.Port()
	}
}

// socketOf returns the socket that a goroutine is blocked on, or nil.
func (r *Recorder) socketOf(w *sched.Wait) *event.Socket {
	c := r.waits[w.Number]
	polls := func(f runtime.Frame) bool { return strings.HasPrefix(f.Function, "internal/poll.(*FD).") }
	if c == nil || !slices.ContainsFunc(w.Stack, polls) { // it has given up, and is blocked elsewhere
		return nil
	}
	s := &event.Socket{Op: socketOps[c.Op]}
	s.Peer, s.Port = r.peer(w.Process, c)
	s.Serves = c.Op == point.Receive && (s.Peer == "" && c.UDP || c.Connection != nil && !c.Client)
	if rule, held, _ := c.Connection.Breaker(); held {
		s.Fault = r.rules[rule]
	}
	return s
}

// Operation records the start of an operation of Host.Clients. The caller sets its End and Error.
func (r *Recorder) Operation(host, name string, id int) *event.Event {
	e := &event.Event{Kind: event.Operation, At: r.world.Elapsed(), Host: host, Text: name, ID: id}
	if len(r.Run.Operations) < event.MaxEvents {
		r.Run.Operations = append(r.Run.Operations, e)
	}
	return e
}
