package selfcheck

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// A reference is a sequential order of the disturbed calls, with its fault-free runs.
type reference struct {
	order   []int // the steps that are present
	unseen  []int // see [run]
	restart restart
	runs    []*run
}

// reference returns the one reference for its arguments.
func (e *experiment) reference(order, unseen []int, how restart) *reference {
	for _, ref := range e.references {
		if slices.Equal(ref.order, order) && slices.Equal(ref.unseen, unseen) && ref.restart == how {
			return ref
		}
	}
	ref := &reference{order: order, unseen: unseen, restart: how}
	e.references = append(e.references, ref)
	return ref
}

// candidates returns the references that may explain a trial. If the service has restarted, they include
// those in which it does so at rest, since a service may keep only some of its state.
func (e *experiment) candidates(r *run) (list []*reference) {
	var spans []answer.Span
	for step := e.from; step < e.to; step++ {
		o := r.outcomes[step]
		spans = append(spans, answer.Span{Start: o.start, End: o.end, Failed: e.isUnknown(r, step)})
	}
	for _, how := range slices.Compact([]restart{noRestart, r.restart}) {
		for _, indexes := range answer.Orders(spans) {
			var order, unseen []int
			for _, i := range indexes {
				step := e.from + i
				order = append(order, step)
				if spans[i].Failed && e.asked[e.calls[step].Name] {
					unseen = append(unseen, step)
				}
			}
			list = append(list, e.reference(order, unseen, how))
		}
	}
	return list
}

// sample adds a run to a reference. Each but the first is varied: it has another date and other pauses, so
// whatever differs from the first cannot be evidence. MakeCall makes each disturbed call.
func (e *experiment) sample(ref *reference, makeCall func(r *run, step int)) {
	const later = 25*time.Hour + time.Minute
	r := &run{unseen: ref.unseen, restart: ref.restart, isVaried: ref.runs != nil}
	if r.isVaried {
		for _, m := range e.world.Sched.Machines() {
			m.StepWall(int64(later))
		}
	}
	e.play(r, e.describeOrder(ref), func() {
		for _, step := range ref.order {
			makeCall(r, step)
			if len(ref.runs)%2 == 0 { // otherwise back to back, as in a race
				e.pause(r)
			}
		}
		e.reboot(ref.restart)
	})
	ref.runs = append(ref.runs, r)
	if r.isVaried {
		e.learn(ref.runs[0], r)
	}
}

// sampleSlowly adds a slow run to the references that are nearest to a trial, since an answer may say how long
// its call has taken.
func (e *experiment) sampleSlowly(t *trial) {
	ranked, distance := e.rank(t.run, e.candidates(t.run))
	for _, ref := range ranked {
		if distance[ref] == distance[ranked[0]] {
			e.sample(ref, func(r *run, step int) { e.callSlowly(r, step, t) })
		}
	}
}

// callSlowly makes a call that lags at each of its spots, and for long at that of a trial. A disturbance also
// delays the calls that it does not hold, as when one of them has to open another connection.
func (e *experiment) callSlowly(r *run, step int, t *trial) {
	const ops, lag = point.Run | point.Changes | point.Read | point.Send, time.Millisecond
	visits := map[key]int{}
	e.beginWatch(ops, func(v *track.Visit, verdict *point.Verdict) {
		k, ok := e.keyOf(v)
		if !ok || k.op&ops == 0 {
			return
		}
		visits[k]++
		if step == t.step && k == t.key && visits[k] == t.nth {
			e.world.Sched.After(e.Pause+e.random(e.Pause), verdict.Suspend())
		} else if visits[k] == 1 {
			e.world.Sched.After(lag, verdict.Suspend())
		}
	})
	defer e.endWatch()
	e.call(r, step)
}

// learn adds to the masks what differs between two runs of a reference.
func (e *experiment) learn(a, b *run) {
	for step, o := range a.outcomes {
		if o == nil {
			continue
		}
		mask := e.maskOf(o.call)
		mask.Learn(o.Answer, b.outcomes[step].Answer)
		mask.version++
	}
}

// A mask belongs to one call.
type mask struct {
	*answer.Mask
	version int // from 1; it grows with each pair of answers that the mask learns from
}

func (l *Lab) maskOf(c *Call) *mask {
	if l.masks[c.Name] == nil {
		l.masks[c.Name] = &mask{Mask: answer.NewMask(l.Harmless), version: 1}
	}
	return l.masks[c.Name]
}

// text returns what counts of an answer.
func (l *Lab) text(o *outcome) string {
	m := l.maskOf(o.call)
	if o.maskVersion != m.version {
		o.text = m.Apply(o.Answer).String()
		o.maskVersion = m.version
	}
	return o.text
}

// isUnknown reports whether the disturbance accounts for the failure of a step, which then says nothing.
func (e *experiment) isUnknown(r *run, step int) bool {
	o := r.outcomes[step]
	switch {
	case !o.failed() || step < e.from:
		return false
	case r.trial.kind.isRace: // the loser of a race may be refused, but no call may hang
		return step < e.to && !o.call.IsRead && !o.timedOut()
	case step < e.to: // services report their own errors with any status
		return true
	}
	// A service that has reported an error may refuse calls until it restarts.
	return r.trial.kind.isError && r.restart == noRestart && r.outcomes[e.from].failed()
}

// differences returns the steps at which all runs of a reference agree with each other, but not with a trial.
func (e *experiment) differences(r *run, ref *reference) (steps []int) {
	for step, want := range ref.runs[0].outcomes {
		if want == nil || e.isUnknown(r, step) || e.text(r.outcomes[step]) == e.text(want) {
			continue
		}
		disagrees := func(other *run) bool { return e.text(other.outcomes[step]) != e.text(want) }
		if !slices.ContainsFunc(ref.runs, disagrees) {
			steps = append(steps, step)
		}
	}
	return steps
}

// judge returns the steps at which a trial differs from the nearest reference, or nil if one explains it. It
// makes only the runs that it needs, but before it returns any step, each reference has a few and the nearest
// ones have the given number.
func (e *experiment) judge(r *run, runs int) (wrong []int) {
	if !r.isHit {
		return nil
	}
	candidates := e.candidates(r)
	for !e.isOver() {
		ranked, distance := e.rank(r, candidates)
		nearest := ranked[0]
		if distance[nearest] == 0 {
			return nil
		}
		next := cmp.Or(
			first(ranked, func(ref *reference) bool { return ref.runs == nil }),
			first(ranked, func(ref *reference) bool { return len(ref.runs) < fewRuns }),
			first(ranked, func(ref *reference) bool { return len(ref.runs) < runs && distance[ref] == distance[nearest] }),
		)
		if next == nil {
			return e.differences(r, nearest)
		}
		e.sample(next, e.call)
	}
	return nil
}

// rank sorts references by their distance from a trial.
func (e *experiment) rank(r *run, candidates []*reference) (ranked []*reference, distance map[*reference]int) {
	distance = map[*reference]int{}
	for _, ref := range candidates {
		distance[ref] = e.distance(r, ref)
	}
	return slices.SortedStableFunc(slices.Values(candidates), func(a, b *reference) int { return distance[a] - distance[b] }), distance
}

// distance returns the number of differences. A reference without a run is the farthest.
func (e *experiment) distance(r *run, ref *reference) int {
	if ref.runs == nil {
		return len(e.calls) + 1
	}
	return len(e.differences(r, ref))
}
