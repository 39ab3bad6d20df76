package dst

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Zone puts the host into a zone, such as a rack or a data center. The [Partitions] and [PowerLosses] of
// Chaos then also hit whole zones, as far as [Chaos.Down] allows: see [Chaos.CountZones].
//
// Zone panics if the host is in another zone, or if the name is not valid for a host.
func (h *Host) Zone(name string) *Host {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	if checkName(name) != "" {
		panic(fmt.Sprintf("dst: Zone of host %q: expected a name of letters, digits and hyphens, found %q", h.name, name))
	}
	if h.zone != "" && h.zone != name {
		panic(fmt.Sprintf("dst: Zone(%q): host %q is already in zone %q; declare another host", name, h.name, h.zone))
	}
	h.zone = name
	for _, l := range h.w.zoneLinks {
		l.apply(h)
	}
	return h
}

// SetZoneLink sets the links between the hosts of two zones, including those that join them later:
//
//	w.SetZoneLink("east", "west", simnet.Link{Latency: simnet.Uniform(30*time.Millisecond, 40*time.Millisecond)})
//
// If a and b are equal, it sets the links within that zone. Other links keep their defaults. SetZoneLink
// panics if a zone has no host.
func (w *World) SetZoneLink(a, b string, link simnet.Link) {
	w.in()
	sched.Enter()
	defer sched.Leave()
	for _, zone := range []string{a, b} {
		if zone == "" || !slices.ContainsFunc(w.hosts, func(h *Host) bool { return h.zone == zone }) {
			panic(fmt.Sprintf("dst: SetZoneLink: no host is in zone %q; call Host.Zone first", zone))
		}
	}
	l := zoneLink{a, b, link}
	w.zoneLinks = append(w.zoneLinks, l)
	for _, h := range w.hosts {
		l.apply(h)
	}
}

// A zoneLink is a call of SetZoneLink.
type zoneLink struct {
	a, b string
	link simnet.Link
}

// apply sets those links of h that l describes. It is called in kernel context.
func (l zoneLink) apply(h *Host) {
	for _, peer := range h.w.hosts {
		forward := h.zone == l.a && peer.zone == l.b
		backward := h.zone == l.b && peer.zone == l.a
		if peer != h && (forward || backward) {
			hook.Of(h.w.net).SetZoneLink(h.m.Stack(), peer.m.Stack(), l.link)
		}
	}
}
