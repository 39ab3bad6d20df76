package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// killAtLine describes a kill whose place is the line of a held goroutine.
func (q *inquiry) killAtLine(exit *event.Event) report.Evidence {
	held := q.holdDuring(exit.Host, exit.At)
	clause := fmt.Sprintf("%s %s after goroutine %d had been held%s", exit.Host, exit.Text, held.Go, inStack(held.Stack))
	return report.Evidence{Topic: report.Crash, Clause: clause, Events: []*event.Event{exit, held}}
}

// isFailedStop reports whether the failure is the call of os.Exit with which a stopped process has ended.
func (q *inquiry) isFailedStop(exit *event.Event) bool {
	isFailure := q.failure.Kind == event.EarlyExit && q.failure.Host == exit.Host && q.failure.At-exit.At < instant
	return isFailure && len(exit.Stack) > 0
}

func failedStop(exit *event.Event) report.Evidence {
	clause := fmt.Sprintf("%s %s, and exited in %s", exit.Host, exit.Text, placeOf(exit.Stack))
	return report.Evidence{Topic: report.Crash, Clause: clause, Events: []*event.Event{exit}}
}

// damageOf returns the position of the damage to a file that comes with a kill of Chaos, or -1.
func (q *inquiry) damageOf(in *event.Injection) int {
	if in.Fault == nil || in.Fault.Kind != event.Fault {
		return -1
	}
	return slices.IndexFunc(q.past, func(e *event.Event) bool {
		return e.Kind == event.Damage && e.Host == in.Exit.Host && e.At == in.Exit.At
	})
}

// killWithDamage describes such a kill by the damage, and by the code that read the file next.
func (q *inquiry) killWithDamage(in *event.Injection) report.Evidence {
	i := q.damageOf(in)
	v := report.Evidence{Topic: report.Disk, Clause: in.Fault.Text, Events: []*event.Event{q.past[i]}}
	if reader, _ := findReader(q.past[i], q.past[i+1:]); reader != nil {
		v.Details = []string{"accessed afterwards by " + doing(reader)}
		v.Events = append(v.Events, reader)
	}
	v.Events = append(v.Events, in.Exit)
	return v
}

// addEarlyResponses adds what other goroutines had just answered when a kill prevented a change of a
// file. A response may have promised that change.
func (q *inquiry) addEarlyResponses(v *report.Evidence, exit, prevented *event.Event) {
	const most = 2
	responses := filter(q.effects(life(q.run, exit), exit.Host), func(e *event.Event) bool {
		return e.Request != nil && e.Go != prevented.Go && exit.At-e.At < prompt
	})
	for _, e := range last(responses, most) {
		if q.landmark(e) != nil {
			v.Details = append(v.Details, "another goroutine had already finished "+doing(e))
			v.Events = append(v.Events, e)
		}
	}
	v.Details = slices.Compact(v.Details)
	v.Stacks = append(v.Stacks, report.Stack{Title: "prevented: " + doing(prevented), Frames: prevented.Stack})
}

// addLastWords adds what a replica logged just before a kill, which its messages do not show.
func (q *inquiry) addLastWords(v *report.Evidence, exit *event.Event) {
	const recent, most = time.Second, 2
	if len(q.chatter) == 0 || q.tangled() {
		return
	}
	lines := filter(life(q.run, exit), func(e *event.Event) bool {
		return e.Kind == event.Log && e.Host == exit.Host && exit.At-e.At < recent
	})
	for _, e := range last(lines, most) {
		v.Details = append(v.Details, fmt.Sprintf("%s earlier, it had logged: %s", text.Span(exit.At-e.At), text.Shorten(errlog.Quote(e.Text), 120)))
		v.Events = append(v.Events, e)
	}
}

// addUploads adds the objects that a host stored just before and after it lost its disk. They show where it
// has resumed.
func (q *inquiry) addUploads(v *report.Evidence, exit *event.Event) {
	const most = 3
	if !exit.LostDisk {
		return
	}
	stored := filter(q.past, func(e *event.Event) bool { return e.Role == event.Stored && e.Request != nil && e.To == exit.Host })
	if len(stored) == 0 {
		return
	}
	before := filter(stored, func(e *event.Event) bool { return e.Request.At <= exit.At })
	after := stored[len(before):]
	describe := func(when string, responses []*event.Event) {
		var names []string
		for _, e := range responses {
			names = append(names, name(e.Request))
			v.Events = append(v.Events, e.Request)
		}
		v.Details = append(v.Details, when+": "+cmp.Or(strings.Join(names, ", "), "none"))
	}
	others := v.Details
	v.Details = nil
	describe("its last successful uploads before that", last(before, most))
	describe("its first ones afterwards", after[:min(most, len(after))])
	v.Details = append(v.Details, others...)
}
