package shrink

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// An anchoring finds the points to which one act of a run can be tied.
type anchoring struct {
	*track.Act
	visits []track.Visit // of the run
	from   int           // the first visit that its step can wait for
}

// steps returns steps that may have the act's effect, and the position of the most exact one. The
// others come in the order of how well they survive edits, and those before the exact one are worth
// a try. There are none if no visit is available.
func (a anchoring) steps() (list []point.Step, exact int) {
	if a.Stall > 0 || a.Site != nil && a.Site.Op == point.Run {
		return a.stalledSteps()
	}
	anywhere := func(v *track.Visit) bool { return v.Op&point.All != 0 }
	involved := func(v *track.Visit) bool {
		hasEnd := func(l [2]string) bool { return l[0] == v.Host || l[1] == v.Host }
		affected := len(a.Hosts)+len(a.Links) == 0 || slices.Contains(a.Hosts, v.Host) || slices.ContainsFunc(a.Links, hasEnd)
		return affected && anywhere(v)
	}
	if a.Connection != nil {
		involved = func(v *track.Visit) bool { return v.Connection == a.Connection }
	}
	aimed := func(v *track.Visit) bool {
		if v.Op == point.Ask && v.About != a.Origin {
			return false
		}
		return v.Site == a.Site && (!a.Kind.OnCall() || !v.After)
	}
	sends := func(v *track.Visit) bool { return involved(v) && v.Op == point.Send }
	add := func(i int, delayed bool) {
		if i < 0 {
			return
		}
		s := a.step(i, delayed)
		if !slices.ContainsFunc(list, func(other point.Step) bool { return other.String() == s.String() }) {
			list = append(list, s)
		}
	}
	last := a.last(involved)
	onNetwork := len(a.Links) > 0 || a.Kind == point.Rule || a.Kind == point.Unplug
	switch {
	case a.Kind.OnCall() || a.Connection != nil && a.Site != nil && a.visits[a.Visits-1].At == a.At:
		last = a.last(aimed)
	case a.Connection != nil || onNetwork:
		add(a.next(sends), false) // the first message that the fault can affect
		add(last, false)
	default: // a fix tends to change the operations on files, and not the messages
		add(a.last(sends), false)
		add(last, false)
	}
	if last < 0 && a.Connection == nil && !a.Kind.OnCall() {
		if last = a.last(anywhere); last < 0 && onNetwork {
			// The next message of its own hosts is too late for a fault that breaks a dial.
			add(a.next(anywhere), false)
			return list, max(0, len(list)-1)
		}
	}
	if last < 0 {
		return list, 0
	}
	want := a.step(last, true)
	add(last, true)
	return list, slices.IndexFunc(list, func(s point.Step) bool { return s.String() == want.String() })
}

// stalledSteps is like steps for an act at a line, or with a stall. Many failures need neither, and a
// fix tends to move the line, so the steps of the plain fault come first.
func (a anchoring) stalledSteps() (list []point.Step, exact int) {
	i := a.last(func(v *track.Visit) bool { return v.Site == a.Site })
	if i < 0 {
		return nil, 0
	}
	plain := *a.Act
	delay, _ := a.StallTimes()
	plain.Stall = 0
	plain.Site = nil
	plain.At += delay
	for plain.Visits < len(a.visits) && a.visits[plain.Visits].At < plain.At {
		plain.Visits++
	}
	list, _ = anchoring{&plain, a.visits, a.from}.steps()
	return append(list, a.step(i, false)), len(list)
}

// last returns the latest selected visit before the act, or -1.
func (a anchoring) last(selects func(*track.Visit) bool) int {
	for i := a.Visits - 1; i >= a.from; i-- {
		if selects(&a.visits[i]) {
			return i
		}
	}
	return -1
}

// next returns the first selected visit while the act is in effect, or -1.
func (a anchoring) next(selects func(*track.Visit) bool) int {
	for i := a.Visits; i < len(a.visits) && (a.For == 0 || a.visits[i].At < a.At+a.For); i++ {
		if selects(&a.visits[i]) {
			return i
		}
	}
	return -1
}

// step returns the act as a step at visit i. If delayed is set, it comes as long after that visit
// as the act did.
func (a anchoring) step(i int, delayed bool) point.Step {
	v := &a.visits[i]
	s := point.Step{Action: a.Action, Function: v.Function, Place: v.Place()}
	for j := a.from; j <= i; j++ {
		if s.Matches(&a.visits[j].Visit) {
			s.Nth++
		}
	}
	if v.Op == point.Run {
		s.Nth = v.Site.VisitsBetween(a.from, i)
	}
	if delayed && !a.Kind.OnCall() {
		s.Later = a.At - v.At
	} else if v.At > a.At && a.For > 0 {
		s.For -= v.At - a.At
	}
	s.Nth = cmp.Or(s.Nth, 1)
	return s
}
