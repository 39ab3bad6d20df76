package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// A step is one of a saved scenario that has yet to happen.
type step struct {
	point.Trigger
	index int
	due   bool // its point has been reached, and its fault comes later
}

// offerStep injects the fault of the scenario's next step if that is due. A fault that the limits
// do not allow waits for the next visit.
func (e *Engine) offerStep(v *track.Visit, verdict *point.Verdict) {
	s := &e.steps[0]
	if s.due || !s.Reached(&v.Visit) || verdict.Decided() || e.endangersLock(v, s.Kind) {
		return
	}
	if v.Call.Excludes(s.Err) {
		return
	}
	at := &scene{*v, verdict}
	if s.Later == 0 {
		e.takeStep(at)
		return
	}
	s.due, at.verdict = true, nil
	e.sim.After(s.Later, func() {
		if s.due = false; !e.stopped {
			e.takeStep(at)
		}
	})
}

func (e *Engine) takeStep(at *scene) {
	s, selected := e.steps[0], e.rows()
	i := slices.IndexFunc(selected, func(k *kind) bool { return k.name == s.Origin })
	if i < 0 { // the test no longer asks for such faults
		return
	}
	f := e.newFault(selected[i], point.StepSubject, uint64(s.index))
	if f.perform(s.Action, at); f.begin == nil {
		return
	}
	f.aimAt(&at.Visit, at.verdict, 0)
	f.displaces = s.Op == point.Run && s.Kind == point.Pause && !e.allows(f) // it may be microseconds early
	if !e.allowsWithout(f, e.inTheWay(f)) {
		return
	}
	e.steps = e.steps[1:]
	if e.attempt(f) {
		e.world.TookStep(s.Step)
	}
	e.awaitCue()
}

// perform fills in a fault from an action. It leaves begin nil if the configuration rules that out.
func (f *fault) perform(a point.Action, at *scene) {
	e := f.e
	if f.kind.custom != nil {
		f.performCustom(a, at)
		return
	}
	for _, name := range a.Hosts {
		h := e.host(name)
		if h == nil || !e.IsTarget(h) && (a.Kind != point.Unplug || !e.mayCut(h)) {
			return
		}
		f.order = append(f.order, h)
	}
	f.action = a
	switch a.Kind {
	case point.FlipBit, point.CutFile:
		f.damage(a)
	case point.Crash, point.PowerLoss, point.Move:
		f.cutsShutdown = a.Kind.Kills() && e.mayCutShutdown(f.order, at.Op)
		f.interrupt(nil, a.Kind, f.order, a.For)
	case point.LoseDisk:
		f.loseDisk(a.For)
	case point.Inject, point.Apply: // its origin is not a custom kind
	case point.Stop:
		f.begin = f.restart(a.For)
	case point.Pause:
		f.pause(a.For)
	case point.Unplug:
		f.order = append(f.order, slices.DeleteFunc(slices.Clone(e.targets()), func(h Host) bool { return h == f.order[0] })...)
		f.unplug(a.For)
	case point.ClockStep:
		f.duration = a.For
		f.stepClock(a.By)
	case point.Partition:
		spared := func(l link) bool { return !e.mayCut(e.host(l[0])) || !e.mayCut(e.host(l[1])) }
		if !slices.ContainsFunc(a.Links, spared) {
			f.cut(a.Links, a.For)
		}
	case point.Rule:
		unknown := func(l [2]string) bool { return e.host(l[0]+l[1]) == nil }
		if f.duration = a.For; !slices.ContainsFunc(a.Links, unknown) {
			f.describe("%s met the rule %q", f.addRule(a.Rule, a.Links), a.Rule)
		}
	case point.Fail:
		if f.order = []Host{e.host(at.Host)}; e.IsTarget(f.order[0]) {
			f.fail(at, a.Err)
		}
	case point.Reject:
		if rejectable(e, e.host(at.Host), &at.Visit) {
			f.reject(at, a.SQL)
		}
	case point.Drop, point.Duplicate, point.Late:
		if divertible(e, e.host(at.Host), &at.Visit) && (a.For == 0 || e.reorders()) {
			f.divert(at, a)
		}
	default:
		if h := e.host(at.Host); breakable(e, h, &at.Visit) && (a.Kind != point.EndSession || e.host(at.Connection.Server).EndsSessions()) {
			a.Keep = min(a.Keep, at.Size-1)
			f.disrupt(at.Connection, at.Client, a)
		}
	}
}

// mayCut reports whether h, which may be nil, may be partitioned from other hosts.
func (e *Engine) mayCut(h Host) bool {
	return h != nil && (e.IsTarget(h) || slices.Contains(e.networkOnly(), h))
}
