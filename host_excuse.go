package dst

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// watchExcuses gives the supervisor what it needs to tell when a fault no longer excuses an exit.
func (w *World) watchExcuses() {
	w.sw.BeforeJump(func(to int64) { w.supervisor.Watch(time.Duration(to - sched.Epoch)) })
	hook.Of(w.net).Stumbled = func(host string, opened time.Duration) {
		h := w.lookup(host)
		if h != nil {
			h.current.Stumble(opened)
		}
	}
}

// appealExits adds an appeal for the late exits that a fault may have caused. They stand if the host
// also exits without faults. Otherwise the seed runs again, and the fault excuses them.
func (s *simulation) appealExits(w *World) {
	hosts := w.supervisor.Doubtful()
	if len(hosts) == 0 {
		return
	}
	others := w.out.Appeal
	w.out.Appeal = func(run trial.Runner) trial.Simulation {
		control := s.runWithoutFaults(w, run)
		switch {
		case !slices.ContainsFunc(hosts, control.FailedLate):
			lenient := *s
			lenient.c.lenient = true
			return &lenient
		case others != nil:
			return others(run)
		}
		return nil
	}
}

// reviewExits adds a review for the exits that a fault has excused. If the program exits in the same way
// without faults, the seed runs again, and nothing excuses them.
func (s *simulation) reviewExits(w *World) {
	excused := w.supervisor.Excused()
	if len(excused) == 0 || s.c.inexcusable != nil || w.request.Once {
		return
	}
	w.out.Review = func(run trial.Runner) trial.Simulation {
		bounded := *s
		bounded.c.limit = 2 * w.sw.Elapsed() // the body may wait for the effect of a fault forever
		unprovoked := bounded.runWithoutFaults(w, run).Unprovoked()
		recurs := func(e life.Exit) bool { return slices.ContainsFunc(unprovoked, e.Like) }
		if !slices.ContainsFunc(excused, recurs) {
			return nil
		}
		strict := *s
		strict.c.inexcusable = &unprovoked
		return &strict
	}
}

// runWithoutFaults runs the seed of w without anything that could excuse an exit.
func (s *simulation) runWithoutFaults(w *World, run trial.Runner) *life.Supervisor {
	plan := sched.Whole()
	for _, choice := range []sched.Choice{sched.ChooseFault, sched.ChooseStall, sched.ChooseLoss, sched.ChooseBurst, sched.ChooseCorruption} {
		plan.KeepAll(choice, false)
	}
	control := &lastWorld{simulation: s}
	run(control, trial.Request{Input: trial.Input{Mode: w.request.Mode, Bytes: w.request.Bytes, Plan: plan, Change: trial.Change{OmitFrom: 1}}})
	return &control.world.supervisor
}

// A lastWorld is a simulation that keeps the world of its run.
type lastWorld struct {
	*simulation
	world *World
}

func (l *lastWorld) Run(seed uint64, how trial.Request) *trial.Outcome {
	l.world = l.run(seed, how)
	return &l.world.out
}
