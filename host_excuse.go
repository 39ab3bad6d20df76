package dst

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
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
		plan := sched.Whole()
		plan.KeepAll(sched.ChooseFault, false)
		control := &lastWorld{simulation: s}
		run(control, trial.Request{Mode: w.request.Mode, Bytes: w.request.Bytes, Plan: plan, Change: trial.Change{OmitFrom: 1}})
		switch {
		case !slices.ContainsFunc(hosts, control.world.supervisor.FailedLate):
			lenient := *s
			lenient.c.lenient = true
			return &lenient
		case others != nil:
			return others(run)
		}
		return nil
	}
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
