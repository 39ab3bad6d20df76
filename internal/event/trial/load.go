package trial

import (
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
)

// A plan can end Chaos and the clients early. It holds that time as the number of a decision about
// this subject, so that workers and saved failures get it with the other decisions.
const loadSubject sched.Thing = "the millisecond at which the faults and the load end"

// IsLoadEnd reports whether d holds the end of a plan's load. No run makes that decision.
func IsLoadEnd(d sched.Decision) bool {
	return d.Choice == sched.ChooseOther && d.Key == loadSubject.Key()
}

// WithLoadEnd returns a plan under which Chaos and the clients end at a time since the start of the
// world, or as the test says if that is 0.
func WithLoadEnd(p sched.Plan, end time.Duration) sched.Plan {
	p.Keep = slices.DeleteFunc(slices.Clone(p.Keep), IsLoadEnd)
	if end > 0 {
		d := sched.Decision{Key: loadSubject.Key(), About: string(loadSubject), At: sched.Epoch + int64(end)}
		d.Nth = uint64(end.Milliseconds()) + 1 //nolint:gosec // it is positive
		p.Keep = append(p.Keep, d)
	}
	return p
}

// LoadEnd returns when Chaos or a workload that starts now has to end, in time since the start of the
// world. One that starts after the end in the plan is not affected.
func (in *Input) LoadEnd(now time.Duration) time.Duration {
	const never = math.MaxInt64 / 2
	if in.Plan == nil {
		return never
	}
	i := slices.IndexFunc(in.Plan.Keep, IsLoadEnd)
	if i < 0 {
		return never
	}
	ms := min(in.Plan.Keep[i].Nth, uint64(never/time.Millisecond))
	end := time.Duration(ms) * time.Millisecond //nolint:gosec // it is at most never
	if end <= now {
		return never
	}
	return end
}
