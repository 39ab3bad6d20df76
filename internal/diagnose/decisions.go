package diagnose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// A need is a random decision of the minimized run, or several of one kind, with the result of a
// rerun without it.
type need struct {
	choice    sched.Choice
	decisions []sched.Decision
	proof     report.Proof
	decisive  bool // see report.Evidence
}

// testDecisions reruns the minimized run without each of its decisions, latest first. Where a kind
// has many, they are removed together, which says nothing about any one of them.
func (q *inquiry) testDecisions() {
	if q.drawn() || q.Failed.Opaque { // there, any change may give a goroutine another thread's draws
		return
	}
	var without []trial.Input
	add := func(c sched.Choice, removed, kept []sched.Decision) {
		p := shrink.Only(q.search.Plan(), c, kept)
		q.needs, without = append(q.needs, need{choice: c, decisions: removed}), append(without, trial.Input{Plan: &p})
	}
	for _, c := range shrink.Kinds(q.search.Made()) {
		list := shrink.Of(c, q.search.Made())
		single := len(list)
		switch {
		case shrink.Timing(c) && !q.scheduleMatters():
			continue
		case c == sched.ChooseFault && q.tangled(): // only the last one can go without moving the others
			single = 1
		case c == sched.ChooseFault:
			single = min(single, shrink.Few)
		case c == sched.ChoosePower && single > shrink.Few:
			for _, group := range q.byPowerLoss(list) {
				inGroup := func(d sched.Decision) bool { return slices.Contains(group, d) }
				add(c, group, slices.DeleteFunc(slices.Clone(list), inGroup))
			}
			continue
		case single > shrink.Few || c == sched.ChooseOperation:
			single = 0
		}
		rest := len(list) - single
		for i := len(list) - 1; i >= rest; i-- {
			add(c, list[i:i+1], slices.Concat(list[:i], list[i+1:]))
		}
		if rest > 0 {
			add(c, list[:rest], list[rest:])
		}
	}
	for i := range q.needs {
		q.needs[i].proof = q.prove(without[i:]...)
		if n := &q.needs[i]; n.choice == sched.ChooseFault && len(n.decisions) == 1 {
			n.decisive = q.exposesOther(without[i])
		}
	}
}

// byPowerLoss splits decisions about lost data into a group for each power loss of a host. If there
// are too many for a rerun each, it returns one group.
func (q *inquiry) byPowerLoss(list []sched.Decision) (groups [][]sched.Decision) {
	const most = 10
	for i, d := range list {
		if i == 0 || q.run.Effects[d] != q.run.Effects[list[i-1]] {
			groups = append(groups, nil)
		}
		end := len(groups) - 1
		groups[end] = append(groups[end], d)
	}
	if len(groups) > most {
		return [][]sched.Decision{list}
	}
	return groups
}

// explainDecisions says what each need did, unless the evidence about a kill or lost data does.
func (q *inquiry) explainDecisions() {
	for _, n := range q.needs {
		var events []*event.Event
		for _, d := range n.decisions {
			if e := q.run.Effects[d]; e != nil {
				events = append(events, e)
			}
		}
		v := report.Evidence{Topic: report.Fault, Clause: n.decisions[0].String()}
		switch {
		case n.choice == sched.ChoosePower, len(events) == 1 && slices.Contains(q.explained, events[0]):
			continue
		case n.choice == sched.ChooseOperation && len(q.shown.Calls.Made) > 0 && isGenerated(n.decisions):
			continue // see explainCalls
		case n.choice == sched.ChooseOperation:
			v = q.operations(n.decisions)
			if n.proof == report.Required && len(n.decisions) > shrink.Few {
				v.Clause += ", tested only together"
			}
		case n.choice == sched.ChooseQuirk && n.proof != report.Required:
			continue
		case n.choice == sched.ChooseQuirk:
			v = q.quirks(n.decisions)
		case len(n.decisions) > 1:
			v = q.several(n, events)
		case n.choice == sched.ChooseStall:
			v = q.stall(n.decisions[0])
		case len(events) == 0:
		case events[0].Class == sched.ClassKill:
			i := slices.IndexFunc(q.run.Injections, func(in *event.Injection) bool {
				return in.Fault == events[0] && in.Exit != nil
			})
			if i >= 0 {
				v = q.otherKill(q.run.Injections[i])
			} else if v = q.fault(events[0]); n.proof == report.Required { // by the partition that may precede a kill
				v.Clause, v.Events = "Chaos was about to kill "+text.List(events[0].Hosts), v.Events[1:]
			} else {
				continue
			}
		case n.choice == sched.ChooseFault:
			v = q.fault(events[0])
		case events[0].Kind == event.Packet:
			v = q.packet(n.choice, events[0])
		default:
			v = diskFault(n.choice, events[0])
		}
		v.Proof = n.proof
		v.Disturbance = drawnDisturbances[n.choice]
		if n.decisive {
			q.markDecisive(&v)
		}
		if v.Proof == report.Required || v.Topic != report.Timing {
			q.add(v)
		}
	}
}

// quirks describes quirks without which the minimized run passes. They may only shift a fault or a
// race, so the evidence is vague unless they also decide the outcome under other schedules.
func (q *inquiry) quirks(list []sched.Decision) report.Evidence {
	v := report.Evidence{Topic: report.Quirk}
	disturbed := q.search.Faults() > 0 || shrink.Stalled(q.search.Made()) > 0
	if disturbed && slices.ContainsFunc(list, shrink.IsLateTimers) {
		v.Topic = report.Timing
	}
	v.Vague = v.Topic == report.Timing || !q.decideUnderOtherSchedules(list)
	if v.Vague && len(list) > 1 {
		v.Clause = untestedGroup(sched.ChooseQuirk, len(list))
		return v
	}
	var clauses []string
	for _, d := range list {
		clauses = append(clauses, d.String())
	}
	v.Clause = strings.Join(clauses, ", and ")
	return v
}

// untestedGroup describes decisions that were removed only all at once.
func untestedGroup(c sched.Choice, n int) string {
	return "the run included a group of " + c.All(n) + ", tested only together"
}

// decideUnderOtherSchedules reports whether the failure recurs under several random schedules with
// some decisions, and under none without them.
func (q *inquiry) decideUnderOtherSchedules(list []sched.Decision) bool {
	const enough = 3
	recurred := 0
	for n := uint64(1); n <= controlSchedules && recurred < enough; n++ {
		with := q.search.Plan()
		with.Calm = nil
		with.Deviations = nil
		with.Salt += n
		without := with
		without.Drop = list
		if !q.search.Run(trial.Input{Plan: &without}).Passed {
			return false
		}
		if q.search.Fails(q.search.Run(trial.Input{Plan: &with})) {
			recurred++
		}
	}
	return recurred == enough
}

// several describes decisions that were only tested together.
func (q *inquiry) several(n need, events []*event.Event) report.Evidence {
	v := report.Evidence{Topic: report.Fault, Vague: true, Clause: untestedGroup(n.choice, len(n.decisions))}
	switch {
	case n.choice == sched.ChooseLatency:
		v.Topic, v.Clause = report.Timing, "packets had particular latencies"
	case n.choice == sched.ChooseStall:
		v.Topic, v.Clause = report.Timing, "the run had "+n.choice.All(len(n.decisions))+" that took "+text.Span(shrink.Stalled(n.decisions))+" in all"
	case n.choice == sched.ChooseTime:
		v.Topic, v.Clause = report.Timing, "file operations had particular latencies"
	case len(events) > 0 && events[0].Kind == event.Packet:
		v.Topic = report.Network
		if n.proof == report.Required && n.choice != sched.ChooseDuplicate && n.choice != sched.ChooseReorder {
			q.addTraffic(&v, events)
		}
	}
	return v
}

// random returns the events that a random fault hit. They have evidence of their own.
func (q *inquiry) random() map[*event.Event]bool {
	set := map[*event.Event]bool{}
	for _, d := range q.search.Made() {
		if shrink.IsFault(d) {
			set[q.run.Effects[d]] = true
		}
	}
	return set
}

// operations describes what is left of the calls of World.Repeat and Host.Clients.
func (q *inquiry) operations(list []sched.Decision) report.Evidence {
	names := []string{text.Count(len(list), "operation")}
	if len(list) <= shrink.Few {
		names = nil
		for _, d := range list {
			names = append(names, d.String())
		}
	}
	v := report.Evidence{Topic: report.Workload, Clause: "the workload ran " + text.List(names)}
	if len(list) <= shrink.Few || new(q.search.Plan()).KeepsAll(sched.ChooseOperation) {
		return v
	}
	var left []string
	for _, op := range q.run.Operations {
		key := sched.Thing(op.Text).Key()
		if !slices.Contains(left, op.Text) && slices.ContainsFunc(list, func(d sched.Decision) bool { return d.Key == key }) {
			left = append(left, op.Text)
		}
	}
	if len(left) > 0 {
		v.Clause += " (" + strings.Join(left, ", ") + ")"
	}
	return v
}

// fault describes a fault of Chaos or of the test, with what it interrupted.
func (q *inquiry) fault(f *event.Event) report.Evidence {
	switch f.Class {
	case sched.ClassConnection:
		return q.brokenConnection(f)
	case sched.ClassShutdown:
		return q.shutdown(f)
	}
	if v, ok := q.diverted(f); ok {
		return v
	}
	v := report.Evidence{Topic: report.Fault, Clause: f.Text + at(f), Events: []*event.Event{f}}
	if f.Kind == event.Fault && (f.End == 0 || f.End > q.failure.At) { // its text has the planned duration
		v.Clause += " (not yet over at the failure)"
	}
	if isCustomFault(f) {
		return v
	}
	if f.Class == sched.ClassPause && len(f.Hosts) == 1 {
		if held := q.holdDuring(f.Hosts[0], f.At); held != nil { // that line is its place
			v.Clause += inStack(held.Stack)
			v.Events = append(v.Events, held)
			return v
		}
	}
	during := filter(q.past, func(e *event.Event) bool {
		involved := len(f.Hosts) == 0 || slices.Contains(f.Hosts, e.Host) || slices.Contains(f.Hosts, e.To)
		return involved && max(e.At, e.End) >= f.At && (f.End == 0 || e.At <= f.End)
	})
	switch f.Class {
	case sched.ClassNetwork, sched.ClassLink, sched.ClassKill:
		v.Topic = report.Network
		q.addTraffic(&v, q.affected(f, during))
	case sched.ClassPause, sched.ClassClock:
		own := filter(q.past, func(e *event.Event) bool { return isEffect(e) && slices.Contains(f.Hosts, e.Host) })
		before := filter(own, func(e *event.Event) bool { return e.At <= f.At })
		done, next := lastOf(before), firstOf(own[len(before):])
		if f.Class == sched.ClassPause {
			done, next = q.landmark(done), q.landmark(next)
			v.Clause += between(done, next)
			v.Events = append(v.Events, done, next)
		} else if slices.Contains(during, next) {
			v.Details, v.Events = []string{"the host's next action was " + doing(next)}, append(v.Events, next)
		}
	case sched.ClassDisk:
		v.Topic = report.Disk
		slow := func(e *event.Event) bool { return e.Kind == event.Sync && cmp.Or(e.End, q.failure.At)-e.At > prompt }
		if e := firstOf(filter(during, isDiskError)); e != nil && !q.random()[e] {
			v.Details, v.Events = []string{diskFault(sched.ChooseIO, e).Clause}, append(v.Events, e)
		} else if s := lastOf(filter(during, slow)); e == nil && s != nil && !slices.ContainsFunc(during, isKill) {
			v.Details, v.Events = []string{doing(s) + " took at least " + text.Span(cmp.Or(s.End, q.failure.At)-s.At)}, append(v.Events, s)
		}
	}
	if f.Class == sched.ClassPause || f.Class == sched.ClassDisk && len(v.Details) > 0 {
		q.addUnanswered(&v, during, firstOf)
	}
	if v.Vague = len(v.Events) == 1; v.Vague && v.Topic == report.Network && !f.ByRule && q.search.Faults() <= 1 { // perhaps a slow link
		q.addTraffic(&v, filter(during, func(e *event.Event) bool {
			return e.Kind == event.Packet && e.At >= f.At && !e.Dropped() && e.Impaired == "" && cmp.Or(e.End, q.failure.At)-e.At > prompt
		}))
	}
	return v
}

// at returns the source line of an event in parentheses, if it has one.
func at(e *event.Event) string {
	if e.Line == "" {
		return ""
	}
	where := e.Place()
	if e.Via != "" {
		where += " via " + e.Via
	}
	if e.Function != "" {
		where = "sent by " + e.Function + ", " + where
	}
	return " (" + where + ")"
}

func firstOf[T any](list []*T) *T {
	if len(list) == 0 {
		return nil
	}
	return list[0]
}

func lastOf(list []*event.Event) *event.Event { return firstOf(last(list, 1)) }
