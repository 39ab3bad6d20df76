package track

import (
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// Random faults need only a sample of the visits of a line that runs all the time.
const (
	hotVisits = 1024
	hotStride = 8
)

// WatchLines makes the lines of a machine's Go programs fault points. A scenario needs every visit.
func (t *Tracker) WatchLines(m *sched.Machine, everyVisit bool) {
	t.everyVisit = t.everyVisit || everyVisit
	if t.watched == nil {
		hook.Of(t.world).WatchLines(t.world, t.arrived)
	}
	t.watched = grown(t.watched, int(m.ID()))
	t.watched[m.ID()] = true
}

// UnwatchLines ends all effects of WatchLines, which slows the run down.
func (t *Tracker) UnwatchLines() {
	if t.watched != nil {
		hook.Of(t.world).WatchLines(t.world, nil)
	}
	t.watched = nil
}

// grown returns list with at least i+1 elements.
func grown[T any](list []T, i int) []T {
	if i < len(list) {
		return list
	}
	return append(list, make([]T, i+1-len(list))...)
}

// arrived visits the line that the calling goroutine has got to, and reports whether a fault holds it.
func (t *Tracker) arrived(m *sched.Machine, locked bool) (held bool) {
	if int(m.ID()) >= len(t.watched) || !t.watched[m.ID()] {
		return false
	}
	l := t.newLine()
	if l == nil {
		return false
	}
	h := t.host(m)
	s := t.lineSite(h, l)
	s.Visits++
	if t.History != nil {
		s.earlier = append(s.earlier, len(t.History.Visits))
	}
	if s.Visits > hotVisits && s.Visits%hotStride != 0 && !t.everyVisit {
		return false
	}

	t.Calls++
	t.verdict = point.Verdict{}
	t.line = Visit{
		Visit: point.Visit{Host: h.name, Op: point.Run, Subject: l.name},
		Site:  s, At: t.world.Elapsed(), Boot: h.boot, Locked: locked,
	}
	t.Visited(&t.line, &t.verdict)
	if t.verdict.Hold == nil {
		return false
	}
	t.verdict.Hold.Wake = hook.Of(t.world).HoldCaller(t.world)
	return true
}

// newLine returns the outermost line of the calling goroutine that it was not at the last time, or
// else the innermost one. So a call counts as a line of the caller, and a getter has a point for each.
func (t *Tracker) newLine() *line {
	now := t.chain()
	if len(now.lines) == 0 || now.initializes {
		return nil
	}
	g := int(sched.CurrentGoroutine())
	t.latest = grown(t.latest, g)
	before := t.latest[g]
	t.latest[g] = now
	if before == nil {
		return now.lines[0]
	}
	i := 0
	for i < len(now.lines)-1 && i < len(before.lines) && now.lines[i] == before.lines[i] {
		i++
	}
	return now.lines[i]
}

func (t *Tracker) lineSite(h *host, l *line) *Site {
	h.lines = grown(h.lines, l.index)
	if h.lines[l.index] != nil {
		return h.lines[l.index]
	}
	s := &Site{Index: len(t.sites)}
	s.Name = point.Name{Host: h.name, Op: point.Run, Subject: l.name}
	s.Fixed = true
	if t.Locate {
		s.Lines = []string{l.frame.String()}
	}
	h.lines[l.index] = s
	t.sites = append(t.sites, s)
	return s
}

// VisitsBetween returns how often a host was at a line after the first from visits of the history, up
// to and including the visit at index to. The history itself has only the visits that got a fault.
func (s *Site) VisitsBetween(from, to int) (n int) {
	for _, earlier := range s.earlier {
		if from <= earlier && earlier <= to {
			n++
		}
	}
	return n
}
