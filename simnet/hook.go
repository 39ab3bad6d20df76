package simnet

import (
	"net/netip"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
)

// hooks are the simulator's counterparts of the fields of [Network] with the same names.
type hooks struct {
	Observe       func(PacketEvent)
	Severed       func(from, to string, severed bool)
	ObserveStream func(StreamEvent)
	Told          func(format string, args ...any)
	RuleAdded     func(name string)
	Twice         func() bool

	Truncated func(src, dst netip.AddrPort)                  // called for the direction that Truncate has hit
	Delayed   func(src, dst netip.AddrPort, d time.Duration) // likewise for Delay

	Diverted func(rule string) // called in place of RuleAdded by a fault that makes a [hook.Detour]

	Silenced func(*Connection) // called when a fault starts to discard its segments

	Muted bool // suppresses both Told hooks, during changes that the test has not requested

	LabelRule func(n *Network, name, label string) // set by the network: names a rule in the log

	// These are set by the network.
	Faulty   func() bool                                          // see [Network.faulty]
	Broken   func(*TCP) bool                                      // see [TCP.broken]
	Breaker  func(*Connection) (rule string, client, server bool) // see [Connection.breaker]
	Retrying func(horizon time.Duration) bool                     // see [Network.retrying]
	GiveUp   func(horizon time.Duration)                          // see [Network.giveUp]

	// These serve the search for retries: see rally.go.
	Rally      hook.Rally               // the longest so far, or zero
	RoundTrips func(a, b string) uint64 // set by the network: of two hosts, since the world began
	Scripted   func(host string) bool   // whether the test's own code runs on a host; or nil
	Instant    bool                     // links neither delay nor lose packets

	// Resolve is set by the network. It returns the name server's response, or nil, and its delay.
	Resolve func(query []byte, tcp bool) ([]byte, time.Duration)

	Unknown func(host, name string) // called when the name server has no record of a name

	Router hook.Router // for the kernel; nil if no port is published
	Public hook.Router // like Router, for connections to [hook.PublicAddr]

	Detour *hook.Detour // applies to the next datagram that a socket sends, which clears it

	// These let a hunt inject faults within a host.
	Loopback bool                 // connections within a host and on Unix sockets have a [Connection] too
	Courier  hook.Courier         // or nil
	Refuses  func(hook.Dial) bool // for the kernel, which then fails the dial with ECONNREFUSED; or nil

	// These are set by the network, for fault points.
	Ends      func(*TCP) (c *Connection, client bool, written, read int64) // see [TCP.end]
	HostAt    func(netip.Addr) string                                      // the host with an address, or ""
	Describer func(a, b uint16) func([]byte) string                        // of either port, or nil: see [Network.Describe]

	SetZoneLink func(a, b *Stack, l Link) // set by the network
	S3          []string                  // the hosts of package sims3, whose requests are named in its terms

	// These faults are set by the network too.
	Truncate    func(c *Connection, fromClient bool, keep int)        // see [Connection.truncate]
	Delay       func(c *Connection, fromClient bool, d time.Duration) // see [Connection.delay]
	ResetClient func(*Connection) bool                                // see [Connection.resetClient]
	Move        func(*Stack)                                          // see [Stack.move]
}

//nolint:unused // hook.Of reaches them through a promoted method
type connectionHooks = hook.Private[struct {
	Names hook.Names    // nil until the first message
	Unix  hook.Resetter // the client's end if it is a Unix socket, which only the kernel knows; or nil
}]

type privateHooks = hook.Private[hooks]

func (n *Network) own() *hooks { return hook.In(&n.privateHooks) }

// setHooks sets the hooks that the network provides.
func (n *Network) setHooks() {
	own := n.own()
	own.Faulty, own.Ends, own.Describer = n.faulty, (*TCP).end, n.describer
	own.LabelRule = (*Network).labelRule
	own.Truncate, own.Delay, own.Move = (*Connection).truncate, (*Connection).delay, (*Stack).move
	own.ResetClient, own.Broken, own.Retrying, own.GiveUp = (*Connection).resetClient, (*TCP).broken, n.retrying, n.giveUp
	own.Breaker = (*Connection).breaker
	own.SetZoneLink = n.setZoneLink
	own.RoundTrips = n.roundTrips
	own.Resolve = func(query []byte, tcp bool) ([]byte, time.Duration) { return n.DNS().respond(query, "", tcp) }
	own.HostAt = func(addr netip.Addr) string {
		if s := n.byAddr(addr.Unmap()); s != nil {
			return s.name
		}
		return ""
	}
}

// end returns the connection that t is an end of, or nil, and the sequence numbers of the next
// bytes that the program writes and reads, which are 0 during the handshake.
func (t *TCP) end() (c *Connection, client bool, written, read int64) {
	if t.conn == nil {
		return nil, false, 0, 0
	} else if t.state == synSent {
		return t.conn, true, 0, 0
	}
	return t.conn, t.conn.client == t, t.base + int64(t.blen), t.copiedTo()
}

func (n *Network) describer(a, b uint16) func([]byte) string {
	if n.describers == nil {
		return nil
	} else if f := n.describers[a]; f != nil {
		return f
	}
	return n.describers[b]
}

func (n *Network) observesPackets() bool { return n.own().Observe != nil || n.Observe != nil }

func (n *Network) observesStreams() bool {
	return n.own().ObserveStream != nil || n.ObserveStream != nil
}

func (n *Network) mayRepeat() bool { return n.own().Twice != nil || n.Twice != nil }

// twice asks both Twice hooks, and reports whether either wants the datagram to arrive twice.
func (n *Network) twice() bool {
	own := n.own().Twice != nil && n.own().Twice()
	return n.Twice != nil && n.Twice() || own
}

func (n *Network) ruleAdded(name string) { hook.Call(n.own().RuleAdded, n.RuleAdded, name) }

func (n *Network) tell(format string, args ...any) {
	for _, told := range [...]func(string, ...any){n.own().Told, n.Told} {
		if told != nil && !n.own().Muted {
			told(format, args...)
		}
	}
}

// tellSevered calls the Severed hooks if the path has become blocked or clear.
func (p *path) tellSevered() {
	if p.told == !p.clear {
		return
	}
	p.told = !p.clear
	for _, severed := range [...]func(string, string, bool){p.n.own().Severed, p.n.Severed} {
		if severed != nil {
			severed(p.from.name, p.to.name, p.told)
		}
	}
}
