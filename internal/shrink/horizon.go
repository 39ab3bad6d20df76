package shrink

import (
	"math"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// Most attempts do not fail, and would spend most of their time on checks that the failure precedes.
// So those of a slow run have a horizon.

// noHorizon is later than the end of any run.
const noHorizon = time.Duration(math.MaxInt64 / 2)

// lastActivity returns the time of the last operation or fault of Chaos in the smallest run.
func (s *Search) lastActivity() time.Duration {
	at := lastOperation(s.made)
	for _, d := range Of(sched.ChooseFault, s.made) {
		at = max(at, timeOf(d))
	}
	return at
}

// grace returns for how long an attempt goes on after its load and its faults: twice as long as the
// smallest run has needed to fail.
func (s *Search) grace() time.Duration {
	const margin = 2 * time.Second
	due := s.failure().At
	if s.opts.Target.Kind == event.TimedOut { // a wait that has begun outlasts the horizon
		due = s.failure().WaitBegan
	}
	if !s.opts.Slow || due == 0 {
		return noHorizon
	}
	lag := max(due-s.lastActivity(), 0)
	return 2*lag + margin
}

// expectFailure sets the horizon for attempts whose faults are no later than those of the smallest run.
func (s *Search) expectFailure() { s.horizon = s.lastActivity() + s.grace() }
