package shrink

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// Few is the number of decisions up to which a run counts as small.
const Few = 5

// Clear is the number of faults of Chaos that a search aims for at most.
const Clear = 3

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

// timeOf returns when a decision was made, since the start of the world.
func timeOf(d sched.Decision) time.Duration { return time.Duration(d.At - sched.Epoch) }

// lastOperation returns the time of the last operation among some decisions, or 0.
func lastOperation(made []sched.Decision) (at time.Duration) {
	for _, d := range Of(sched.ChooseOperation, made) {
		at = max(at, timeOf(d))
	}
	return at
}

// Only returns p with no decisions of kind c other than those in keep.
func Only(p trial.Plan, c sched.Choice, keep []sched.Decision) trial.Plan {
	p.KeepAll(c, false)
	p.Keep = append(slices.DeleteFunc(slices.Clone(p.Keep), func(d sched.Decision) bool { return d.Choice == c }), keep...)
	return p
}

// withAll returns p with every decision of kind c that a run makes.
func withAll(p trial.Plan, c sched.Choice) trial.Plan {
	p = Only(p, c, nil)
	p.KeepAll(c, true)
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

// IsLateTimers reports whether a decision is the quirk that makes timers late.
func IsLateTimers(d sched.Decision) bool {
	return d.Choice == sched.ChooseQuirk && d.Nth == uint64(sched.LateTimers)
}

// Faults counts the faults in the smallest run so far.
func (s *Search) Faults() int {
	return len(slices.DeleteFunc(slices.Clone(s.made), func(d sched.Decision) bool { return !IsFault(d) }))
}

// ChaosFaults counts those of the faults that Chaos injects.
func (s *Search) ChaosFaults() int { return len(Of(sched.ChooseFault, s.made)) }
