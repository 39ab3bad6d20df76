package requests

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

// blame sets the culprit. In a race, that is the last write to a table with wrong rows, by either
// request: it acts on what was read too early.
func (s *Sighting) blame() {
	s.wrongTables = map[string]bool{}
	facts := s.All()
	if s.Action == wire.Hold && s.Len() > 0 && s.Subjects() == nil { // only responses differ
		facts = s.mask.Facts(s.Outcome.Changes)
	}
	for _, f := range facts {
		s.wrongTables[wire.BareName(f.Table)] = true
	}
	steps := s.Outcome.Steps
	at := slices.IndexFunc(steps, func(step wire.Step) bool { return step.Hit })
	escape := slices.IndexFunc(steps, func(step wire.Step) bool { return step.Escapes && s.concerns(step) })
	switch {
	case s.Kind == judge.OpenTransaction:
		s.Culprit = *cmp.Or(s.Outcome.Unended, s.lastOutcome().Unended)
		return
	case s.Kind == judge.PartialWrite && escape >= 0 && escape < at:
		s.Culprit = steps[escape]
		return
	case at < 0 && len(steps) > 0:
		s.Culprit = steps[len(steps)-1]
		return
	case at < 0:
		return
	}
	if s.Culprit = steps[at]; s.Action != wire.Hold || s.Crash() != nil {
		return
	}
	writes := slices.DeleteFunc(s.steps(), func(step wire.Step) bool { return !step.Writes || step.Site == 0 })
	if slices.Reverse(writes); len(writes) > 0 {
		s.Culprit = writes[max(0, slices.IndexFunc(writes, s.concerns))]
	}
	if s.Culprit.Actor == 0 && s.Culprit.Label == steps[at].Label { // a later one may have its own race
		s.Culprit = steps[at]
	}
}

// steps returns the steps of the trial in the order in which the servers have got them.
func (s *Sighting) steps() []wire.Step {
	steps := slices.Clone(s.Outcome.Steps)
	for i := range len(steps) - 1 {
		if steps[i].Hit && steps[i+1].Overtakes {
			steps[i], steps[i+1] = steps[i+1], steps[i]
		}
	}
	return steps
}

// Blamed returns the number of the request that has the culprit.
func (s *Sighting) Blamed() int {
	if s.Culprit.Actor == 1 {
		return s.Rival
	}
	return s.Request
}

// concerns reports whether a step uses a table whose rows are wrong.
func (s *Sighting) concerns(step wire.Step) bool {
	return slices.ContainsFunc(step.Tables, func(table string) bool { return s.wrongTables[table] })
}

func (s *Sighting) lastOutcome() *wire.Outcome { return cmp.Or(s.Retry, s.Outcome) }

// Crash returns the runtime error or the exit that the verdict is about, or nil.
func (s *Sighting) Crash() *event.Failure {
	if s.Len() > 0 {
		return nil
	}
	return s.lastOutcome().Crash
}

// Stack returns the stack of the crash, or else that of the culprit.
func (s *Sighting) Stack() []event.Frame {
	if c := s.Crash(); c != nil && c.Stack != nil {
		return c.Stack
	}
	return s.Culprit.Stack
}

// symptom is equal for the sightings at one line.
func (s *Sighting) symptom() cause.Symptom {
	symptom := cause.Symptom{Identity: event.Identity{Subject: fmt.Sprint(s.Kind)}}
	switch {
	case s.Kind == judge.LoserFails, s.Kind == judge.DoneTwice: // most handlers of a service have this flaw, or none
		symptom.Text = fmt.Sprint(s.Outcome.Deadlock)
	case s.Kind == judge.RepeatedMessage: // each later statement can fail
		symptom.Text = fmt.Sprint(s.FirstMessage())
	case s.Kind == judge.Incidental:
		symptom.Text = fmt.Sprint(s.Subjects())
	case s.Stack() == nil:
		symptom.Text = fmt.Sprint(s.Culprit.Site)
	default:
		place := event.Innermost(s.Stack())
		symptom.Place = event.Frame{File: path.Base(place.File), Line: place.Line}
	}
	return symptom
}

// A Finding is the sightings of one cause. Reports show the first, which has been repeated in a new world.
type Finding []*Sighting

// group returns the sightings by cause.
func group(sightings []*Sighting) (list []Finding) {
	index := map[cause.Symptom]int{}
	for _, s := range sightings {
		if _, ok := index[s.symptom()]; !ok {
			index[s.symptom()], list = len(list), append(list, nil)
		}
		list[index[s.symptom()]] = append(list[index[s.symptom()]], s)
	}
	var merged []Finding
	for _, f := range list {
		if i := slices.IndexFunc(merged, f.sharesCause); i < 0 {
			merged = append(merged, f)
		} else {
			merged[i] = append(merged[i], f...)
		}
	}
	var causes []Finding
	for _, f := range merged {
		causes = append(causes, f.split()...)
	}
	return causes
}

// split separates the races, and the ignored errors, that get different columns or tables wrong. They
// may need different fixes, even if they are in one request or end at one line.
func (f Finding) split() (parts []Finding) {
	for _, s := range f {
		s.Kin = f
		i := slices.IndexFunc(parts, s.addsNothingTo)
		if i < 0 {
			parts = append(parts, Finding{s})
		} else {
			parts[i] = append(parts[i], s)
		}
	}
	return parts
}

// addsNothingTo reports whether a sighting is the same bug as earlier ones of its kind. A race is only
// compared with the first, since a chain of similar races can connect unrelated ones.
func (s *Sighting) addsNothingTo(f Finding) bool {
	switch s.Kind {
	case judge.Race:
		exchangesRoles := s.Request != f[0].Request && s.hasRequestsOf(f[0])
		return s.hasOnlySubjectsOf(f[0]) || exchangesRoles && s.symptom() == f[0].symptom()
	case judge.FalseSuccess:
		return slices.ContainsFunc(f, func(t *Sighting) bool { return s.symptom() == t.symptom() || s.hasOnlySubjectsOf(t) })
	default:
		return true
	}
}

func (s *Sighting) hasOnlySubjectsOf(t *Sighting) bool {
	known := t.Subjects()
	return !slices.ContainsFunc(s.Subjects(), func(subject string) bool { return !slices.Contains(known, subject) })
}

func (s *Sighting) hasRequestsOf(t *Sighting) bool {
	same := s.Request == t.Request && s.Rival == t.Rival
	exchanged := s.Request == t.Rival && s.Rival == t.Request
	return same || exchanged
}

// sharesCause reports whether the sightings at two lines have one cause. They do if they show in the
// same requests, as the statements of a function whose error is ignored do.
func (f Finding) sharesCause(g Finding) bool {
	switch kind := f[0].Kind; {
	case kind != g[0].Kind || f[0].Crash() != nil:
		return false
	case kind == judge.PartialWrite: // one transaction fixes all lines of a request
		return f.covers(g) || g.covers(f)
	case kind == judge.Race && f.covers(g) && g.covers(f):
		return true
	}
	return slices.Equal(f.requests(), g.requests())
}

// covers reports whether f has all requests and pairs of g.
func (f Finding) covers(g Finding) bool {
	return !slices.ContainsFunc(g, func(s *Sighting) bool { return !slices.ContainsFunc(f, s.hasRequestsOf) })
}

// requests returns the numbers of the requests that are blamed.
func (f Finding) requests() (numbers []int) {
	for _, s := range f {
		numbers = append(numbers, s.Blamed())
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// candidates returns the sightings to confirm: the most serious and plainest first, and then other trials.
func (f Finding) candidates() []*Sighting {
	const most = 4
	plainness := func(s *Sighting) int {
		return slices.Index([]wire.Action{wire.Clean, wire.Error, wire.Hold, wire.Deadlock, wire.Cut, wire.Lost, wire.Kill}, s.Action)
	}
	// The last of a race's sightings has the shortest overlap.
	sorted := slices.SortedStableFunc(slices.Values(f), func(a, b *Sighting) int {
		order := cmp.Compare(a.Statement, b.Statement)
		if a.Action == wire.Hold {
			order = -order
		}
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), a.Culprit.Actor-b.Culprit.Actor, plainness(a)-plainness(b),
			a.State-b.State, a.Request-b.Request, a.Rival-b.Rival, order)
	})
	var first, rest []*Sighting
	for _, s := range sorted {
		if slices.ContainsFunc(first, func(t *Sighting) bool { return t.Request == s.Request && t.Rival == s.Rival }) {
			rest = append(rest, s)
		} else {
			first = append(first, s)
		}
	}
	return append(first, rest...)[:min(most, len(f))]
}
