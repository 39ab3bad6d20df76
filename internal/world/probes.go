package world

import (
	"fmt"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

func init() {
	if sched.Available() {
		probing.Hit, probing.Turned = hit, turned
	}
}

// hit is called at each probe. Like a line of the log, it changes nothing in the run.
func hit(k probing.Kind, name string, ok bool) uint64 {
	w := current()
	if w == nil {
		return 0
	}
	sched.EnterCall()
	answer, failed := w.probes.Reach(trial.Site{Kind: k, Name: name}, ok)
	sched.LeaveCall()
	if failed {
		what := "does not hold"
		if k == probing.Unreachable {
			what = "was reached"
		}
		sched.Enter()
		h, stack := hostOf(sched.CurrentProcess()), event.Callers()
		w.status.keep(event.Failure{
			Kind: event.FailedCheck, Name: name, Place: event.Innermost(stack), Stack: stack, Grade: event.GradeCheck,
			Message: fmt.Sprintf("%s: probe.%v %s: %q at %v", h.subject(), k, what, name, event.Innermost(stack)),
		})
		sched.Leave()
	}
	return answer
}

// turned is told the value of a knob that a seed has turned.
func turned(name string, value float64) {
	w := current()
	sched.EnterCall()
	w.probes.Turned(name, value)
	sched.LeaveCall()
}
