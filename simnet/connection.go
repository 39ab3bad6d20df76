package simnet

import (
	"fmt"
	"net/netip"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// A Connection is a TCP connection between two hosts, from its first SYN on. Its methods break it
// as a firewall or load balancer does, while other connections, including new ones, keep working.
// [Network.Heal] does not restore it. Breaking a connection that is not open has no effect.
type Connection struct {
	Client, Server         string         // the host that dialed, and the host that it dialed
	ClientAddr, ServerAddr netip.AddrPort // as the client sees them

	// These are the simulator's own.
	Owner any      // for whoever follows its messages, so that both are freed together
	Unix  Resetter // the client's end if it is a Unix socket, which only the kernel knows; or nil

	client, server *TCP    // server is nil until the SYN has arrived
	verdict        Verdict // on every segment: Pass, Drop or Reject
	rule           string  // identifies the fault in packet events

	truncated *truncation // or nil
}

// newConnection returns the connection that t is opening, or nil if it leads to no other host.
func (t *TCP) newConnection() *Connection {
	server := t.s.n.byAddr(t.remote.Addr())
	if t.route.local && t.s.n.Loopback {
		server = t.s
	} else if server == nil || t.route.path == nil {
		return nil
	}
	return &Connection{Client: t.s.name, Server: server.name, ClientAddr: t.local, ServerAddr: t.remote, client: t}
}

// connection returns the connection that a packet belongs to, or nil.
func (d *Datagram) connection() *Connection {
	if d.proto != protoTCP || d.seg.from == nil {
		return nil
	}
	return d.seg.from.conn
}

// Connections returns the open TCP connections between two hosts, whichever of them dialed, in the
// order in which a created its sockets. An empty b means any other host. It panics if a host does
// not exist.
func (n *Network) Connections(a, b string) []*Connection {
	sched.Enter()
	defer sched.Leave()
	if b != "" {
		n.pair("Connections", a, b)
	}
	var open []*Connection
	for t := n.host("Connections", a).sockets.first; t != nil; t = t.nextSock {
		if c := t.conn; c != nil && c.Open() && (b == "" || b == c.Client || b == c.Server) {
			open = append(open, c)
		}
	}
	return open
}

// String returns a text such as "connection from api to db:5432".
func (c *Connection) String() string {
	sched.Enter()
	defer sched.Leave()
	return fmt.Sprintf("connection from %s to %s:%d", c.Client, c.Server, c.ServerAddr.Port())
}

// Open reports whether the connection is unbroken and a program still uses at least one end.
func (c *Connection) Open() bool {
	sched.Enter()
	defer sched.Leave()
	return c.verdict == Pass && c.truncated == nil && (c.usedBy(c.client) || c.usedBy(c.server))
}

func (c *Connection) usedBy(t *TCP) bool {
	return t != nil && t.conn == c && !t.dead() && (t.connected() || t.state == synSent)
}

// Reset drops the segments in flight and sends RST to both ends. Reads and writes then fail with
// ECONNRESET, and a dial with ECONNREFUSED. Data that has already arrived can still be read.
func (c *Connection) Reset() {
	sched.Enter()
	defer sched.Leave()
	if !c.sever(Reject, "was reset") {
		return
	}
	for _, t := range [...]*TCP{c.client, c.server} {
		if !c.usedBy(t) || t.route.path == nil {
			continue
		}
		n := t.s.n
		rst := n.rst(&Datagram{src: t.local, dst: t.remote})
		rst.seg, rst.answer = segment{flags: flagRST | flagACK, seq: t.rcvNxt, ack: t.max, to: t}, true
		n.ruling = c.rule
		n.path(t.route.path.to, t.s).transmit(rst)
	}
}

// ResetClient resets the connection as if an RST had just reached the client, whose unread data is
// lost. It reports whether the fault took place.
func (c *Connection) ResetClient() bool {
	if c.Unix != nil {
		return c.Unix.Reset()
	}
	t := c.client
	if !c.usedBy(t) || !c.inject("was reset") {
		return false
	}
	t.s.n.tcpEnter()
	defer t.s.n.tcpLeave()
	t.purge()
	t.abort()
	t.done(syscall.ECONNRESET)
	return true
}

// Expire is like [Connection.Reset], but each end gets its RST only when it next sends a segment,
// as after the idle timeout of a load balancer. Until then, the connection looks healthy.
func (c *Connection) Expire() {
	sched.Enter()
	defer sched.Leave()
	c.sever(Reject, "expired in a firewall")
}

// BlackHole silently drops all segments of the connection, including those in flight. An end fails
// with ETIMEDOUT when its retransmissions or keep-alive probes run out. An idle end without
// keep-alive never notices.
func (c *Connection) BlackHole() {
	sched.Enter()
	defer sched.Leave()
	c.sever(Drop, "was black-holed")
}

// sever applies v to all further segments, and reports whether the fault took place.
func (c *Connection) sever(v Verdict, predicate string) bool {
	if !c.inject(predicate) {
		return false
	}
	c.verdict = v
	c.client.s.n.observer.Silenced(c)
	return true
}

// inject records a fault of the connection, and reports whether it takes place.
func (c *Connection) inject(predicate string) bool {
	if !c.Open() {
		return false
	}
	n, clause := c.client.s.n, fmt.Sprintf("a %v %s", c, predicate)
	if !n.w.Injects(sched.ClassConnection, func() string { return clause }, c.Client, c.Server) {
		return false
	}
	n.broken++
	c.rule = fmt.Sprint("broken connection ", n.broken)
	n.observer.RuleAdded(c.rule)
	n.fault(faultConnection, c.client.s, n.byName[c.Server])
	n.tell("%s", clause)
	return true
}

// intercept discards an arriving packet if its connection is broken, and reports whether it did.
func (p *path) intercept(d *Datagram) bool {
	c := d.connection()
	if c == nil || c.verdict == Pass {
		return false
	}
	p.n.ruling = c.rule
	p.discard(d, c.verdict)
	return true
}

// A Resetter breaks a connection, and reports whether the fault took place.
type Resetter interface{ Reset() bool }
