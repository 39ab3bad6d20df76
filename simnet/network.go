package simnet

import (
	"encoding/binary"
	"fmt"
	"net/netip"

	"github.com/dstkit/dst/sched"
)

// Limits that Linux keeps in /proc/sys; see [Network].
const (
	defaultRmem = 212992 // net.core.rmem_default, rmem_max
	defaultWmem = 212992 // net.core.wmem_default, wmem_max
	defaultMTU  = 1500   // of eth0
	loopbackMTU = 65536  // of lo
	defaultTTL  = 64     // net.ipv4.ip_default_ttl

	firstEphemeral = 32768 // net.ipv4.ip_local_port_range
	lastEphemeral  = 60999
)

// A Network joins the hosts of one world: one Ethernet segment, 10.0.0.0/16
// and fd00::/64, without a router to anywhere else.
//
// Its methods that change or read what a test is interested in (links, faults,
// counters, names of hosts) may be called from any goroutine. The others
// ([New], AddHost, Lookup and all methods of [Stack], [UDP] and [TCP]) are for the
// simulated kernel and are called in kernel context.
//
// The fields up to WmemMax belong to the test. Setting or clearing its functions does not affect dst's
// reports or Chaos.
type Network struct {
	// Trace, if set, is called for everything that happens to a packet. It runs
	// in kernel context and must not call the network. It changes nothing.
	Trace func(PacketEvent)

	// Observe, if set, is called for packets like Trace, but its events also have the packets'
	// numbers and payloads.
	Observe func(PacketEvent)

	// ObserveStream, if set, is called as TCP sockets connect, send and receive. Like Trace, it
	// runs in kernel context and must not call the network.
	ObserveStream func(StreamEvent)

	RmemMax int // net.core.rmem_max: the cap on SO_RCVBUF
	WmemMax int // net.core.wmem_max: the cap on SO_SNDBUF

	// The other fields are the simulator's own. It uses them in kernel context, and each function may be nil.

	PacketTap func(PacketEvent) // like Observe
	StreamTap func(StreamEvent) // like ObserveStream

	// Told is called for each link and fault that the test asks for, with a line such as "cut a > b". The
	// line may be formatted later: the arguments do not change.
	Told  func(format string, args ...any)
	Muted bool // suppresses Told, during changes that the test has not requested

	Twice    func() bool             // is asked for each datagram whether it arrives twice
	Unknown  func(host, name string) // is called when the name server has no record of a name
	Scripted func(host string) bool  // reports whether the test's own code runs on a host, which makes no [Rally]

	Rally   Rally   // the longest so far, or zero
	Instant bool    // links neither delay nor lose packets
	Detour  *Detour // applies to the next datagram that a socket sends, which clears it

	// These let faults hit the traffic within a host.
	Loopback bool    // connections within a host and on Unix sockets have a [Connection] too
	Courier  Courier // or nil

	observer         FaultObserver
	w                *sched.World
	net              *sched.Stream // latency, loss and so on; ephemeral ports
	stacks           []*Stack      // hosts and NATs, in order of declaration
	moved            []*Stack      // the host of each change of address
	hostCount        int           // hosts among them
	natCount         int           // NATs among them
	byName           map[string]*Stack
	def              Link          // of paths that have none of their own
	linkSet          bool          // a test has set a link
	mangle           bool          // damaged packets arrive on all links
	paths            []*path       // those that were used or named, in that order
	pool             *Datagram     // free packets
	big              *Datagram     // free packets with a buffer above smallBuffer
	bigBytes         int           // of these
	depth            int           // of tcpEnter
	inbox, inboxLast *Datagram     // segments that arrived between tcpEnter and tcpLeave
	flows            uint64        // TCP connections begun
	broken           int           // faults of single connections so far
	delays           []*holdup     // in effect, in order of beginning
	bursts           uint64        // UDP_SEGMENT sends
	rules            []*activeRule // in the order in which they are asked
	ruling           string        // the rule that a packet's event is due to
	flaps            []*Flapping   // in order of beginning
	captures         []*Capture
	packets          uint64                         // that Observe was told of
	describers       map[uint16]func([]byte) string // by port
	gen              uint64                         // changes when a route that a socket remembers may be wrong

	dns *DNS // nil before it is first needed

	etcHosts   []byte // what EtcHosts returns …
	etcHostsOf int    // … for so many hosts
}

// New returns a network without hosts, whose links are perfect.
func New(w *sched.World) *Network {
	return &Network{
		observer: unobserved{},
		w:        w,
		net:      w.Stream("net"),
		byName:   map[string]*Stack{},
		RmemMax:  defaultRmem,
		WmemMax:  defaultWmem,
		gen:      1,
	}
}

const (
	hostsPerOctet = 253 // .1 to .253 of each 10.0.x
	maxHosts      = 255 * hostsPerOctet
)

// AddHost declares a host and returns its network stack. Hosts get the
// addresses 10.0.0.1, 10.0.0.2, … 10.0.0.253, 10.0.1.1, … and fd00::1,
// fd00::2, … in order of declaration. It panics if the name is taken or cannot
// be a host's name.
func (n *Network) AddHost(name string) *Stack {
	s := n.add("AddHost", name)
	n.hostCount++
	s.id = uint32(n.hostCount)
	return s
}

// add declares a host or a NAT, which get their addresses alike.
func (n *Network) add(call, name string) *Stack {
	if err := checkName(name); err != "" {
		panic(fmt.Sprintf("simnet: %s: %s", call, err))
	}
	if s := n.byName[name]; s != nil && s.gateway != nil {
		panic(fmt.Sprintf("simnet: %s: %q is a NAT already", call, name))
	} else if s != nil {
		panic(fmt.Sprintf("simnet: %s: host %q exists already", call, name))
	}
	i := len(n.stacks)
	if i >= maxHosts-len(n.moved) {
		panic(fmt.Sprintf("simnet: %s: no address left after %d hosts", call, maxHosts))
	}
	addr, addr6 := addresses(i)
	s := n.newStack(name, i, addr, addr6)
	n.stacks = append(n.stacks, s)
	n.byName[name] = s
	n.gen++
	return s
}

// addresses returns the addresses at an index of the hosts' range.
func addresses(i int) (addr, addr6 netip.Addr) {
	a4 := [4]byte{10, 0, byte(i / hostsPerOctet), byte(1 + i%hostsPerOctet)}
	a6 := [16]byte{0: 0xfd}
	binary.BigEndian.PutUint32(a6[12:], uint32(i+1))
	return netip.AddrFrom4(a4), netip.AddrFrom16(a6)
}

func (n *Network) newStack(name string, index int, addr, addr6 netip.Addr) *Stack {
	return &Stack{
		n:     n,
		name:  name,
		index: index,
		addr:  addr,
		addr6: addr6,
		up:    true,
		on:    true,
		udp:   map[uint16]*UDP{},
		tcp:   map[uint16]*bucket{},
		conns: map[connection]*TCP{},
	}
}

// World returns the world that the network belongs to.
func (n *Network) World() *sched.World { return n.w }

// Lookup returns the stack of the named host, or nil.
func (n *Network) Lookup(name string) *Stack { return n.byName[name] }

// Hosts returns the hosts' names in order of declaration.
func (n *Network) Hosts() []string {
	sched.Enter()
	defer sched.Leave()
	return n.hosts()
}

func (n *Network) hosts() []string {
	names := make([]string, 0, len(n.stacks))
	for _, s := range n.stacks {
		if s.gateway == nil {
			names = append(names, s.name)
		}
	}
	return names
}

// names returns the names that a fault can apply to, for error messages.
func (n *Network) names() []string {
	names := make([]string, len(n.stacks))
	for i, s := range n.stacks {
		names[i] = s.name
	}
	return names
}

// byAddr returns the host that has an address on the segment, or nil.
func (n *Network) byAddr(a netip.Addr) *Stack {
	if a == nameServer4 || a == nameServer6 {
		return n.nameServer().server.stack
	}
	i := -1
	if a.Is4() {
		if b := a.As4(); b[0] == 10 && b[1] == 0 && b[3] >= 1 && b[3] <= hostsPerOctet {
			i = int(b[2])*hostsPerOctet + int(b[3]) - 1
		}
	} else {
		b := a.As16()
		if binary.BigEndian.Uint64(b[:8]) == 0xfd<<56 {
			if low := binary.BigEndian.Uint64(b[8:]); low <= maxHosts {
				i = int(low) - 1
			}
		}
	}
	if len(n.moved) > 0 && 0 <= i && i < maxHosts {
		return n.movedTo(a, i)
	}
	if i < 0 || i >= len(n.stacks) {
		return nil
	}
	return n.stacks[i]
}

// path returns the way from one host to another.
func (n *Network) path(from, to *Stack) *path {
	if p := from.pathTo(to); p != nil {
		return p
	}
	p := &path{n: n, from: from, to: to, link: n.def, name: from.name + " > " + to.name}
	p.key = sched.Thing(p.String()).Key()
	if to.index == serverIndex {
		p.partitioned = from.alone
		from.toServer = p
	} else {
		if from.index == serverIndex {
			p.partitioned = to.alone
		}
		if to.index >= len(from.paths) {
			from.paths = append(from.paths, make([]*path, len(n.stacks)-len(from.paths))...)
		}
		from.paths[to.index] = p
	}
	p.refresh()
	n.paths = append(n.paths, p)
	return p
}

// pathTo returns the way to another host, or nil if it was not used yet.
func (s *Stack) pathTo(to *Stack) *path {
	switch {
	case to.index == serverIndex:
		return s.toServer
	case to.index < len(s.paths):
		return s.paths[to.index]
	}
	return nil
}

// note adds a packet to the trace.
func (n *Network) note(what Verb, from, to *Stack, p *Datagram) {
	var f, t uint32
	if from != nil {
		f = from.ID()
	}
	if to != nil {
		t = to.ID()
	}
	n.w.Note(sched.KindPacket, f, uint64(what)<<56|uint64(p.proto)<<48|uint64(t)<<24|uint64(len(p.Payload)))
	if what != Sent && what != Delivered {
		n.noteFate(what, p)
	}
	if n.Trace != nil || n.observesPackets() {
		n.tellPacket(what, from, to, p)
	}
	for _, c := range n.captures {
		c.note(what, from, to, p)
	}
}

// tellPacket calls Trace and Observe. It is not inlined: its large variables would be on the stack
// of each goroutine that sends, also if nobody traces.
//
//go:noinline
func (n *Network) tellPacket(what Verb, from, to *Stack, p *Datagram) {
	e := n.event(what, from, to, p)
	if n.Trace != nil {
		n.Trace(e)
	}
	if !n.observesPackets() {
		return
	}
	if what == Sent || what == Local || p.number == 0 {
		n.packets++
		p.number = n.packets
	}
	e.Number, e.Nth, e.Payload = p.number, p.order, p.Payload
	if what == Sent || what == Local {
		e.Text = n.describe(p)
		if t := p.seg.from; p.proto == protoTCP && t != nil && len(p.Payload) > 0 {
			e.Stream, e.Offset = t.iss, p.seg.seq-t.iss-1
		}
	}
	show(n.PacketTap, n.Observe, e)
}

func (n *Network) event(what Verb, from, to *Stack, p *Datagram) PacketEvent {
	e := PacketEvent{
		Time: n.w.Now(), Verb: what, Proto: p.proto.String(),
		Src: p.src, Dst: p.dst, Size: len(p.Payload),
	}
	if p.proto == protoTCP {
		e.Flags = p.seg.flags.String()
	}
	e.Rule = n.ruling
	if from != nil {
		e.From = from.name
	}
	if to != nil {
		e.To = to.name
	}
	return e
}

// Describe names the messages to and from a port for the report of a failed run: "append 4
// entries, term 2" says more than the bytes. F gets the payload of a packet (for TCP, a segment's
// part of the stream), and returns "" if it has no name for it. For fault points, it also gets
// each whole write. It is called in kernel context, and must neither lock nor wait.
//
// HTTP, gRPC, DNS, Redis, PostgreSQL and MySQL messages have names without Describe. A name from f
// replaces that of the message in which the segment starts.
func (n *Network) Describe(port uint16, f func(payload []byte) string) {
	sched.Enter()
	defer sched.Leave()
	if n.describers == nil {
		n.describers = map[uint16]func([]byte) string{}
	}
	n.describers[port] = f
}

// describe returns the test's name for a packet, or "".
func (n *Network) describe(p *Datagram) string {
	for _, port := range [...]uint16{p.dst.Port(), p.src.Port()} {
		if f := n.describers[port]; f != nil && len(p.Payload) > 0 {
			return f(p.Payload)
		}
	}
	return ""
}
