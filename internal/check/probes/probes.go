// Package probes notes which calls of package probe a world has reached, and decides what happens at
// them. The sweep adds that up.
package probes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// A Set holds the sites that a world has come across. It is used in kernel context.
type Set struct {
	World *sched.World
	Host  func() string                          // of the calling goroutine, or ""
	Logf  func(host, format string, args ...any) // logs an event

	sites map[trial.Site]*probed
}

// A siteOn is a site on a host.
type siteOn struct {
	trial.Site
	host string
}

func (s siteOn) Key() uint64    { return sched.Thing(s.host + ": " + s.Site.String()).Key() }
func (s siteOn) String() string { return cmp.Or(s.host, "the test") + "'s " + s.Site.String() }

// A probed is what a world knows of a site.
type probed struct {
	good   bool              // it was true, or fired, or its knob was turned
	bad    bool              // it was false
	active bool              // a Buggify fires under this seed
	calls  map[string]uint64 // of a Buggify, by host
	value  uint64            // of a Knob
}

// Chances of Buggify and Knob: that a site is active under a seed, and that a call of one fires.
const (
	activeSites = 0.25
	firingCalls = 0.25
)

// Turned is told the value of a knob that the seed has turned.
func (set *Set) Turned(name string, value float64) {
	p := set.sites[trial.Site{Kind: probing.Knob, Name: name}]
	if !p.good {
		p.good = true
		set.Logf("", "probe: the Knob %q is turned to %v", name, value)
	}
}

// Reach notes that a site was reached, in kernel context, and says what is to happen there.
// Failed reports whether the seed fails by that; it does once a site.
func (set *Set) Reach(s trial.Site, ok bool) (answer uint64, failed bool) {
	p := set.sites[s]
	if p == nil {
		p = new(probed)
		if set.sites == nil {
			set.sites = map[trial.Site]*probed{}
		}
		set.sites[s] = p
		if s.Kind == probing.Buggify || s.Kind == probing.Knob {
			p.active = set.World.Stream("probe").On(sched.ChooseOther, s, 0).Chance(activeSites)
			if p.active && s.Kind == probing.Knob {
				p.value = set.World.Stream("probe").On(sched.ChooseProbe, s, 0).Uint64()
			}
		}
	}
	switch s.Kind {
	case probing.Knob:
		return p.value, false
	case probing.Buggify:
		return set.buggify(s, p), false
	}
	failed = !ok && !p.bad && s.Kind <= probing.Unreachable
	p.good, p.bad = p.good || ok, p.bad || !ok
	return 0, failed
}

// buggify decides whether a call fires. That depends on the seed, the site, the host and how
// many calls it made there, and on nothing else.
func (set *Set) buggify(s trial.Site, p *probed) uint64 {
	if !p.active {
		return 0
	}
	name := set.Host()
	if p.calls == nil {
		p.calls = map[string]uint64{}
	}
	p.calls[name]++
	if !set.World.Stream("probe").On(sched.ChooseProbe, siteOn{s, name}, p.calls[name]).Chance(firingCalls) {
		return 0
	}
	if !p.good {
		set.Logf(name, "probe: Buggify %q fires, for the first time", s.Name)
	}
	p.good = true
	return 1
}

// Reached returns the sites that the world came across, in order. The first is that of the
// world itself, if there can be others.
func (set *Set) Reached() (list []trial.Reached) {
	if !probing.Linked && len(set.sites) == 0 {
		return nil
	}
	list = append(list, trial.Reached{Good: true})
	for _, at := range slices.SortedFunc(maps.Keys(set.sites), trial.Site.Compare) {
		p := set.sites[at]
		list = append(list, trial.Reached{Site: at, Good: p.good && (at.Kind > probing.Unreachable || !p.bad)})
	}
	return list
}
