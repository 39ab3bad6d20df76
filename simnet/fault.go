package simnet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/sched"
)

// host returns the named host's stack. If there is none, it panics with the name of the method
// that the test called.
func (n *Network) host(call, name string) *Stack {
	if name == NameServer {
		return n.nameServer().server.stack
	}
	s := n.byName[name]
	if s == nil {
		panic(fmt.Sprintf("simnet: %s: no host %q; known hosts: %s", call, name, strings.Join(n.names(), ", ")))
	}
	return s
}

func (n *Network) pair(call, from, to string) (*Stack, *Stack) {
	f, t := n.host(call, from), n.host(call, to)
	if f == t {
		panic(fmt.Sprintf("simnet: %s: %q to itself: traffic within a host meets no link", call, from))
	}
	return f, t
}

// linked panics if packets between two hosts do not take a link between them.
func (n *Network) linked(call string, a, b *Stack) {
	if n.direct(a, b) || n.direct(b, a) {
		return
	}
	if a.behind == nil {
		a, b = b, a
	}
	panic(fmt.Sprintf("simnet: %s: there is no link between %q and %q: %q is behind the NAT %q, and its links lead there", call, a.name, b.name, a.name, a.behind.name))
}

// SetDefault sets the link of every pair of hosts that has none of its own,
// of hosts yet to come too. Packets under way keep their fate.
func (n *Network) SetDefault(l Link) {
	l.check("SetDefault")
	sched.Enter()
	defer sched.Leave()
	n.linkSet = true
	if !n.w.Injects(sched.ClassLink, func() string { return fmt.Sprintf("the default link was set to %v", l) }) {
		return
	}
	n.def = l
	for _, p := range n.paths {
		if !p.own {
			p.link = l
			p.refresh()
		}
	}
	n.fault(faultLink, nil, nil)
	n.tell("default link %v", l)
}

// SetLink sets the link between two hosts, in both directions.
func (n *Network) SetLink(a, b string, l Link) {
	l.check("SetLink")
	sched.Enter()
	defer sched.Leave()
	x, y := n.pair("SetLink", a, b)
	n.linked("SetLink", x, y)
	if !n.w.Injects(sched.ClassLink, func() string { return fmt.Sprintf("the link between %s and %s was set to %v", a, b, l) }, a, b) {
		return
	}
	n.setLink(x, y, l)
	n.setLink(y, x, l)
	n.tell("link %s = %s %v", a, b, l)
}

// SetLinkOneWay sets the link from one host to another.
func (n *Network) SetLinkOneWay(from, to string, l Link) {
	l.check("SetLinkOneWay")
	sched.Enter()
	defer sched.Leave()
	f, t := n.pair("SetLinkOneWay", from, to)
	n.linked("SetLinkOneWay", f, t)
	if !n.w.Injects(sched.ClassLink, func() string { return fmt.Sprintf("the link from %s to %s was set to %v", from, to, l) }, from, to) {
		return
	}
	n.setLink(f, t, l)
	n.tell("link %s > %s %v", from, to, l)
}

// SetZoneLink is like SetLink, but is no fault, and leaves the other links to the defaults of Chaos.
func (n *Network) SetZoneLink(a, b *Stack, l Link) {
	l.check("SetZoneLink")
	n.linked("SetZoneLink", a, b)
	wasSet := n.linkSet
	n.setLink(a, b, l)
	n.setLink(b, a, l)
	n.linkSet = wasSet
}

func (n *Network) setLink(from, to *Stack, l Link) {
	p := n.path(from, to)
	p.own, n.linkSet = true, true
	p.link = l
	p.refresh()
	n.fault(faultLink, from, to)
}

// Partition cuts the network into sides: hosts of different sides do not
// reach each other. Hosts that are not named still reach everyone. If there is one side
// only, it is cut off from all hosts that are not on it. Partitions add up until
// Heal. The name server can be named like a host: [NameServer]. A packet
// is lost if its way is partitioned when it is sent or when it is due to arrive.
func (n *Network) Partition(sides ...[]string) {
	sched.Enter()
	defer sched.Leave()
	members := n.stacks
	sideOf := make([]int, len(n.stacks)+1) // 0: not named; the last is the name server's
	side := func(s *Stack) *int { return &sideOf[min(s.index, len(n.stacks))] }
	for i, names := range sides {
		for _, name := range names {
			s := n.host("Partition", name)
			if at := *side(s); at != 0 && at != i+1 {
				panic(fmt.Sprintf("simnet: Partition: host %q is on two sides", name))
			}
			*side(s) = i + 1
			if s.index == serverIndex && len(members) == len(n.stacks) {
				members = append(slices.Clone(n.stacks), s)
			}
		}
	}
	if !n.w.Injects(sched.ClassNetwork, func() string { return partitionClause(sides) }, slices.Concat(sides...)...) {
		return
	}
	alone := len(sides) == 1
	n.tell("partition %s", fmt.Sprint(sides))
	for _, a := range n.stacks {
		if alone && *side(a) != 0 && len(members) == len(n.stacks) {
			n.leaveServer(a)
		}
	}
	for _, a := range members {
		for _, b := range members {
			x, y := *side(a), *side(b)
			if x == y || !alone && (x == 0 || y == 0) {
				continue
			}
			p := n.path(a, b)
			p.partitioned = true
			p.refresh()
			n.fault(faultPartition, a, b)
		}
	}
}

func partitionClause(sides [][]string) string {
	var names []string
	for _, side := range sides {
		names = append(names, strings.Join(side, ", "))
	}
	if len(names) == 1 {
		names = append(names, "the other hosts")
	}
	return "a partition separated " + strings.Join(names, " from ")
}

// leaveServer cuts a host off from the name server, even if that is not in use yet.
func (n *Network) leaveServer(s *Stack) {
	s.alone = true
	if n.dns == nil {
		return
	}
	server := n.dns.server.stack
	for _, p := range [...]*path{s.toServer, server.pathTo(s)} {
		if p != nil {
			p.partitioned = true
			p.refresh()
		}
	}
}

// Cut cuts the way from one host to another; the way back stays. A packet is
// lost if its way is cut when it is sent or when it is due to arrive.
func (n *Network) Cut(from, to string) {
	sched.Enter()
	defer sched.Leave()
	if n.w.Injects(sched.ClassNetwork, func() string { return "the link from " + from + " to " + to + " was cut" }, from, to) {
		n.setFault("Cut", faultCut, from, to, func(p *path) { p.cut = true })
	}
}

// Mend undoes Cut and Partition for the way from one host to another.
func (n *Network) Mend(from, to string) {
	sched.Enter()
	defer sched.Leave()
	n.setFault("Mend", faultMend, from, to, func(p *path) { p.cut, p.partitioned = false, false })
}

// Hold keeps the packets that arrive at the end of the way from one host to
// another, until Release or Heal.
func (n *Network) Hold(from, to string) {
	sched.Enter()
	defer sched.Leave()
	if n.w.Injects(sched.ClassNetwork, func() string { return "packets from " + from + " to " + to + " were held" }, from, to) {
		n.setFault("Hold", faultHold, from, to, func(p *path) { p.hold = true })
	}
}

// Release ends Hold: the packets arrive now, in the order in which they would have
// arrived.
func (n *Network) Release(from, to string) {
	sched.Enter()
	defer sched.Leave()
	n.setFault("Release", faultRelease, from, to, func(p *path) { p.hold = false }).release()
}

func (n *Network) setFault(call string, kind faultKind, from, to string, set func(*path)) *path {
	f, t := n.pair(call, from, to)
	if kind == faultHold || kind == faultRelease {
		n.linked(call, f, t)
	}
	p := n.path(f, t)
	set(p)
	p.refresh()
	n.fault(kind, p.from, p.to)
	n.tell("%s %s > %s", strings.ToLower(call), from, to)
	return p
}

// Heal ends all faults: partitions and cuts are mended, held packets are released (in
// order of arrival on each way, one way after the other), interfaces that are down come up,
// flapping ends, rules are removed, and the name server recovers. Links, lines and DNS
// records keep their settings, and NATs their mappings. A broken [Connection] stays broken.
func (n *Network) Heal() {
	sched.Enter()
	defer sched.Leave()
	n.fault(faultHeal, nil, nil)
	n.tell("heal")
	for len(n.flaps) > 0 {
		n.flaps[0].end()
	}
	n.rules = nil
	for _, s := range n.stacks {
		s.down, s.alone = false, false
		s.refresh()
	}
	if n.dns != nil {
		n.dns.heal()
	}
	for _, p := range n.paths {
		p.cut, p.partitioned, p.hold = false, false, false
		p.refresh()
	}
	for _, p := range n.paths {
		p.release()
	}
	for len(n.delays) > 0 {
		n.delays[0].Fire()
	}
}

// Down takes a host's interface eth0 down: what it sends to others fails with
// ENETUNREACH, and what arrives for it is lost. Traffic within the host goes
// on, and so do packets that it sent before.
func (n *Network) Down(host string) {
	sched.Enter()
	defer sched.Leave()
	s := n.host("Down", host)
	if !n.w.Injects(sched.ClassNetwork, func() string { return host + "'s network interface went down" }, host) {
		return
	}
	s.down = true
	s.refresh()
	n.fault(faultDown, s, nil)
	n.tell("interface of %s down", host)
}

// Up brings a host's interface up again.
func (n *Network) Up(host string) {
	sched.Enter()
	defer sched.Leave()
	s := n.host("Up", host)
	s.down = false
	s.refresh()
	n.fault(faultUp, s, nil)
	n.tell("interface of %s up", host)
}
