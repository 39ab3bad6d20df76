package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

// stall describes one stall of the minimized run, and what overtook the goroutine.
func (q *inquiry) stall(d sched.Decision) report.Evidence {
	begun := d
	begun.Delay = 0 // not yet known when the decision was recorded
	e := q.run.Effects[begun]
	who := fmt.Sprintf("goroutine %d of %s", e.Go, cmp.Or(e.Host, "the test"))
	format := map[sched.Moment]string{
		sched.Running:  "%s was stalled for %s in %s",
		sched.Waking:   "%s woke up %s late in %s",
		sched.Starting: "%s started %s late in %s",
	}[e.Stall.Moment]
	if e.Stall.Whole {
		format = "the whole process was stalled for %[2]s, while %[1]s was in %[3]s"
	}
	v := report.Evidence{
		Topic: report.Stall, Clause: fmt.Sprintf(format, who, text.Span(d.Delay), place(e.Stall.Stack)), Events: []*event.Event{e},
		Vague: q.search.Faults() > 0 || slices.ContainsFunc(q.past, isKill), // it may only decide where a fault lands
	}
	shorter := shrink.Shorter(d.Delay)
	list := shrink.Of(sched.ChooseStall, q.search.Made)
	list[slices.Index(list, d)].Delay = shorter
	if shorter > 0 && q.search.Run(trial.Request{Plan: new(shrink.Only(q.search.Plan, sched.ChooseStall, list))}).Passed {
		v.Details = []string{"the test passes with a stall of " + text.Span(shorter)}
	}
	if e.Stall.Whole {
		return v
	}
	if rival, ok := q.overtaker(e, shorter, d.Delay); ok {
		v.Clause += fmt.Sprintf(", while %s %s", rival.who(), rival.did("ran"))
		v.Events = append(v.Events, q.addRow(rival, "runs"))
	}
	return v
}

// overtaker returns an operation of the program that happens during a stall, but would not during
// a shorter one. It prefers the stalled goroutine's host.
func (q *inquiry) overtaker(stall *event.Event, shorter, length time.Duration) (found operation, ok bool) {
	run := q.focused(q.search.Plan, sched.Focus{Step: stall.Stall.Step, Log: true})
	for _, o := range run.Operations() {
		at := time.Duration(o.When - sched.Epoch)
		if at < stall.At+shorter {
			continue
		}
		if o.Go == stall.Go && at >= stall.At+length || at > q.failure.At {
			break
		}
		next := operationOf(run, o)
		if len(next.stack) > 0 && o.Go != stall.Go && (!ok || next.host == stall.Host && found.host != stall.Host) {
			found, ok = next, true
		}
	}
	return found, ok
}
