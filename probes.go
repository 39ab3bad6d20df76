package dst

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// Probes are the calls of package probe in the programs under test. A world notes which
// were reached; the sweep adds that up.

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

func init() {
	if sched.Available() {
		probing.Hit, probing.Turned = hit, turned
	}
}

// hit is called at each probe. Like a line of the log, it changes nothing in the run.
func hit(k probing.Kind, name string, ok bool) uint64 {
	w := current.Load()
	if w == nil || w.sw != sched.Current() {
		return 0
	}
	sched.EnterCall()
	answer, failed := w.probe(trial.Site{Kind: k, Name: name}, ok)
	sched.LeaveCall()
	if failed {
		what := "does not hold"
		if k == probing.Unreachable {
			what = "was reached"
		}
		sched.Enter()
		h, stack := w.hostOf(sched.CurrentProcess()), event.Callers()
		w.keep(event.Failure{
			Kind: event.FailedCheck, Name: name, Place: event.Innermost(stack), Stack: stack,
			Message: fmt.Sprintf("%s: probe.%v %s: %q at %v", h.subject(), k, what, name, event.Innermost(stack)),
		})
		sched.Leave()
	}
	return answer
}

// turned is told the value of a knob that a seed has turned.
func turned(name string, value float64) {
	w := current.Load()
	sched.EnterCall()
	if p := w.probes[trial.Site{Kind: probing.Knob, Name: name}]; !p.good {
		p.good = true
		w.event(nil, "probe: the Knob %q is turned to %v", name, value)
	}
	sched.LeaveCall()
}

// probe notes that a site was reached, in kernel context, and says what is to happen there.
// Failed reports whether the seed fails by that; it does once a site.
func (w *World) probe(s trial.Site, ok bool) (answer uint64, failed bool) {
	p := w.probes[s]
	if p == nil {
		p = new(probed)
		if w.probes == nil {
			w.probes = map[trial.Site]*probed{}
		}
		w.probes[s] = p
		if s.Kind == probing.Buggify || s.Kind == probing.Knob {
			p.active = w.sw.Stream("probe").On(sched.ChooseOther, s, 0).Chance(activeSites)
			if p.active && s.Kind == probing.Knob {
				p.value = w.sw.Stream("probe").On(sched.ChooseProbe, s, 0).Uint64()
			}
		}
	}
	switch s.Kind {
	case probing.Knob:
		return p.value, false
	case probing.Buggify:
		return w.buggify(s, p), false
	}
	failed = !ok && !p.bad && s.Kind <= probing.Unreachable
	p.good, p.bad = p.good || ok, p.bad || !ok
	return 0, failed
}

// buggify decides whether a call fires. That depends on the seed, the site, the host and how
// many calls it made there, and on nothing else.
func (w *World) buggify(s trial.Site, p *probed) uint64 {
	if !p.active {
		return 0
	}
	h, name := w.hostOf(sched.CurrentProcess()), ""
	if h != nil {
		name = h.name
	}
	if p.calls == nil {
		p.calls = map[string]uint64{}
	}
	p.calls[name]++
	if !w.sw.Stream("probe").On(sched.ChooseProbe, siteOn{s, name}, p.calls[name]).Chance(firingCalls) {
		return 0
	}
	if !p.good {
		w.event(h, "probe: Buggify %q fires, for the first time", s.Name)
	}
	p.good = true
	return 1
}

// reached returns the sites that the world came across, in order. The first is that of the
// world itself, if there can be others.
func (w *World) reached() (list []trial.Reached) {
	if !probing.Linked && len(w.probes) == 0 {
		return nil
	}
	list = append(list, trial.Reached{Good: true})
	for _, at := range slices.SortedFunc(maps.Keys(w.probes), trial.Site.Compare) {
		p := w.probes[at]
		list = append(list, trial.Reached{Site: at, Good: p.good && (at.Kind > probing.Unreachable || !p.bad)})
	}
	return list
}
