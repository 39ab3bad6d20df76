package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A unit is what Config.Down counts: a host, or the hosts of a zone.
type unit []Host

// units groups hosts, which may repeat, in the order of each unit's first host.
func (e *Engine) units(hosts []Host) []unit {
	var all []unit
	for _, h := range hosts {
		i := slices.IndexFunc(all, func(u unit) bool { return u[0] == h || e.config.CountZones && shareZone(u[0], h) })
		if i < 0 {
			all = append(all, unit{h})
		} else if !slices.Contains(all[i], h) {
			all[i] = append(all[i], h)
		}
	}
	return all
}

func hasZone(h Host) bool      { return h.Zone() != "" }
func shareZone(a, b Host) bool { return hasZone(a) && a.Zone() == b.Zone() }

func hasZones(e *Engine) bool     { return slices.ContainsFunc(e.targets(), hasZone) }
func mayCutZones(e *Engine) bool  { return hasZones(e) && e.mayIsolate() }
func mayKillZones(e *Engine) bool { return hasZones(e) && oneMayFail(e) }

// neighbors returns those of some hosts that are in the zone of h.
func neighbors(h Host, hosts []Host) []Host {
	return slices.DeleteFunc(slices.Clone(hosts), func(other Host) bool { return !shareZone(h, other) })
}

// partitionZone cuts a zone off from the rest, or from one other zone. Clients without a zone reach
// both sides.
func partitionZone(f *fault, d *sched.Stream) {
	f.prefer(hasZone)
	hosts := slices.Concat(f.e.targets(), f.e.networkOnly())
	inside := neighbors(f.order[0], hosts)
	outside := slices.DeleteFunc(hosts, func(h Host) bool {
		return slices.Contains(inside, h) || !hasZone(h) && !f.e.IsTarget(h)
	})
	if len(inside) == 0 || len(outside) == 0 {
		return
	}
	other := outside[d.N(len(outside))]
	if d.N(4) == 0 && hasZone(other) {
		outside = neighbors(other, outside)
	}
	f.cut(twoWay(inside, outside), f.partitionDuration(d))
}

func killZone(f *fault, d *sched.Stream) {
	f.prefer(hasZone)
	how, hosts := zoneKill(f, d)
	if len(hosts) > 0 {
		f.interrupt(d, how, hosts, f.prolong(f.duration))
	}
}

func zoneKill(f *fault, _ *sched.Stream) (point.Kind, []Host) {
	return killKind(!f.e.profile.sparesPower), neighbors(f.order[0], f.e.targets())
}

func aimZoneKill() *aim {
	a := aimKill(zoneKill)
	a.suits = func(e *Engine, h Host, _ *track.Visit) bool { return e.IsTarget(h) && hasZone(h) }
	return a
}

// zoneOf returns the name of the zone that a fault of whole zones hits, or "". Minimization may have
// moved such a fault to other hosts.
func (f *fault) zoneOf(hosts []string) string {
	if f.kind == nil || !f.kind.zonal || len(hosts) == 0 {
		return ""
	}
	first := f.e.host(hosts[0])
	if slices.ContainsFunc(hosts, func(name string) bool { return !shareZone(first, f.e.host(name)) }) {
		return ""
	}
	return first.Zone()
}

// side returns a text such as "a and b (zone east)".
func (f *fault) side(hosts []string) string {
	if zone := f.zoneOf(hosts); zone != "" {
		return text.List(hosts) + " (zone " + zone + ")"
	}
	return text.List(hosts)
}
