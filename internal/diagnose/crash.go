package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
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
	case e.Partial: // the event is its first write, and there may be more
		return "starting to send " + name(e) + " to " + e.To + at(e)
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
func between(done, next *event.Event) string { return betweenAs(doing, done, next) }

// betweenAs is like between, with another way to describe an effect.
func betweenAs(doing func(*event.Event) string, done, next *event.Event) string {
	var parts []string
	switch {
	case done != nil && done.Kind == event.Sync && done.Fate == "":
		parts = append(parts, " while "+doing(done))
	case done != nil:
		parts = append(parts, " after "+doing(done))
	}
	if next != nil && done != nil && doing(next) == doing(done) {
		parts = append(parts, " before doing so again")
	} else if next != nil {
		parts = append(parts, " before "+doing(next))
	}
	return strings.Join(parts, ",")
}

// life returns the events of a run during the life of the process that exit ended.
func life(run *event.Run, exit *event.Event) []*event.Event {
	return sinceBoot(run.Events[:slices.Index(run.Events, exit)+1], exit.Host)
}

// sinceBoot returns the events from a host's last boot on.
func sinceBoot(events []*event.Event, host string) []*event.Event {
	for i, e := range slices.Backward(events) {
		if e.Kind == event.Boot && e.Host == host {
			return events[i:]
		}
	}
	return events
}

// effects returns the effects of a host among some events.
func (q *inquiry) effects(events []*event.Event, host string) []*event.Event {
	return filter(events, func(e *event.Event) bool {
		return e.Host == host && isEffect(e) && (!q.isOwnFile(e) || q.lostData(host))
	})
}

// lostData reports whether the evidence says that a power loss took data from a host.
func (q *inquiry) lostData(host string) bool {
	return slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.LostData && v.Events[0].Host == host })
}

// finished returns when an effect had taken place.
func finished(e *event.Event) time.Duration {
	if e.Kind == event.Sync {
		return e.End
	}
	return e.At
}

// otherKill describes a kill whose exact point is not of interest.
func (q *inquiry) otherKill(in *event.Injection) report.Evidence {
	clause := in.Exit.Host + " " + in.Exit.Text
	if slices.ContainsFunc(q.past, func(e *event.Event) bool {
		return e.Kind == event.Exit && e.Host == in.Exit.Host && e != in.Exit && q.covered(e)
	}) {
		clause += " at another point"
		neededInOtherTimings := q.hasFewFaults() && !q.mayBeTiming && q.needOf(in.Fault).proof == report.Required
		if !neededInOtherTimings {
			clause += ", which may only set the timing"
		}
	}
	return report.Evidence{Topic: report.Crash, Vague: true, Clause: clause + at(in.Fault), Events: []*event.Event{in.Exit}}
}

func isKill(e *event.Event) bool { return e.Fate == event.Crashed || e.Fate == event.PowerLost }

// kill describes injection k, which ended a process, by what the process had just done. It looks
// for the nearest later point at which the kill is harmless, and sets Proof if there is one. Those
// reruns omit the injections after final. Lost is the data that the kill destroyed, or nil.
func (q *inquiry) kill(k, final int, lost *report.Evidence) report.Evidence {
	in := q.run.Injections[k-1]
	host, v := in.Exit.Host, report.Evidence{Topic: report.Crash, Events: []*event.Event{in.Exit}}
	events := life(q.run, in.Exit)
	outlasts := func(e *event.Event) bool { return !in.Exit.LostDisk || e.IsMessage() }
	done := filter(q.effects(events, host), outlasts)
	since := in.At // from when effects were prevented
	if slices.ContainsFunc(done, func(e *event.Event) bool { return e.At == since || finished(e) == since }) {
		since++
	}
	// Only a sync saves data. After any other effect, a power loss is harmless by luck.
	missed, decided := q.missedEffects(trial.Change{Postpone: k, OmitFrom: final + 1}, func(e *event.Event) bool {
		if q.isChatter(e) { // a later heartbeat only moves the next election
			return false
		}
		return outlasts(e) && finished(e) >= since && (lost == nil || e.Kind == event.Sync)
	})
	var actor *event.Event
	if lost != nil {
		actor = firstOf(filter(lost.Events, isEffect))
	} else if decided {
		actor = lastOf(missed)
	}
	if done = sameGoroutine(done, actor); lost != nil || !decided {
		done = q.noticed(done, in)
	}
	previous := lastOf(done)
	if decided && len(missed) > 0 {
		missed = filter(missed, func(e *event.Event) bool { return e.Go == lastOf(missed).Go })
		outcome := "the test passes"
		if q.other != nil {
			outcome = "this failure is gone"
		}
		v.Proof, v.Details = report.Required, []string{outcome + " if that happens later, after " + steps(missed)}
	} else {
		missed = filter(missed, func(e *event.Event) bool { return lost == nil && (previous == nil || e.Go == previous.Go) })
	}
	upcoming := filter(missed, func(e *event.Event) bool { return e.At >= since })
	next := firstOf(upcoming)
	if !decided && q.landmark(previous) != previous {
		previous = lastOf(filter(done, func(e *event.Event) bool { return e.Mutates() && in.At-e.At < prompt }))
		next = nil
		done = done[:slices.Index(done, previous)+1]
	} else if !decided {
		next = q.landmark(next)
	}
	point := between(previous, next)
	if lost == nil && decided && len(missed) > 0 {
		if t := q.temporariesOf(done, missed, in); len(t) > 0 && !t.prepares(lastOf(missed)) {
			v.Events = append(v.Events, previous) // for the timeline
			done, previous, next = t.skip(done, upcoming)
			point = betweenAs(func(e *event.Event) string { return t.doing(e, previous, next) }, previous, next)
		}
	}
	if next != nil && next.Request != nil && next.Request.Text != "" && next.Request.End > in.At { // it was not yet in progress
		point = strings.TrimPrefix(between(previous, nil)+", before receiving "+name(next.Request), ",")
	}
	unconfirmed := !decided && lost == nil && point != ""
	if unconfirmed && len(q.chatter) > 0 { // a replica has always just done something
		v.Details = append(v.Details, "no rerun has shown that its place matters:"+point)
		point = ""
	}
	v.Clause = host + " " + in.Exit.Text + cmp.Or(point, at(in.Fault))
	// An interrupted update often starts in another file, or in another call of the user's.
	earlier := lastOf(filter(done, func(e *event.Event) bool {
		return e.Kind != event.Sync && (decided || e.Mutates()) && (e.Inode != previous.Inode || e.Via != previous.Via || e.To != previous.To)
	}))
	if earlier != nil && lost == nil && (next == nil || doing(earlier) != doing(next)) {
		v.Details = append(v.Details, "it had already finished "+doing(earlier))
	}
	if v.Vague = !decided; lost == nil && (!decided || next != nil && next.IsMessage()) {
		q.addAftermath(&v, in.Exit, lastOf(filter(done, (*event.Event).Mutates)))
	}
	if previous != nil && previous.IsMessage() && previous.Text == "" { // what it answers may say more
		if m := lastOf(q.received(host, previous.At)); m != nil && m.Text != "" && m.Src == previous.Dst {
			v.Details = append(v.Details, "before sending that, it had received "+name(m))
		}
	}
	if decided && next != nil && next.Mutates() {
		q.addEarlyResponses(&v, in.Exit, next)
	}
	v.Events = append(v.Events, previous, earlier)
	q.addUnanswered(&v, filter(events, func(e *event.Event) bool { return e.To == host || e.Host == host }), lastOf)
	v.Events = append(v.Events, last(done, 3)...)
	return v
}

// addAftermath adds what did not reach a host while it was down, and where its next process came
// across the last change that the killed one made.
func (q *inquiry) addAftermath(v *report.Evidence, exit, change *event.Event) {
	after := filter(q.past, func(e *event.Event) bool { return max(e.At, e.End) >= exit.At })
	boot := firstOf(filter(after, func(e *event.Event) bool { return e.Kind == event.Boot && e.Host == exit.Host }))
	q.addTraffic(v, filter(after, func(e *event.Event) bool {
		if q.isChatter(message(e)) {
			return false
		}
		return e.Kind == event.Packet && e.To == exit.Host && e.Dropped() && (e.Size > 0 || e.Flags == "SYN") && (boot == nil || e.End <= boot.At)
	}))
	if reader := firstOf(filter(after, func(e *event.Event) bool {
		return change != nil && e.Kind == event.File && e.Host == exit.Host && e.File == cmp.Or(change.NewFile, change.File)
	})); reader != nil {
		v.Details, v.Events = append(v.Details, "accessed afterwards by "+doing(reader)), append(v.Events, reader)
	}
}

// sameGoroutine leaves out the effects of other goroutines than the actor's, such as logs and
// heartbeats. It keeps requests that a client library may have sent on the actor's behalf.
func sameGoroutine(done []*event.Event, actor *event.Event) []*event.Event {
	own := filter(done, func(e *event.Event) bool { return actor != nil && (e.Go == actor.Go || e.IsRequest && e.Via == "") })
	if len(own) == 0 {
		return done
	}
	return own
}

// noticed leaves out the changes to files that nothing looks at after a kill.
func (q *inquiry) noticed(done []*event.Event, in *event.Injection) []*event.Event {
	read := map[string]bool{}
	for _, e := range q.past {
		read[e.File] = read[e.File] || e.Host == in.Exit.Host && e.At >= in.At && e.Kind == event.File && (!e.WriteOnly || e.Error != "")
	}
	return filter(done, func(e *event.Event) bool { return e.IsMessage() || read[cmp.Or(e.NewFile, e.File)] })
}

// steps lists effects, and leaves out the middle of a long list.
func steps(list []*event.Event) string {
	var names []string
	for _, e := range list {
		names = append(names, doing(e))
	}
	if n := len(names); n > 1 && len(slices.Compact(slices.Clone(names))) == 1 {
		return fmt.Sprintf("%s %d times", names[0], n)
	} else if n > 3 {
		names = []string{names[0], fmt.Sprintf("%d other steps", n-2), names[n-1]}
	}
	return text.List(names)
}

// lookahead is how far a kill is postponed to see what its process would have done.
const lookahead = 5 * time.Second

// oneStep exceeds the virtual time of a scheduling step, which a kill cannot interrupt.
const oneStep = 2 * time.Microsecond

// missedEffects postpones a kill past more and more candidates among the effects of its process,
// until it finds one that decides the outcome: the test passes if the kill comes just after it, but
// not just before. It returns the candidates up to that one, or else all that lie ahead.
func (q *inquiry) missedEffects(c trial.Change, candidate func(*event.Event) bool) (list []*event.Event, decided bool) {
	in := q.run.Injections[c.Postpone-1]
	if q.tangled() {
		return nil, false
	}
	until := func(t time.Duration) trial.Input {
		c.By = t - in.At
		return q.changed(c)
	}
	run := q.recordUpToKill(until(in.At+lookahead), in)
	if run == nil {
		return nil, false
	}
	upcoming := filter(q.effects(run.Events, in.Exit.Host), func(e *event.Event) bool { return candidate(e) && finished(e) < in.At+lookahead })
	slices.SortStableFunc(upcoming, func(a, b *event.Event) int { return cmp.Compare(finished(a), finished(b)) })
	after := func(i int) trial.Input { return until(finished(upcoming[min(i, len(upcoming)-1)]) + 1) }
	step := func(i int) int { return i + max(1, i/3) }
	most := 300
	if len(q.chatter) > 0 { // among replicas, a much later kill meets another state altogether
		most = 6
	}
	for lo, hi := 0, 0; lo < min(len(upcoming), most); lo, hi = hi+1, step(hi) {
		if !q.clears(q.search.Run(after(hi), after(step(hi)), after(step(step(hi))))) {
			continue
		}
		i := lo + sort.Search(min(hi, len(upcoming)-1)-lo, func(n int) bool { return q.clears(q.search.Run(after(lo + n))) })
		if t := finished(upcoming[i]) - oneStep; t > in.At && q.clears(q.search.Run(until(t))) {
			break
		}
		// The test may have passed only because it ended before the kill.
		if run = q.recordUpToKill(after(i), in); run == nil || len(run.Injections) < c.Postpone || run.Injections[c.Postpone-1].Exit == nil {
			break
		}
		q.passing = new(after(i))
		return filter(q.effects(life(run, run.Injections[c.Postpone-1].Exit), in.Exit.Host), candidate), true
	}
	return upcoming, false
}

// recordUpToKill returns the events of a run in which an injection is postponed, until soon after that
// has happened. Recording is several times as slow as a run.
func (q *inquiry) recordUpToKill(in trial.Input, postponed *event.Injection) *event.Run {
	in.Horizon = postponed.At + in.Change.By + lookahead
	return q.record(in)
}
