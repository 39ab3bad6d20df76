package diagnose

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// requirements returns what the minimized run has in common with others of its bug, or nil if it still has
// too many faults to tell.
func (q *inquiry) requirements(d *report.Diagnosis) *cause.Requirements {
	if !q.Minimized || q.search.ChaosFaults() >= shrink.Few || q.fragile() {
		return nil
	}
	c := new(cause.Requirements)
	injected := q.shown.Faults.Families &^ point.LostData // a power loss need not lose anything

	if q.drawn() { // the faults only keep the program's draws in place
		injected = 0
	}
	families := injected | scriptedFamilies(d.Evidence)
	for _, v := range d.Evidence {
		if v.Topic == report.LostData && (v.Proof == report.Required || !d.Complete) {
			c.Faults = c.Faults.With(point.Need{Family: point.LostData, Point: fileOf(v.Events[0])})
			if !requiresLaterKill(d.Evidence, v.At) {
				families &^= point.Crashes
			}
			if len(v.Events) > 1 && v.Events[1].Mutates() { // the origin of the loss
				c.Line = cmp.Or(c.Line, q.lineOfUpdate(v.Events[1]))
			}
		}
	}
	if e := q.firstDiskError(); e != nil {
		c.Line = cmp.Or(c.Line, q.lineOfUpdate(e))
	}
	c.Line = cmp.Or(c.Line, interruptedLine(d.Evidence))
	if len(q.failure.Stack) == 0 || c.Line != "" { // many panics at different lines have one text
		c.Error = cause.LastError(&q.failure)
	}
	for family := range families.Each() {
		need := point.Need{Family: family}
		if family != point.Crashes || c.Line == "" { // any crash can interrupt the update of a file
			need.Point = q.pointOf(family)
		}
		if family == point.CustomFaults {
			c.Faults = q.withCustomFaults(c.Faults)
		} else {
			c.Faults = c.Faults.With(need)
		}
	}
	addDisturbances(c, d.Evidence)
	c.Inputs = append(q.inputPlaces(), q.neededMethods()...)
	if c.Line == "" && !c.IsFaultFree() && len(q.chatter) == 0 {
		c.Request = interruptedRequest(d.Evidence)
	}
	if q.waiting() || q.failure.Kind == event.Leak {
		c.Lock = q.deadlockedLine()
	}
	tested := d.Complete || d.Leads && d.Evidence[0].Proof == report.Required
	if len(c.Faults) > 0 {
		c.Unproven = q.doubtsFaults() || !tested || !q.showsFaults(d.Evidence)
	}
	c.Avoidable = filter(c.Faults, func(n point.Need) bool { return n.Family&(injected|point.LostData) != 0 })
	return c
}

// interruptedRequest returns the shape of the request whose exchange the leading fault has hit, or "".
func interruptedRequest(evidence []report.Evidence) string {
	if len(evidence) == 0 || evidence[0].Proof != report.Required || evidence[0].Vague {
		return ""
	}
	v := evidence[0]
	isOutage := v.Topic == report.Network || v.Topic == report.Crash || v.Topic == report.Fault
	m := firstOf(filter(v.Events, func(e *event.Event) bool { return e.IsRequest || e.Request != nil }))
	if !isOutage || m == nil {
		return ""
	}
	request := cmp.Or(m.Request, m)
	return strings.TrimSpace(event.Shape(request.Text) + " " + request.Line)
}

// showsFaults reports whether reruns have shown that the failure needs each of its faults of Chaos.
func (q *inquiry) showsFaults(evidence []report.Evidence) bool {
	var shown []*event.Event
	for _, v := range evidence {
		if isDecisive(&v) {
			shown = append(shown, v.Events...)
		}
	}
	for _, in := range q.run.Injections {
		if in.Exit != nil && slices.Contains(shown, in.Exit) {
			shown = append(shown, in.Fault)
		}
	}
	isOpen := func(n need) bool {
		tested := n.proof == report.Required || n.decisive
		return n.choice == sched.ChooseFault && !tested && !slices.Contains(shown, q.run.Effects[n.decisions[0]])
	}
	return !slices.ContainsFunc(q.needs, isOpen)
}

// withCustomFaults adds a need for each name among the run's custom faults. Scripted ones have no name.
func (q *inquiry) withCustomFaults(needs point.Needs) point.Needs {
	for _, e := range filter(q.past, isCustomFault) {
		needs = needs.With(point.Need{Family: point.CustomFaults, Point: e.Fault})
	}
	return needs
}

func isCustomFault(e *event.Event) bool { return e != nil && e.Class == point.ClassCustom }

// requiresLaterKill reports whether the failure needs another crash or power loss after a time.
func requiresLaterKill(evidence []report.Evidence, after time.Duration) bool {
	later := func(e *event.Event) bool { return isKill(e) && e.At > after }
	return slices.ContainsFunc(evidence, func(v report.Evidence) bool {
		return v.Proof == report.Required && slices.ContainsFunc(v.Events, later)
	})
}

// scriptedFamilies returns those of the test's own faults that the failure requires.
func scriptedFamilies(evidence []report.Evidence) (all point.Family) {
	for _, v := range evidence {
		e := firstOf(v.Events)
		switch {
		case e == nil || v.Proof != report.Required || v.Topic == report.Timing:
		case e.LostDisk:
			all |= point.LostDisks
		case isKill(e):
			all |= point.Crashes
		case e.Injected:
			all |= point.DiskErrors
		case e.Kind == event.Script && !isSetting(e):
			all |= point.FamilyOf(e.Class)
		}
	}
	return all
}

// interruptedLine returns the line that has changed a file just before a kill whose point is required,
// or "".
func interruptedLine(evidence []report.Evidence) string {
	for _, v := range evidence {
		located := v.Topic == report.Crash && v.Proof == report.Required && !v.Vague
		if e := firstOf(filter(v.Events, (*event.Event).Mutates)); located && e != nil {
			return e.Line
		}
	}
	return ""
}

// lineOfUpdate returns the line of a damaged call. For the writes that refill a file, it returns that of
// the truncation, where a crash does the same damage.
func (q *inquiry) lineOfUpdate(damaged *event.Event) string {
	if damaged.Kind != event.Write {
		return damaged.Line
	}
	previous := lastOf(filter(q.past, func(e *event.Event) bool {
		sameFile := e.Host == damaged.Host && e.File == damaged.File
		earlierChange := e.At <= damaged.At && e.Mutates()
		refills := e.Kind == event.Write && e.Line == damaged.Line
		return sameFile && earlierChange && !refills
	}))
	if previous != nil && previous.Op == event.Truncate {
		return previous.Line
	}
	return damaged.Line
}

func (q *inquiry) firstDiskError() *event.Event {
	return firstOf(filter(q.past, func(e *event.Event) bool { return e.Injected }))
}

// fileOf returns a pattern for the file that an event has damaged. A name is a part of its directory.
func fileOf(e *event.Event) string {
	file := e.File
	if e.Kind == event.Name || slices.Contains([]event.Op{event.Create, event.Mkdir, event.Rename, event.Link}, e.Op) {
		file = path.Dir(file)
	}
	return point.Mask(file)
}

// pointOf returns a pattern for the point that the last fault of a family was aimed at, or "". The
// point of any other step only tells the time.
func (q *inquiry) pointOf(family point.Family) string {
	if e := q.firstDiskError(); e != nil && family == point.DiskErrors {
		return fileOf(e)
	}
	scenario := q.search.Steps()
	if scenario == nil {
		return ""
	}
	// Among several faults of the family, one may have kept its line only to keep the others in place.
	alike := filter(scenario.Steps, func(step point.Step) bool { return step.Kind.Family() == family })
	needsLine := len(alike) == 1 || slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
		return v.Topic == report.Race && isDecisive(&v)
	})
	for _, step := range slices.Backward(scenario.Steps) {
		switch {
		case step.Op == point.Run && step.Kind.Family() == family && needsLine:
			function, _, _ := strings.Cut(step.Pattern, "+")
			return function + "+*"
		case step.Kind.OnDatagram() && family == point.Partitions:
			return step.Pattern
		}
	}
	return ""
}

// doubtsFaults reports whether the faults may only set the timing of another bug. Damage to a file
// and a race at a line show what a fault has done, however rare that is.
func (q *inquiry) doubtsFaults() bool {
	return q.mayBeTiming && !slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
		showsEffect := v.Topic == report.LostData || v.Topic == report.Disk || v.Topic == report.Race
		return showsEffect && isDecisive(&v)
	})
}
