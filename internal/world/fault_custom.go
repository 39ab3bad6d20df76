package world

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

// A Fault is a kind of fault that a test defines.
type Fault struct {
	Name         string
	Inject, Heal func(*Host)
	Hosts        []string
	Down         bool
}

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

func (s *Scenario) Inject(fault string) *Scenario {
	return s.Choose("Inject", point.Inject, func(step *point.Step) {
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
