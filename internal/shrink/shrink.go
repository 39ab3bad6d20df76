// Package shrink minimizes a failing run. It looks for the few random decisions that the failure
// needs, and replaces the others by the default choice: no fault, no delay. Each attempt is a run
// of the test under another [sched.Plan].
package shrink

import (
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
)

// Few is the number of decisions up to which a run counts as small.
const Few = 5

// redraws is how many other timings a step tries once the search is stuck above Few. Many failures
// need a few faults and unlucky timing, but not exactly the timing that the seed had.
const redraws = 3

// DefaultSchedule returns the value of Plan.Calm under which no goroutine is preempted.
func DefaultSchedule() [][2]uint64 { return [][2]uint64{{0, 1 << 63}} }

// Timing reports whether decisions of a kind only choose how long something takes.
func Timing(c sched.Choice) bool { return c == sched.ChooseLatency || c == sched.ChooseTime }

// IsFault reports whether a decision is not timing, a stall, a quirk or an operation of the workload.
func IsFault(d sched.Decision) bool {
	switch d.Choice {
	case sched.ChooseStall, sched.ChooseQuirk, sched.ChooseOperation:
		return false
	}
	return !Timing(d.Choice)
}

// Size counts decisions, with all timing as one.
func Size(made []sched.Decision) int {
	n := len(slices.DeleteFunc(slices.Clone(made), func(d sched.Decision) bool { return Timing(d.Choice) }))
	return min(n+1, len(made))
}

// Of returns the decisions of one kind.
func Of(c sched.Choice, made []sched.Decision) []sched.Decision {
	return slices.DeleteFunc(slices.Clone(made), func(d sched.Decision) bool { return d.Choice != c })
}

// Only returns p with no decisions of kind c other than those in keep.
func Only(p sched.Plan, c sched.Choice, keep []sched.Decision) sched.Plan {
	p.KeepAll(c, false)
	p.Keep = append(slices.DeleteFunc(slices.Clone(p.Keep), func(d sched.Decision) bool { return d.Choice == c }), keep...)
	return p
}

// Kinds returns the kinds of decisions in a run, starting with faults and ending with timing.
func Kinds(made []sched.Decision) []sched.Choice {
	all := []sched.Choice{
		sched.ChooseFault, sched.ChoosePower, sched.ChooseProbe, sched.ChooseClock, sched.ChooseWrite, sched.ChooseIO,
		sched.ChooseName, sched.ChooseRule, sched.ChooseReorder, sched.ChooseDuplicate, sched.ChooseCorruption,
		sched.ChooseBurst, sched.ChooseLoss, sched.ChooseStall, sched.ChooseOperation, sched.ChooseQuirk,
		sched.ChooseTime, sched.ChooseLatency,
	}
	return slices.DeleteFunc(all, func(c sched.Choice) bool {
		return !slices.ContainsFunc(made, func(d sched.Decision) bool { return d.Choice == c })
	})
}

// Minimize replaces s.Plan by smaller plans that fail in the same way, until it finds no more or
// time runs out. The steps that can remove most come first.
func (s *Search) Minimize() {
	s.listFaults()
	s.removeQuirks()
	// Drawn stalls depend on each other through their budget. Listed ones do not.
	stalls := Of(sched.ChooseStall, s.Made)
	if none, listed := Only(s.Plan, sched.ChooseStall, nil), Only(s.Plan, sched.ChooseStall, stalls); len(stalls) == 0 {
		s.Plan = none
	} else if !s.try(none, listed) {
		s.try(listed)
	}
	// A report is clearest if it is about the very key or request that the seed's message names.
	if s.Faults() > 0 && !s.coarsened {
		s.exact = true
		s.pass(true)
		s.exact = false
	}
	if drawnFaults(s.Made) > exactFaults && !s.Expired && !s.coarsened {
		s.refocus(briefly)
	}
	loose := s.Faults() > exactFaults || len(Of(sched.ChooseStall, s.Made)) > 0
	for before := -1; before != Size(s.Made) && !s.Expired; {
		before = Size(s.Made)
		if s.pass(loose); before == Size(s.Made) && s.Faults() > Few && s.redraws == 0 {
			s.redraws, before = redraws, -1
		}
	}
	s.mergeStalls()
}

// listFaults limits the plan to the faults up to the failure. A smaller run may last longer, and must
// not fail by a later one.
func (s *Search) listFaults() {
	s.Plan = Only(s.Plan, sched.ChooseFault, Of(sched.ChooseFault, s.Made))
	for c := range s.Plan.Kinds {
		s.Plan.Kinds[c] = s.Plan.Kinds[c] && len(Of(sched.Choice(c), s.Made)) > 0
	}
}

// removeQuirks tries without quirks. Late timers shift the whole run, so they may have to stay for
// now. The plan then lists the remaining quirks, so that a smaller run gets no others.
func (s *Search) removeQuirks() {
	quirks := Of(sched.ChooseQuirk, s.Made)
	s.Plan = Only(s.Plan, sched.ChooseQuirk, quirks)
	if len(quirks) == 0 || s.try(Only(s.Plan, sched.ChooseQuirk, nil)) {
		return
	}
	if i := slices.IndexFunc(quirks, IsLateTimers); i >= 0 && len(quirks) > 1 {
		s.try(Only(s.Plan, sched.ChooseQuirk, quirks[i:i+1]))
	}
}

// IsLateTimers reports whether a decision is the quirk that makes timers late.
func IsLateTimers(d sched.Decision) bool {
	return d.Choice == sched.ChooseQuirk && d.Nth == uint64(hook.LateTimers)
}

// exactFaults is how many faults may stay in order to keep the message as it was.
const exactFaults = 3

// Faults counts the faults in the smallest run so far.
func (s *Search) Faults() int {
	return len(slices.DeleteFunc(slices.Clone(s.Made), func(d sched.Decision) bool { return !IsFault(d) }))
}

// ChaosFaults counts those of the faults that Chaos injects.
func (s *Search) ChaosFaults() (n int) {
	for i := range s.Made {
		if s.Made[i].Choice == sched.ChooseFault {
			n++
		}
	}
	return n
}

// pass reduces each kind of decision once. Without retime it leaves timing and the schedule alone.
func (s *Search) pass(retime bool) {
	if retime = retime || s.Faults() == 0; retime {
		s.removeNoise()
		s.removeKinds()
		defer s.removeNoise()
	}
	for _, c := range Kinds(s.Made) {
		if retime || !Timing(c) {
			s.reduce(c)
		}
		if s.exact && len(Of(c, s.Made)) > exactFaults && !Timing(c) {
			return
		}
	}
}

// removeNoise tries the default schedule and default timing. Under them, removing a fault disturbs
// the rest of the run least, so the later steps succeed more often.
func (s *Search) removeNoise() {
	untimed := Only(Only(s.Plan, sched.ChooseLatency, nil), sched.ChooseTime, nil)
	ordered, both := s.Plan, untimed
	ordered.Calm, both.Calm = DefaultSchedule(), DefaultSchedule()
	_ = s.try(both, ordered, untimed) || s.try(ordered, untimed) || s.try(untimed)
}

// removeKinds tries without stalls, quirks and the kinds of packet faults of which there are many:
// first without all of them, then without each. They disturb the timing of the whole run, so other
// timings get a try.
func (s *Search) removeKinds() {
	kinds := slices.DeleteFunc(Kinds(s.Made), func(c sched.Choice) bool {
		if c == sched.ChooseStall || c == sched.ChooseQuirk {
			return false
		}
		return c < sched.ChooseLoss || c > sched.ChooseRule || len(Of(c, s.Made)) <= Few
	})
	if len(kinds) == 0 {
		return
	}
	if !s.exact {
		defer func(was uint64) { s.redraws = was }(s.redraws)
		s.redraws = redraws
	}
	none := s.Plan
	for _, c := range kinds {
		none = Only(none, c, nil)
	}
	if !s.try(none) {
		for _, c := range kinds {
			s.try(Only(s.Plan, c, nil))
		}
	}
	s.redraws = 0
	s.removeNoise()
}

// reduce looks for the decisions of one kind that the failure needs.
func (s *Search) reduce(c sched.Choice) {
	own, most := Of(c, s.Made), 2*Few
	switch {
	case c == sched.ChooseFault && s.isScripted(): // a step counts visits from the one before it
		if !s.tryScenario(s.Plan, nil) {
			s.ownWriter().dropSteps()
		}
		return
	case Timing(c) && slices.ContainsFunc(s.Made, IsFault):
		// Beside a fault, timing mostly decides where the fault lands. Single latencies explain nothing.
		s.try(Only(s.Plan, c, nil))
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
	if slices.ContainsFunc(own, marked) && !slices.ContainsFunc(s.Plan.Keep, marked) {
		s.Plan.ByMark = true
		if s.bisect(c, own, most); len(Of(c, s.Made)) <= Few || Timing(c) {
			return
		}
		byNumber := s.Plan
		byNumber.ByMark = false
		s.try(byNumber)
	}
	s.bisect(c, Of(c, s.Made), most)
}

// bisect minimizes a chronological list of decisions. The last element of the shortest failing
// prefix is needed; it is set aside, and the search repeats on the elements before it. If more than
// most are needed, the rest stay.
func (s *Search) bisect(c sched.Choice, list []sched.Decision, most int) {
	var needed []sched.Decision
	prefix := func(n int) sched.Plan { return Only(s.Plan, c, slices.Concat(list[:n], needed)) }
	ahead := func(lo, hi int) (plans []sched.Plan) {
		for _, n := range Midpoints(lo, hi, s.Width()) {
			plans = append(plans, prefix(n))
		}
		return plans
	}
	for len(list) > 0 && !s.try(prefix(0), ahead(0, len(list))...) {
		if len(needed) == most || s.Expired {
			return
		}
		lo, hi := 0, len(list)
		if s.try(prefix(hi-1), ahead(0, hi-1)...) {
			hi--
		} else { // a failure tends to follow the fault that triggers it
			lo = hi - 1
		}
		for hi-lo > 1 {
			if middle := (lo + hi) / 2; s.try(prefix(middle), ahead(lo, hi)...) {
				hi = middle
			} else {
				lo = middle
			}
		}
		list, needed = list[:hi-1], slices.Concat(list[hi-1:hi], needed)
	}
	if s.Plan.KeepsAll(c) { // list them, so that a changed program does not get others
		s.try(prefix(0))
	}
}

// Midpoints returns the first n points that a bisection of (lo, hi) may visit, breadth first.
func Midpoints(lo, hi, n int) (points []int) {
	for queue := [][2]int{{lo, hi}}; len(queue) > 0 && len(points) < n; queue = queue[1:] {
		if lo, hi := queue[0][0], queue[0][1]; hi-lo > 1 {
			middle := (lo + hi) / 2
			points, queue = append(points, middle), append(queue, [2]int{middle, hi}, [2]int{lo, middle})
		}
	}
	return points
}
