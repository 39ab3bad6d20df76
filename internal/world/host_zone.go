package world

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func (h *Host) Zone(name string) {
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
}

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
			h.w.net.SetZoneLink(h.m.Stack(), peer.m.Stack(), l.link)
		}
	}
}
