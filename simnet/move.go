package simnet

import (
	"fmt"
	"net/netip"
)

// Move gives a host without processes addresses that no host has had. They come from the end of the
// range, so hosts that are declared later still get theirs in order.
func (s *Stack) Move() {
	n := s.n
	i := maxHosts - 1 - len(n.moved)
	if i < len(n.stacks) {
		panic(fmt.Sprintf("simnet: no address left for %q after %d hosts and %d changes of address", s.name, len(n.stacks), len(n.moved)))
	}
	s.powerOffTCP() // connections that were still closing
	addr, addr6 := addresses(i)
	for _, change := range [...][2]netip.Addr{{s.addr, addr}, {s.addr6, addr6}} {
		if n.dns != nil {
			n.dns.records().move(s.name, change[0], change[1])
		}
		if s.behind != nil {
			s.behind.gateway.move(change[0], change[1])
		}
	}
	s.addr, s.addr6 = addr, addr6
	n.moved, n.etcHosts = append(n.moved, s), nil
	n.gen++
	n.fault(faultMove, s, nil)
}

// movedTo returns the host that now has an address at an index of the hosts' range, or nil.
func (n *Network) movedTo(a netip.Addr, index int) *Stack {
	var s *Stack
	if index < len(n.stacks) {
		s = n.stacks[index]
	} else if k := maxHosts - 1 - index; k < len(n.moved) {
		s = n.moved[k]
	}
	if s == nil || !s.isLocal(a) {
		return nil
	}
	return s
}

// stale reports whether a packet is for an address that the host has given up since it was sent.
func (s *Stack) stale(d *Datagram) bool {
	to := d.dst
	if d.proto == protoICMP {
		to = d.src
	}
	return d.cast == unicast && s.gateway == nil && !s.isLocal(to.Addr())
}

// move changes an address in the records of a host's own name. Other names keep the old one.
func (z *zone) move(host string, from, to netip.Addr) {
	name, err := parseName(qualified(host))
	if err != nil {
		return // it has no records
	}
	if n := z.nodes[name.fold()]; n != nil {
		for i := range n.records {
			if r := &n.records[i]; (r.typ == typeA || r.typ == typeAAAA) && r.data == string(from.AsSlice()) {
				r.data = string(to.AsSlice())
			}
		}
	}
	z.remove(reverse(from), func(r *dnsRecord) bool { return r.typ == typePTR && r.data == string(name) })
	z.add(dnsRecord{reverse(to), typePTR, classIN, defaultRecordTTL, string(name)})
}

// move makes the forwarded ports of a host follow it. Its other mappings lead nowhere until they
// expire.
func (g *Gateway) move(from, to netip.Addr) {
	for _, m := range g.list {
		if m.static && m.key.inside.Addr() == from {
			delete(g.inside, m.key)
			m.key.inside = netip.AddrPortFrom(to, m.key.inside.Port())
			g.inside[m.key] = m
		}
	}
}
