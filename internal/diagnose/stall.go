package diagnose

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// stallClause says who was stalled, for how long, and where.
func stallClause(e *event.Event, delay time.Duration) string {
	who, where, length := goroutineName(e.Go, e.Host), " in "+place(e.Stall.Stack), text.Span(delay)
	if e.Stall.Whole {
		return fmt.Sprintf("the whole process was stalled for %s, while %s was%s", length, who, where)
	}
	if isNative(e.Stall.Stack) { // the goroutine and its stack are the simulator's
		who, where = "a thread of "+e.Host, ""
	}
	if e.Stall.Locked {
		where += ", holding a lock"
	}
	return fmt.Sprintf(map[sched.Moment]string{
		sched.Running:  "%s was stalled for %s%s",
		sched.Waking:   "%s woke up %s late%s",
		sched.Starting: "%s started %s late%s",
	}[e.Stall.Moment], who, length, where)
}

// isNative reports whether a stack is that of a thread of an installed program.
func isNative(pcs []uintptr) bool {
	for frames, more := runtime.CallersFrames(pcs), true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); event.IsNative(f) {
			return true
		}
	}
	return false
}

// stall describes one stall of the minimized run, and what overtook the goroutine.
func (q *inquiry) stall(d sched.Decision) report.Evidence {
	begun := d
	begun.Delay = 0 // not yet known when the decision was recorded
	e := q.run.Effects[begun]
	v := report.Evidence{Topic: report.Stall, Clause: stallClause(e, d.Delay), Events: []*event.Event{e}}
	// Beside a fault or a longer stall, this one may only set the timing. But it cannot have moved
	// the test's own faults if all of them came long before it.
	isNearOrLater := func(f *event.Event) bool {
		return (isKill(f) || f.Kind == event.Script) && f.At > e.At-longWait
	}
	besideKill := slices.ContainsFunc(q.past, isKill) && slices.ContainsFunc(q.past, isNearOrLater)
	v.Vague = q.search.Faults() > 0 || besideKill ||
		slices.ContainsFunc(q.search.Made(), func(other sched.Decision) bool { return other.Delay > d.Delay })
	shorter := shrink.Shorter(d.Delay)
	if shorter > 0 && q.withStall(d, shorter).Passed {
		v.Details = []string{"the test passes with a stall of " + text.Span(shorter)}
	}
	if e.Stall.Whole {
		return v
	}
	if rival, ok := q.overtaker(d, e); ok {
		v.Clause += fmt.Sprintf(", while %s %s", rival.who(), rival.did("ran"))
		v.Events = append(v.Events, q.addRow(rival, "runs"))
		q.addSides(&v, delay{host: e.Host, late: e.Go, stack: event.ProgramStack(e.Stall.Stack), from: e.At, to: e.At + d.Delay}, rival)
	}
	return v
}

// withStall runs the minimized run with another length for one stall.
func (q *inquiry) withStall(d sched.Decision, length time.Duration) trial.Summary {
	list := shrink.Of(sched.ChooseStall, q.search.Made())
	list[slices.Index(list, d)].Delay = length
	return q.search.Run(trial.Input{Plan: new(shrink.Only(q.search.Plan(), sched.ChooseStall, list))})
}

// overtaker returns the operation of the program that a stall has to outlast.
func (q *inquiry) overtaker(d sched.Decision, stall *event.Event) (operation, bool) {
	const slack = 2 * time.Microsecond // a goroutine resumes a step or two after its stall
	passes, fails := shrink.Shorter(d.Delay), d.Delay
	offset := func(o operation) time.Duration { return time.Duration(o.When - d.At) }
	var rivals []operation
	run := q.focused(q.search.Plan(), sched.Focus{Step: stall.Stall.Step, Log: true})
	for _, o := range run.Operations() {
		at := time.Duration(o.When - d.At)
		if o.Go == stall.Go && at >= fails || stall.At+at > q.failure.At {
			break
		}
		if at >= passes && o.Go != stall.Go {
			rivals = append(rivals, operationOf(run, o))
		}
	}
	rivals = slices.DeleteFunc(rivals, func(o operation) bool { return len(o.stack) == 0 })
	for fails-passes > slack && slices.ContainsFunc(rivals, func(o operation) bool { return o.Turn != rivals[0].Turn }) {
		switch middle := (passes + fails) / 2; {
		case q.search.Fails(q.withStall(d, middle)):
			fails = middle
		case q.search.Expired():
			return operation{}, false
		default:
			passes = middle
		}
		rivals = slices.DeleteFunc(rivals, func(o operation) bool { return offset(o) < passes || offset(o) > fails+slack })
	}
	if len(rivals) == 0 {
		return operation{}, false
	}
	return rivals[0], true
}
