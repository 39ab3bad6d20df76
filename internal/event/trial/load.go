package trial

import (
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
)

// WithLoadEnd returns a plan under which Chaos and the clients end just after a time since the start of
// the world, or as the test says if that is 0.
func WithLoadEnd(p Plan, end time.Duration) Plan {
	if end > 0 {
		end = end.Truncate(time.Millisecond) + time.Millisecond // which a saved failure can hold
	}
	p.LoadEnd = end
	return p
}

// LoadEnd returns when Chaos or a workload that starts now has to end, in time since the start of the
// world. One that starts after the end in the plan is not affected.
func (in *Input) LoadEnd(now time.Duration) time.Duration {
	const never = math.MaxInt64 / 2
	if in.Plan == nil || in.Plan.LoadEnd <= now {
		return never
	}
	return in.Plan.LoadEnd
}

// LoadAfterFaults is the subject of the operation with which a workload checks its recovery. Its
// decisions have the number of the workload.
const LoadAfterFaults sched.Thing = "the load after the faults of workload"

// IsLoadAfterFaults reports whether a decision is about that operation.
func IsLoadAfterFaults(d sched.Decision) bool {
	return d.Choice == sched.ChooseOperation && d.Key == LoadAfterFaults.Key()
}

// ListsLoadAfterFaults reports whether the plan lists that operation for a workload, which then has it
// even without faults. Otherwise a fault would be blamed for any bug that needs the further calls.
func (in *Input) ListsLoadAfterFaults(workload uint64) bool {
	isListed := func(d sched.Decision) bool { return IsLoadAfterFaults(d) && d.Nth == workload }
	return in.Plan != nil && slices.ContainsFunc(in.Plan.Keep, isListed)
}
