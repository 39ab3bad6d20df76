package dst

import (
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/world"
)

// A Fault is a kind of fault that a test defines, for [World.AddFault].
type Fault struct {
	// Name identifies the fault in reports, scenarios and saved failures.
	Name string

	// Inject begins the fault on a host, and Heal, which may be nil, ends it. They run on goroutines of
	// the test's body, and may block. Chaos does not inject the fault again until Heal has returned.
	//
	// A fault without Inject hits single requests of a stand-in: see [World.FaultApplies].
	Inject, Heal func(*Host)

	// Hosts names declared hosts that Chaos may hit, one at a time. The default is its targets or, without
	// Inject, any host that asks.
	Hosts []string

	// Down makes the host count toward [Chaos.Down] until Heal has returned and [Chaos.Ready] succeeds.
	Down bool
}

// AddFault adds a kind of fault to each later call of [World.Chaos], in addition to its Kinds:
//
//	w.AddFault(dst.Fault{
//		Name:   "revoked key",
//		Hosts:  []string{"vault"},
//		Inject: func(*dst.Host) { revoked.Store(true) },
//		Heal:   func(*dst.Host) { revoked.Store(false) },
//	})
//
// Chaos draws it like its own kinds, and failures that need it are minimized and saved in the same way.
// [Scenario.Inject] scripts it. AddFault panics if f is invalid, or if Chaos is injecting faults.
func (w *World) AddFault(f Fault) {
	w.impl().AddFault(world.Fault{Name: f.Name, Inject: onHost(f.Inject), Heal: onHost(f.Heal), Hosts: f.Hosts, Down: f.Down})
}

// onHost converts a function of a [Fault], which may be nil.
func onHost(f func(*Host)) func(*world.Host) {
	if f == nil {
		return nil
	}
	return func(h *world.Host) { f((*Host)(h)) }
}

// FaultApplies reports whether a [Fault] without an Inject function hits the request that a stand-in is
// handling. The stand-in then produces its effect:
//
//	if w.FaultApplies("overload", r.Method+" "+r.URL.Path) {
//		rw.WriteHeader(http.StatusServiceUnavailable)
//		return
//	}
//
// The request's name, without its numbers and identifiers, makes a [Point] of the calling host. So rare
// requests get as many faults as frequent ones. Chaos hits one request, or all at a point for a while.
//
// The result is false on goroutines that belong to no host. If there is no such fault, the seed ends as with
// [World.Fatalf].
func (w *World) FaultApplies(fault, request string) bool {
	return w.impl().FaultApplies(fault, request)
}

// InRequest returns the point at which the host calls [World.FaultApplies] for a request. Its only fault
// is [Scenario.Inject].
func (h *Host) InRequest(pattern string) Point {
	return h.point(point.Place{Op: point.Ask, Pattern: pattern})
}

// Inject begins a [Fault] of the test on the point's host, or on the one that [Scenario.On] names.
//
// A fault without an Inject function needs a point of [Host.InRequest], and hits that request. With
// [Scenario.For], it also hits those that the point selects during that time.
func (s *Scenario) Inject(fault string) *Scenario { return (*Scenario)(s.impl().Inject(fault)) }
