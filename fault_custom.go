package dst

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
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
	w.in()
	added := &custom.Fault{Name: f.Name, Hosts: slices.Clone(f.Hosts), Down: f.Down, World: w.sw, Go: adapter{w}.Go}
	if f.Inject != nil {
		var order sync.Mutex // of the calls, which the race detector has to see
		wrap := func(field string, function func(*Host)) func(string) {
			return func(host string) {
				order.Lock()
				defer order.Unlock()
				if function != nil {
					w.within(field+" of the fault "+f.Name, limit.TCPGivesUp, func() { function(w.Host(host)) })
				}
			}
		}
		added.Inject = wrap("Inject", f.Inject)
		added.Heal = wrap("Heal", f.Heal)
	}
	sched.Enter()
	defer sched.Leave()
	if err := w.faults.checkCustom(f); err != nil {
		panic(fmt.Sprintf("dst: AddFault(%q): %v", f.Name, err))
	}
	w.mustExist("AddFault", f.Hosts)
	w.faults.custom = append(w.faults.custom, added)
}

func (fs *faults) checkCustom(f Fault) error {
	plain := strings.Join(strings.Fields(text.OneLine(f.Name)), " ")
	existing, _ := fs.custom.Find(f.Name)
	switch {
	case f.Name == "" || f.Name != plain || strings.ContainsAny(f.Name, `;#"`):
		return errors.New(`expected a Name such as "revoked key": words with single spaces, and without ; # or "`)
	case chaos.IsKind(f.Name) || existing != nil:
		return errors.New("another kind of fault has this name; choose a new one")
	case f.Inject == nil && (f.Heal != nil || f.Down):
		return errors.New("expected an Inject function with Heal or Down, found nil")
	case fs.chaos.Running():
		return errors.New("faults are in progress; add a fault, or start the server that adds it, before World.Chaos")
	}
	return nil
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
	const longest = 200
	w.in()
	subject := cmp.Or(text.Shorten(text.OneLine(request), longest), "a request")
	sched.Enter()
	applies, err := w.faults.ask(fault, subject)
	if err != nil { // an HTTP server would recover a panic
		sched.Leave()
		w.status.fatal(failedCheck("FaultApplies: " + err.Error()))
	}
	sched.LeaveCall() // a question must not order goroutines for the race detector
	return applies
}

// ask is called in kernel context.
func (fs *faults) ask(name, subject string) (applies bool, err error) {
	f, err := fs.custom.Find(name)
	if err != nil {
		return false, err
	}
	if !f.InRequests() {
		return false, fmt.Errorf("expected a fault without Inject, found %q; let its functions set a variable instead", name)
	}
	p := sched.CurrentProcess()
	h := hostOf(p)
	if h == nil || fs.points == nil {
		return false, nil
	}
	question := point.Visit{Host: h.name, Op: point.Ask, Subject: subject, About: f.Name}
	return fs.points.Ask(p.Machine(), question, f.Covers(&question)), nil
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
func (s *Scenario) Inject(fault string) *Scenario {
	return s.choose("Inject", point.Inject, func(step *point.Step) {
		f, err := s.w.faults.custom.Find(fault)
		if err != nil {
			panic("dst: Inject: " + err.Error())
		}
		s.state.Custom = f
		step.Origin = fault
		if f.InRequests() {
			step.Kind = point.Apply
			step.About = fault
		}
	})
}
