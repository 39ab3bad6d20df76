package simnet

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// Reaches reports whether packets from one host can get to another at this moment: neither
// partitions, cuts nor interfaces that are down prevent it. Losses, rules and NATs do not count.
func (n *Network) Reaches(from, to string) bool {
	sched.Enter()
	defer sched.Leave()
	f, t := n.pair("Reaches", from, to)
	return f.Reaches(t)
}

// Reaches is like [Network.Reaches], for the simulator's own use in kernel context.
func (s *Stack) Reaches(to *Stack) bool {
	if s.down || s.flap || to.down || to.flap {
		return false
	}
	p := s.pathTo(to)
	return p == nil || !p.severed()
}

// Faulty reports whether any fault that Heal would end is in effect.
func (n *Network) Faulty() bool {
	return len(n.rules) > 0 || len(n.flaps) > 0 || len(n.delays) > 0 ||
		n.dns != nil && (len(n.dns.faults) > 0 || n.dns.server.udp == nil) ||
		slices.ContainsFunc(n.stacks, func(s *Stack) bool { return s.down || s.alone }) ||
		slices.ContainsFunc(n.paths, func(p *path) bool { return p.severed() || p.hold })
}

// Linked reports whether SetDefault, SetLink or SetLinkOneWay was called.
func (n *Network) Linked() bool {
	sched.Enter()
	defer sched.Leave()
	return n.linkSet
}

// Gateways returns the NATs, in order of declaration.
func (n *Network) Gateways() (all []*Gateway) {
	sched.Enter()
	defer sched.Leave()
	for _, s := range n.stacks {
		if s.gateway != nil {
			all = append(all, s.gateway)
		}
	}
	return all
}

// Uplink returns what SetUplink has set for a host.
func (n *Network) Uplink(host string) Rate {
	sched.Enter()
	defer sched.Leave()
	q := &n.host("Uplink", host).uplink
	if q.rate == 0 {
		return Rate{}
	}
	return Rate{Bandwidth: int64(q.rate), Queue: q.limit}
}

// Mangle makes damaged packets arrive on all links, as [Link.DeliverCorrupt] does on one.
func (n *Network) Mangle(on bool) {
	sched.Enter()
	defer sched.Leave()
	n.mangle = on
}

// Named reports whether the name server is in use: a host has asked it, or the test has
// called DNS.
func (n *Network) Named() bool {
	sched.Enter()
	defer sched.Leave()
	return n.dns != nil
}
