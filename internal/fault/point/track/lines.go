package track

import (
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
		t.world.WatchLines(t.arrived)
	}
	t.watched = grown(t.watched, int(m.ID()))
	t.watched[m.ID()] = true
}

// UnwatchLines ends all effects of WatchLines, which slows the run down.
func (t *Tracker) UnwatchLines() {
	if t.watched != nil {
		t.world.WatchLines(nil)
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
	id := t.newLine()
	if id == 0 {
		return false
	}
	h := t.host(m)
	l := t.hostLine(h, id)
	l.visits++
	if t.History != nil {
		l.site.earlier = append(l.site.earlier, len(t.History.Visits))
	}
	if l.visits > hotVisits && l.visits%hotStride != 0 && !t.everyVisit {
		return false
	}

	t.Calls++
	t.verdict = point.Verdict{}
	v := &t.line // its other fields stay zero
	v.Host, v.Op, v.Subject = h.name, point.Run, code.lines[id].name
	v.Site, v.Index = l.site, l.index
	v.At, v.Boot, v.Locked = t.world.Elapsed(), h.boot, locked
	t.Visited(v, &t.verdict)
	if t.verdict.Hold == nil {
		return false
	}
	t.verdict.Hold.Wake = t.world.HoldCaller()
	return true
}

// newLine returns the line that the calling goroutine has got to, or 0. See [chain.firstNew].
func (t *Tracker) newLine() lineID {
	g := int(sched.CurrentGoroutine())
	t.latest = grown(t.latest, g)
	m := code.stacks.next[t.latest[g]]
	hash := sched.StackHash()
	if m.hash != hash {
		t.limitStacks()
		s, from := code.stacks, t.latest[g]
		known := s.moves.At(hash + uint64(from)*0x9e3779b97f4a7c15) //nolint:gosec // it is an index
		if known.hash != hash {
			to := t.chain(hash)
			*known = move{hash: hash, chain: to, line: s.chains[to].firstNew(&s.chains[from])}
		}
		m = *known
		s.next[from] = m
	}
	if m.line != 0 {
		t.latest[g] = m.chain
	}
	return m.line
}

// A hostLine counts the visits of a host at a line. It saves a look at the site, which is much larger.
type hostLine struct {
	site   *Site // nil before the first visit
	index  int   // of the site
	visits uint64
}

func (t *Tracker) hostLine(h *host, id lineID) *hostLine {
	h.lines = grown(h.lines, int(id))
	l := &h.lines[id]
	if l.site != nil {
		return l
	}
	s := &Site{index: len(t.sites)}
	s.Name = point.Name{Host: h.name, Op: point.Run, Subject: code.lines[id].name}
	s.Fixed = true
	if t.Locate {
		s.Lines = []string{code.lines[id].frame.String()}
	}
	t.sites = append(t.sites, s)
	l.site, l.index = s, s.index
	return l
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
