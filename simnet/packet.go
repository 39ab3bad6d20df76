package simnet

import (
	"hash/fnv"
	"net/netip"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// A Datagram is what a socket received. It comes from a pool: call Release when you have
// read it, and keep no part of it. Within this package it is any packet, TCP segments and
// ICMP errors too.
type Datagram struct {
	Payload   []byte         // kernel memory, valid until Release
	From      netip.AddrPort // in the form of the socket's family: a dual-stack socket sees ::ffff:10.0.0.2
	To        netip.AddrPort // where it was sent to: the host's address, a group or a broadcast address (IP_PKTINFO's ipi_addr)
	Interface int            // the interface that the address belongs to (ipi_ifindex): 1 lo, 2 eth0
	TTL       uint8          // hops left (IP_RECVTTL, IPV6_RECVHOPLIMIT)
	TOS       uint8          // type of service, traffic class (IP_RECVTOS, IPV6_RECVTCLASS)
	Segment   int            // of several datagrams that UDP_GRO joined: the size of each but the last; else 0
	Arrived   int64          // virtual time (SO_TIMESTAMP)
	Drops     uint32         // how many the socket had dropped by then (SO_RXQ_OVFL)

	// The rest is for the packet's way to the socket.

	proto    proto
	cast     cast           // to one host, to a group, to all
	src, dst netip.AddrPort // on the wire: never v4 mapped into v6
	n        *Network
	path     *path     // the way it takes; nil within a host
	seg      segment   // of TCP
	quote    icmpQuote // of ICMP: what it answers; seg is the header of a segment that it answers
	at       *Stack    // the host that a segment arrived at
	packetFlags
	order    uint64      // its number among those sent on the path
	hash     uint64      // of the payload as it is sent on the path; 0 until a decision needs it
	number   uint64      // for Network.Observe; a copy has the same
	burst    uint64      // the UDP_SEGMENT send that it is part of; 0: none
	truesize int         // what it counts for in the receive buffer
	buf      []byte      // Payload's memory, kept in the pool
	event    sched.Event // its arrival
	next     *Datagram   // in the pool, in a receive queue, or held
	free     bool        // in the pool
	failure  *Failure    // of one in an error queue
}

// packetFlags are properties that few packets have.
type packetFlags struct {
	received bool // has passed the link, and is at the receiving host's own line
	severed  bool // its hosts are cut off from each other, though its path is not
	answer   bool // made by a rule that rejected a packet: rules do not apply to it
	again    bool // a further copy of a broadcast; the sender sent one packet

	detour *Detour // until the first link has applied it, or nil
}

// proto is what a packet carries.
type proto uint8

const (
	protoUDP  proto = iota
	protoICMP       // destination unreachable; src and dst are those of the packet it answers
	protoTCP
)

func (p proto) String() string {
	switch p {
	case protoICMP:
		return "icmp"
	case protoTCP:
		return "tcp"
	}
	return "udp"
}

// cast says whether a packet is for one host, for a group or for all.
type cast uint8

const (
	unicast cast = iota
	multicast
	broadcast
)

const (
	smallBuffer = 2048     // all buffers up to this size are kept in the pool
	maxBig      = 16 << 20 // of larger ones, up to so many bytes
)

// get takes a packet with room for size bytes from the pool.
func (n *Network) get(size int) *Datagram {
	p := n.pool
	if size > smallBuffer && n.big != nil {
		p = n.big
		n.big = p.next
		n.bigBytes -= cap(p.buf)
	} else if p != nil {
		n.pool = p.next
	} else {
		p = &Datagram{n: n}
	}
	p.next = nil
	p.free = false
	p.burst, p.Segment, p.number = 0, 0, 0
	p.packetFlags = packetFlags{}
	if cap(p.buf) < size {
		p.grow(size)
	}
	p.Payload = p.buf[:size]
	return p
}

func (p *Datagram) grow(size int) {
	c := 128
	for c < size {
		c *= 2
	}
	p.buf = make([]byte, c)
}

// put gives a packet back to the pool.
func (n *Network) put(p *Datagram) {
	if p.free {
		panic("simnet: datagram released twice")
	}
	p.free = true
	p.path = nil
	p.Payload = nil
	p.failure = nil
	if p.proto != protoUDP {
		p.seg.from, p.seg.to = nil, nil
	}
	if cap(p.buf) > smallBuffer {
		if n.bigBytes < maxBig {
			n.bigBytes += cap(p.buf)
			p.next, n.big = n.big, p
		}
		return // beyond that the garbage collector takes it
	}
	p.next, n.pool = n.pool, p
}

// Release gives the datagram back to the pool.
func (d *Datagram) Release() { d.n.put(d) }

// clone copies a packet: for a duplicate, or for each receiver of a broadcast.
func (n *Network) clone(p *Datagram) *Datagram {
	q := n.get(len(p.Payload))
	copy(q.Payload, p.Payload)
	q.src, q.dst = p.src, p.dst
	q.proto, q.cast = p.proto, p.cast
	q.seg, q.quote, q.answer, q.burst, q.number = p.seg, p.quote, p.answer, p.burst, p.number
	q.Interface, q.TTL, q.TOS = p.Interface, p.TTL, p.TOS
	return q
}

// payloadHash returns the hash that marks the decisions about the packet. Saved failures hold its
// values, so it has to stay FNV, which is too slow to compute for each decision.
func (p *Datagram) payloadHash() uint64 {
	if p.hash == 0 {
		h := fnv.New64a()
		h.Write(p.Payload)
		p.hash = h.Sum64()
	}
	return p.hash
}

// fill copies memory of the program into the packet.
func (p *Datagram) fill(payload []byte) {
	if len(payload) > 0 {
		sched.CopyIn(p.Payload, unsafe.Pointer(unsafe.SliceData(payload)))
	}
}

const (
	udpHeader  = 8
	ipv4Header = 20
	ipv6Header = 40
	fragHeader = 8 // IPv6's fragment extension
)

// ipHeader returns the size of the IP header that a packet to a needs.
func ipHeader(a netip.Addr) int {
	if a.Is4() {
		return ipv4Header
	}
	return ipv6Header
}

// fragments returns how many IP packets a datagram makes on a link, and their
// bytes in all.
func (p *Datagram) fragments(mtu int) (count, bytes int) {
	header := ipHeader(p.dst.Addr())
	if p.proto == protoTCP {
		header += tcpHeader // segments, each with a header
		each := max(mtu-header, 1)
		count = max(1, (len(p.Payload)+each-1)/each)
		return count, len(p.Payload) + count*header
	}
	data := len(p.Payload) + udpHeader
	if p.proto == protoICMP {
		data += header // quotes the header of what it answers
	}
	if header+data <= mtu {
		return 1, header + data
	}
	if header == ipv6Header {
		header += fragHeader
	}
	each := (mtu - header) &^ 7 // fragments begin at multiples of 8 bytes
	count = (data + each - 1) / each
	return count, data + count*header
}

// truesize returns how much room a datagram takes in Linux's receive buffer: not the size of its
// payload, but that of the memory for it. How many datagrams a buffer holds depends on this. The
// constants were measured on Linux.
func truesize(payload int) int {
	const (
		skb      = 256 // struct sk_buff
		overhead = 384 // headers, alignment, struct skb_shared_info
		small    = 576 // the allocator's bucket for small packets
		maxAlloc = 32768
		page     = 4096
	)
	size := payload + overhead
	if size <= small {
		return skb + small
	}
	if size > maxAlloc {
		return skb + small + (payload+page-1)&^(page-1) // whole pages beside the headers
	}
	c := 1024
	for c < size {
		c *= 2
	}
	return skb + c
}

// arrival is a packet as an event: it is due at the end of its path.
type arrival Datagram

func (a *arrival) Fire() {
	p := (*Datagram)(a)
	p.path.inflight--
	p.path.arrive(p)
}
