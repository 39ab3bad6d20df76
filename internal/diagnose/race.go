package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

// explainHolds adds the race of the last goroutine that a fault has delayed, and whose delay the failure
// needs.
func (q *inquiry) explainHolds() {
	if q.search.ChaosFaults() > shrink.Few { // any change lets such a run pass by luck
		return
	}
	holds := filter(q.run.Holds, func(h event.Hold) bool { return h.Stall > 0 && h.Event.At < q.failure.At })
	for _, h := range slices.Backward(last(holds, maxRaces)) {
		if h.Kind.Kills() && h != holds[len(holds)-1] { // its stall also moves the later faults
			continue
		}
		with := func(stall time.Duration) trial.Input {
			return q.changed(trial.Change{Stall: track.StallChange{At: h.Event.At, Length: stall}})
		}
		fails := func(stall time.Duration) bool { return q.search.Fails(q.search.Run(with(stall))) }
		punctual := with(0)
		r := q.search.Run(punctual)
		// A stall that has to have its exact length only sets the timing of something else.
		if q.clears(r) && (fails(h.Stall*5/4) || fails(h.Stall*4/5)) {
			q.passing = &punctual // nearer than the run without the whole fault
			q.addHold(h, r)
			return
		}
	}
}

// addHold adds the evidence for a hold, given the result of the run without its stall.
func (q *inquiry) addHold(h event.Hold, without trial.Summary) {
	e := h.Event
	who, length := goroutineName(e.Go, e.Host), text.Span(h.Stall)
	v := report.Evidence{Topic: report.Race, Proof: report.Required, Events: []*event.Event{e}}
	switch h.Kind {
	case point.Pause:
		v.Clause = fmt.Sprintf("%s woke %s late from a pause%s", who, length, inStack(e.Stack))
	case point.Stop:
		v.Clause = fmt.Sprintf("%s was stalled for %s of a shutdown%s", who, length, inStack(e.Stack))
	default:
		v.Clause = fmt.Sprintf("%s was stalled for %s just before its process was killed%s", who, length, inStack(e.Stack))
	}
	v.Stacks = []report.Stack{{Title: "late: " + who, Frames: e.Stack}}
	d := q.watch(delay{host: e.Host, late: e.Go, stack: e.Stack, from: e.At, to: e.End})
	if h.Kind.Kills() { // what the others do in memory is lost
		d.rivals = []uint32{}
		for _, effect := range q.lastEffects(d) {
			d.rivals = append(d.rivals, effect.Go)
		}
	}
	if c := d.conflict(); c != nil {
		v.Clause += fmt.Sprintf("; meanwhile goroutine %d ran %s", c.rival.Go, placeOf(c.rival.Stack))
		q.addRival(&v, d, c)
	}
	if h.Kind != point.Pause {
		q.addSaved(&v, d)
	}
	if without.Passed {
		v.Details = append(v.Details, "the test passes with the same fault, but without that delay")
	} else {
		q.markDecisive(&v)
	}
	q.add(v)
}

func inStack(stack []event.Frame) string {
	if len(stack) == 0 {
		return ""
	}
	return ", in " + placeOf(stack)
}

// holdDuring returns the hold of a goroutine of a host at some time, or nil. A process may run on
// briefly before a kill, so a hold that has just ended counts until its goroutine has an effect.
func (q *inquiry) holdDuring(host string, at time.Duration) *event.Event {
	for _, h := range slices.Backward(q.run.Holds) {
		held := h.Event
		if held.Host != host || at < held.At || held.End+instant < at {
			continue
		}
		ranOn := slices.ContainsFunc(q.effects(q.past, host), func(e *event.Event) bool {
			return e.Go == held.Go && held.End <= e.At && e.At <= at
		})
		if !ranOn {
			return held
		}
	}
	return nil
}

// addSides adds the details of a race whose rival operation reruns have found.
func (q *inquiry) addSides(v *report.Evidence, late delay, rival operation) {
	v.Stacks = []report.Stack{{Title: "late: " + goroutineName(late.late, late.host), Frames: late.stack}}
	if rival.host == late.host {
		late.rivals = []uint32{rival.Go}
		late.decider = event.Innermost(rival.stack)
		d := q.watch(late)
		if c := d.conflict(); c != nil {
			q.addRival(v, d, c)
			return
		}
	}
	v.Stacks = append(v.Stacks, report.Stack{Title: "meanwhile: " + rival.who(), Frames: rival.stack})
}

// accessMargin surrounds a delay. The late goroutine may sync a file between two accesses.
const accessMargin = 20 * time.Millisecond

// watch returns d with the accesses around it, if there is time for a rerun.
func (q *inquiry) watch(d delay) *delay {
	window := &event.Window{Host: d.host, From: d.from - accessMargin, To: min(d.to+accessMargin, q.failure.At)}
	if run := q.recordAccesses(trial.Input{Plan: new(q.search.Plan())}, window); run != nil {
		d.accesses = run.Accesses
	}
	return &d
}

// addRival adds the other side of a race.
func (q *inquiry) addRival(v *report.Evidence, d *delay, c *conflict) {
	rival := c.rival
	v.Details = append(v.Details, c.String())
	v.Stacks = append(v.Stacks, report.Stack{Title: "meanwhile: " + goroutineName(rival.Go, d.host), Frames: rival.Stack})
	v.Stacks = append(v.Stacks, report.Stack{Title: "the late one at the shared object", Frames: c.own.Stack})
	if v.Topic == report.Race { // the others have a row already
		v.Events = append(v.Events, q.insert(&event.Event{
			Kind: event.Switch, At: rival.At, Host: d.host, Go: rival.Go,
			Text: fmt.Sprintf("goroutine %d runs %s", rival.Go, rival.Stack[0].Func()), Line: rival.Stack[0].String(),
		}))
	}
	messages := q.messagesOf(d.wakingRead(c.index), d.host)
	if len(messages) == 0 {
		return
	}
	m := messages[0]
	line := fmt.Sprintf("goroutine %d was woken by %s from %s%s", rival.Go, name(m), m.Host, at(m))
	if len(messages) > 1 {
		line += fmt.Sprintf(", or by %s read with it", text.Count(len(messages)-1, "later message"))
	}
	v.Details = append(v.Details, line)
	v.Events = append(v.Events, m)
}

// lastEffects returns the last effect of each goroutine during a delay, latest first.
func (q *inquiry) lastEffects(d *delay) (list []*event.Event) {
	for _, e := range slices.Backward(q.effects(q.past, d.host)) {
		sameGoroutine := func(other *event.Event) bool { return other.Go == e.Go }
		if d.from < e.At && e.At < d.to && !slices.ContainsFunc(list, sameGoroutine) {
			list = append(list, e)
		}
	}
	return list
}

// addSaved adds the effects of other goroutines during a delay, since those outlast the process.
func (q *inquiry) addSaved(v *report.Evidence, d *delay) {
	const most = 3
	list := filter(q.lastEffects(d), func(e *event.Event) bool { return q.landmark(e) != nil })
	for _, e := range list[:min(len(list), most)] {
		v.Details = append(v.Details, fmt.Sprintf("during the delay, goroutine %d got as far as %s", e.Go, doing(e)))
		v.Events = append(v.Events, e)
	}
}
