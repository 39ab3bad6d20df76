package diagnose

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// explainFormerAddress adds a host that has kept using the old address of one that moved.
func (q *inquiry) explainFormerAddress() {
	owners := map[netip.Addr]string{}
	stale := map[[2]string]*event.Event{} // by sender and former owner
	var pairs [][2]string
	for _, p := range filter(q.past, func(e *event.Event) bool { return e.Kind == event.Packet }) {
		dst, _ := netip.ParseAddrPort(p.Dst) // the recorder has formatted it
		if pair := [2]string{p.Host, owners[dst.Addr()]}; p.To != "" {
			owners[dst.Addr()] = p.To
			delete(stale, [2]string{p.Host, p.To})
		} else if pair[1] != "" && p.Dropped() && p.Fate != event.Unreachable { // or it never left its host
			if stale[pair] == nil {
				pairs = append(pairs, pair)
			}
			stale[pair] = p
		}
	}
	for _, pair := range pairs {
		if p := stale[pair]; p != nil {
			clause := fmt.Sprintf("%s still sent to %s%s, the former address of %s", p.Host, p.Dst, at(message(p)), pair[1])
			q.add(report.Evidence{Topic: report.Address, Proof: report.Observed, Vague: !q.waiting(), Clause: clause, Events: []*event.Event{p}})
			return
		}
	}
}

// explainWrongAddresses adds the addresses that a host has dialed although nothing ever listened
// there. It needs no rerun.
func (q *inquiry) explainWrongAddresses() {
	const most = 2
	refused := filter(q.past, func(e *event.Event) bool {
		return e.Kind == event.Packet && e.Proto == "udp" && e.Fate == event.Refused
	})
	dials := filter(q.run.Calls, func(c *event.Event) bool { return c.Op == event.Connect && c.At <= q.failure.At && c.HitBy == nil })
	seen := map[string]bool{}
	for _, e := range slices.Concat(dials, refused) {
		dst, err := netip.ParseAddrPort(e.Dst)
		if err != nil || len(seen) == most {
			continue
		}
		target := e.Dst
		if dst.Addr().IsLoopback() {
			target = "localhost:" + strconv.Itoa(int(dst.Port()))
		} else if e.To != "" {
			target = e.To + ":" + strconv.Itoa(int(dst.Port()))
		}
		if seen[e.Host+" "+target] || q.wasServed(e, dst) {
			continue
		}
		seen[e.Host+" "+target] = true
		verb := map[string]string{"tcp": "dialed", "udp": "sent datagrams to"}[e.Proto]
		v := report.Evidence{Topic: report.Address, Proof: report.Observed, Events: []*event.Event{e}}
		v.Clause = fmt.Sprintf("%s %s %s%s, where nothing ever listened", e.Host, verb, target, at(e))
		if v.Details = q.alternatives(e, dst); e.Kind == event.Call {
			q.insert(e)
		}
		// A program may also dial an optional service, such as a collector of traces.
		v.Vague = q.search.Faults() > 0 || len(q.run.Injections) > 0
		q.add(v)
	}
}

// wasServed reports whether the destination of a dial or datagram was right at some time.
func (q *inquiry) wasServed(e *event.Event, dst netip.AddrPort) bool {
	to := cmp.Or(e.To, e.Host)
	if e.To == "" && !dst.Addr().IsLoopback() { // the address may have been a host's
		return slices.ContainsFunc(q.past, func(p *event.Event) bool { return p.Dst == e.Dst && p.Fate == event.Delivered })
	}
	return slices.ContainsFunc(q.run.Listeners, func(l event.Listener) bool {
		return l.Host == to && l.Proto == e.Proto && l.Addr.Port() == dst.Port() && (to == e.Host || !l.Addr.Addr().IsLoopback())
	}) || e.Proto == "udp" && slices.ContainsFunc(q.past, func(p *event.Event) bool { return p.Src == e.Dst })
}

// alternatives lists who listens on the port of a wrong address, or else the ports of its host.
func (q *inquiry) alternatives(e *event.Event, dst netip.AddrPort) (lines []string) {
	var ports []string
	for _, l := range q.run.Listeners {
		switch port := strconv.Itoa(int(l.Addr.Port())); {
		case l.Proto != e.Proto:
		case l.Addr.Port() != dst.Port():
			if l.Host == e.To && e.To != e.Host && !slices.Contains(ports, port) {
				ports = append(ports, port)
			}
		case l.Addr.Addr().IsLoopback():
			lines = append(lines, fmt.Sprintf("%s listens only on %v, which other hosts cannot reach", l.Host, l.Addr))
		case slices.ContainsFunc(q.past, func(p *event.Event) bool { return p.Host == e.Host && p.To == l.Host }):
			lines = append(lines, l.Host+" listens on port "+port)
		default:
			lines = append(lines, fmt.Sprintf("%s listens on port %s, and %s never contacted it", l.Host, port, e.Host))
		}
	}
	if lines = slices.Compact(lines); len(lines) == 0 && len(ports) > 0 {
		return []string{e.To + " listens on port " + text.List(ports[:min(len(ports), 5)])}
	}
	return lines[:min(len(lines), 2)]
}
