package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/text"
	"github.com/dstkit/dst/internal/trial"
)

// isEffect reports whether an event is an action that outlasts its process.
func isEffect(e *event.Event) bool {
	return e.IsMessage() && !e.Copy && e.To != e.Host || e.Mutates() && e.Fate != event.Failed
}

var gerunds = map[event.Op]string{
	event.Open: "opening", event.Create: "creating", event.Truncate: "truncating", event.Read: "reading",
	event.Rename: "renaming", event.Link: "linking", event.Remove: "removing", event.Mkdir: "creating",
	event.List: "listing", event.Stat: "looking up", event.Lock: "locking",
}

// doing describes a message or file operation as in "writing a.json (store.go:88)".
func doing(e *event.Event) string {
	switch {
	case e.IsMessage():
		return "sending " + name(e) + " to " + cmp.Or(e.To, e.Dst) + at(e)
	case e.Kind == event.Write:
		return "writing " + e.Files() + at(e)
	case e.Kind == event.Sync:
		return "syncing " + e.Files() + at(e)
	}
	return gerunds[e.Op] + " " + e.Files() + at(e)
}

// between describes the point between two effects, either of which may be nil.
func between(done, next *event.Event) string {
	var parts []string
	switch {
	case done != nil && done.Kind == event.Sync && done.Fate == "":
		parts = append(parts, " while "+doing(done))
	case done != nil:
		parts = append(parts, " after "+doing(done))
	}
	if next != nil {
		parts = append(parts, " before "+doing(next))
	}
	return strings.Join(parts, ",")
}

// life returns the events of a run during the life of the process that exit ended.
func life(run *event.Run, exit *event.Event) []*event.Event {
	events := run.Events[:slices.Index(run.Events, exit)+1]
	for i, e := range slices.Backward(events) {
		if e.Kind == event.Boot && e.Host == exit.Host {
			return events[i:]
		}
	}
	return events
}

// effects returns the effects of a host among some events.
func effects(events []*event.Event, host string) []*event.Event {
	return filter(events, func(e *event.Event) bool { return e.Host == host && isEffect(e) })
}

// finished returns when an effect had taken place.
func finished(e *event.Event) time.Duration {
	if e.Kind == event.Sync {
		return e.End
	}
	return e.At
}

// otherKill describes a kill whose exact point is not of interest.
func otherKill(in *event.Injection) report.Evidence {
	return report.Evidence{Topic: report.Crash, Clause: in.Exit.Host + " " + in.Exit.Text + " at another point" + at(in.Fault), Events: []*event.Event{in.Exit}}
}

// kill describes injection k, which ended a process, by what the process had just done. It looks
// for the nearest later point at which the kill is harmless, and sets Proof if there is one. Those
// reruns omit the injections after final.
func (q *inquiry) kill(k, final int) report.Evidence {
	in := q.run.Injections[k-1]
	v := report.Evidence{Topic: report.Crash}
	events := life(q.run, in.Exit)
	done := effects(events, in.Exit.Host)
	since := in.At // from when effects were prevented
	if slices.ContainsFunc(done, func(e *event.Event) bool { return e.At == since || finished(e) == since }) {
		since++
	}
	missed := q.missedEffects(trial.Change{Postpone: k, OmitFrom: final + 1}, since)
	if decisive := lastOf(missed); decisive != nil {
		// Other goroutines may have been writing logs or sending heartbeats at the same time.
		same := func(e *event.Event) bool { return e.Go == decisive.Go }
		if missed = filter(missed, same); slices.ContainsFunc(done, same) {
			done = filter(done, same)
		}
		v.Proof = report.Required
		v.Details = []string{"the test passes if that happens later, after " + steps(missed)}
	} else { // a file that is never read again cannot matter
		read := map[uint64]bool{}
		for _, e := range q.past {
			read[e.Inode] = read[e.Inode] || e.Host == in.Exit.Host && e.At >= in.At && e.Kind == event.File && !e.WriteOnly
		}
		done = filter(done, func(e *event.Event) bool { return e.IsMessage() || read[e.Inode] })
	}
	next := firstOf(filter(missed, func(e *event.Event) bool { return e.At >= since }))
	v.Clause = in.Exit.Host + " " + in.Exit.Text + between(lastOf(done), next)
	if next == nil && len(done) == 0 {
		v.Clause += at(in.Fault)
	}
	v.Events = []*event.Event{in.Exit}
	for _, e := range slices.Backward(last(done, 3)) {
		v.Events = append(v.Events, e)
	}
	q.addUnanswered(&v, filter(events, func(e *event.Event) bool { return e.To == in.Exit.Host || e.Host == in.Exit.Host }))
	return v
}

// steps lists effects without repetitions, and leaves out the middle of a long list.
func steps(list []*event.Event) string {
	var names []string
	for _, e := range list {
		names = append(names, doing(e))
	}
	if names = slices.Compact(names); len(names) > 3 {
		names = []string{names[0], fmt.Sprintf("%d other steps", len(names)-2), names[len(names)-1]}
	}
	return text.List(names)
}

// lookahead is how far a kill is postponed to see what its process would have done.
const lookahead = 5 * time.Second

// missedEffects postpones a kill past more and more effects of its process until the test passes,
// and returns the effects that the process had time for in that run. It returns nil if none passes.
func (q *inquiry) missedEffects(c trial.Change, since time.Duration) []*event.Event {
	in := q.run.Injections[c.Postpone-1]
	later := func(e *event.Event) bool { return finished(e) >= since }
	c.By = lookahead
	run := q.record(q.changed(c))
	if run == nil {
		return nil
	}
	var variants []trial.Request
	upcoming := filter(effects(run.Events, in.Exit.Host), later)
	for i := 0; i < min(len(upcoming), 100) && finished(upcoming[i]) < in.At+lookahead; i += max(1, i/2) {
		c.By = finished(upcoming[i]) - in.At + 1
		variants = append(variants, q.changed(c))
	}
	for i := range variants {
		if q.prove(variants[i:]...) != report.Required {
			continue
		}
		// The test may have passed only because it ended before the kill.
		if run = q.record(variants[i]); run == nil || len(run.Injections) < c.Postpone || run.Injections[c.Postpone-1].Exit == nil {
			break
		}
		q.passing = &variants[i]
		return filter(effects(life(run, run.Injections[c.Postpone-1].Exit), in.Exit.Host), later)
	}
	return nil
}

// maxOutput is how many lines are shown of a host that exited.
const maxOutput = 3

// explainExits adds the last output of the hosts whose processes most recently ended with an error.
func (q *inquiry) explainExits() {
	var hosts []string
	for _, e := range slices.Backward(q.run.Events) {
		if e.Fate != event.Aborted && e.Fate != event.Panicked || e.At > q.failure.At || slices.Contains(hosts, e.Host) || len(hosts) == 2 {
			continue
		}
		if e.Host == q.failure.Host && q.failure.Kind != event.EarlyExit { // the failure itself says why
			continue
		}
		hosts = append(hosts, e.Host)
		v := report.Evidence{Topic: report.Exit, Proof: report.Observed, Clause: e.Host + " " + text.Shorten(text.FirstLine(e.Text), 200) + at(e), Events: []*event.Event{e}}
		if e.Fate == event.Aborted {
			output := filter(life(q.run, e), func(o *event.Event) bool { return o.Host == e.Host && o.FD != 0 && strings.TrimSpace(o.Text) != "" })
			for _, line := range last(output, maxOutput) {
				v.Details = append(v.Details, "last output: "+text.Shorten(line.Text, 200))
			}
		}
		q.add(v)
	}
}
