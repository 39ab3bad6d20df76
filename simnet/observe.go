package simnet

import (
	"net/netip"
	"time"
)

// A FaultObserver follows the faults of a network. Its methods are called in kernel context, and change nothing.
type FaultObserver interface {
	// Severed is called when packets can no longer get from one host to another, or can again.
	Severed(from, to string, severed bool)

	RuleAdded(name string)
	Diverted(rule string) // see [Network.NoteDetour]

	// These are called for the direction of a connection that the fault has hit.
	Truncated(src, dst netip.AddrPort)
	Delayed(src, dst netip.AddrPort, d time.Duration)

	Silenced(*Connection) // a fault starts to discard its segments
}

// unobserved is the observer of a new network.
type unobserved struct{}

func (unobserved) Severed(_, _ string, _ bool)                  {}
func (unobserved) RuleAdded(string)                             {}
func (unobserved) Diverted(string)                              {}
func (unobserved) Truncated(_, _ netip.AddrPort)                {}
func (unobserved) Delayed(_, _ netip.AddrPort, _ time.Duration) {}
func (unobserved) Silenced(*Connection)                         {}

// ObserveFaults sets the network's observer of faults. It is called before the world runs.
func (n *Network) ObserveFaults(o FaultObserver) { n.observer = o }

// NoteDetour tells the observer of a fault that makes a [Detour], whose effect it will see as that of a rule.
func (n *Network) NoteDetour(rule string) { n.observer.Diverted(rule) }

// HostAt returns the name of the host or NAT with an address, or "". It is called in kernel context.
func (n *Network) HostAt(addr netip.Addr) string {
	if s := n.byAddr(addr.Unmap()); s != nil {
		return s.name
	}
	return ""
}

// Describer returns the function of [Network.Describe] for either of two ports, or nil.
func (n *Network) Describer(a, b uint16) func([]byte) string {
	if f := n.describers[a]; f != nil {
		return f
	}
	return n.describers[b]
}

// End returns the connection that t is an end of, or nil, and the sequence numbers of the next
// bytes that the program writes and reads, which are 0 during the handshake.
func (t *TCP) End() (c *Connection, client bool, written, read int64) {
	if t.conn == nil {
		return nil, false, 0, 0
	} else if t.state == synSent {
		return t.conn, true, 0, 0
	}
	return t.conn, t.conn.client == t, t.base + int64(t.blen), t.copiedTo()
}

func (n *Network) observesPackets() bool { return n.PacketTap != nil || n.Observe != nil }

func (n *Network) observesStreams() bool { return n.StreamTap != nil || n.ObserveStream != nil }

// show passes an event to the simulator's function and then to the test's. Either may be nil.
func show[E any](simulator, test func(E), e E) {
	if simulator != nil {
		simulator(e)
	}
	if test != nil {
		test(e)
	}
}

// twice reports whether a datagram is to arrive twice.
func (n *Network) twice() bool { return n.Twice != nil && n.Twice() }

func (n *Network) tell(format string, args ...any) {
	if n.Told != nil && !n.Muted {
		n.Told(format, args...)
	}
}

// tellSevered calls the observer if the path has become blocked or clear.
func (p *path) tellSevered() {
	if p.told == !p.clear {
		return
	}
	p.told = !p.clear
	p.n.observer.Severed(p.from.name, p.to.name, p.told)
}
