package shrink

import (
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// exactFaults is how many faults may stay in order to keep the message as it was.
const exactFaults = 3

// reduceExactly makes a round in which the values in the message must stay the same. A report is
// clearest if it is about the very key or request that the seed's message names.
func (s *Search) reduceExactly() {
	s.exact = true
	s.round()
	s.exact = false
}

// reduceUntilStuck makes rounds until one removes nothing.
func (s *Search) reduceUntilStuck() {
	// A few faults are easiest to follow with the timing that the seed had.
	loose := s.Faults() > exactFaults || len(Of(sched.ChooseStall, s.made)) > 0
	for !s.expired {
		before := Size(s.made)
		if loose || s.Faults() == 0 {
			s.round()
		} else {
			s.reduceEach(slices.DeleteFunc(Kinds(s.made), Timing))
		}
		if Size(s.made) == before {
			return
		}
	}
}

// round reduces the noise, and each kind of decision once.
func (s *Search) round() {
	s.countAs("noise", s.removeNoise)
	s.countAs("kinds", s.removeKinds)
	s.reduceEach(Kinds(s.made))
	s.countAs("noise", s.removeNoise)
}

// reduceFewOperations removes those that were needed only to keep a drawn fault in place.
func (s *Search) reduceFewOperations() {
	if n := len(Of(sched.ChooseOperation, s.made)); 1 < n && n <= Few {
		s.reduce(sched.ChooseOperation)
	}
}

func (s *Search) reduceEach(kinds []sched.Choice) {
	for _, c := range kinds {
		s.countAs(c.String(), func() { s.reduce(c) })
		if s.exact && len(Of(c, s.made)) > exactFaults && !Timing(c) {
			return
		}
	}
}

// removeNoise tries the default schedule and default timing. Under them, removing a fault disturbs
// the rest of the run least, so the later passes succeed more often.
func (s *Search) removeNoise() {
	untimed := Only(Only(s.plan, sched.ChooseLatency, nil), sched.ChooseTime, nil)
	ordered, both := s.plan, untimed
	ordered.Calm, both.Calm = DefaultSchedule(), DefaultSchedule()
	_ = s.try(both, ordered, untimed) || s.try(ordered, untimed) || s.try(untimed)
}

// removeKinds tries without stalls, quirks and the kinds of packet faults of which there are many:
// first without all of them, then without each.
func (s *Search) removeKinds() {
	kinds := slices.DeleteFunc(Kinds(s.made), func(c sched.Choice) bool {
		if c == sched.ChooseStall || c == sched.ChooseQuirk {
			return false
		}
		return c < sched.ChooseLoss || c > sched.ChooseRule || len(Of(c, s.made)) <= Few
	})
	if len(kinds) == 0 {
		return
	}
	none := s.plan
	for _, c := range kinds {
		none = Only(none, c, nil)
	}
	if !s.try(none) {
		for _, c := range kinds {
			s.try(Only(s.plan, c, nil))
		}
	}
	s.removeNoise()
}

// reduce looks for the decisions of one kind that the failure needs.
func (s *Search) reduce(c sched.Choice) {
	own, most := Of(c, s.made), 2*Few
	switch {
	case c == sched.ChooseFault && s.isScripted(): // a step counts visits from the one before it
		s.ownWriter().dropSteps()
		return
	case Timing(c) && slices.ContainsFunc(s.made, IsFault):
		// Beside a fault, timing mostly decides where the fault lands. Single latencies explain nothing.
		s.try(Only(s.plan, c, nil))
		return
	case c == sched.ChooseStall && s.Faults() > 0:
		most = 1
	case s.exact:
		most = exactFaults
	case Timing(c), c != sched.ChooseFault && c != sched.ChooseOperation && len(own) > 10*Few:
		most = Few
	}
	// When packets before it are gone, a packet is best found by its content. If that changes from
	// run to run, as ciphertext does, its number has to do.
	marked := func(d sched.Decision) bool { return d.Mark != 0 }
	if slices.ContainsFunc(own, marked) && !slices.ContainsFunc(s.plan.Keep, marked) {
		s.plan.ByMark = true
		s.bisect(c, own, most)
		if len(Of(c, s.made)) <= Few || Timing(c) {
			return
		}
		byNumber := s.plan
		byNumber.ByMark = false
		s.try(byNumber)
	}
	s.bisect(c, Of(c, s.made), most)
}

// bisect keeps those of a chronological list of decisions that the failure needs. If more than most
// are needed, the rest stay.
func (s *Search) bisect(c sched.Choice, list []sched.Decision, most int) {
	only := func(kept []sched.Decision) trial.Plan { return Only(s.plan, c, kept) }
	needed, ok := bisect(list, most, s.opts.Rerunner.Width(), only, s.try)
	if ok && s.plan.KeepsAll(c) { // list them, so that a changed program does not get others
		s.try(only(needed))
	}
}
