package onefault

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// shortestTimeout separates a test that gives up waiting from one that fails at once.
const shortestTimeout = 50 * time.Millisecond

// timedOut reports whether the test has failed only after a wait, and not with the injected error.
func (r Run) timedOut() bool {
	// The text of an SQL error is just "timeout", which the test's own message may have too.
	reportsFault := r.Hit.Kind != wire.SQLError && strings.Contains(r.Failure.Message, r.Hit.Error)
	return r.Hit.FailedAt >= r.Hit.At+shortestTimeout && !reportsFault
}

// overdue reports a call that outlasts a test which has timed out. The call may just be slow, or be
// waiting for the test to stop it, so the finding needs an experiment: see [Test.StillOverdue].
func (j *trial) overdue() []Finding {
	if !j.timedOut() || j.Busy {
		return nil
	}
	for _, g := range j.Goroutines {
		_, inCall := j.callOf(g.Stack)
		startedByTest := len(g.Ancestors) > 0 && g.Ancestors[0].Go == j.Hit.Failing.Go
		usual := slices.ContainsFunc(j.clean.Goroutines, func(c wire.Goroutine) bool { return c.Creator == g.Creator })
		mayWait := j.isReceiving(g.Frames) || j.inCallback(g.Frames) || j.retries(g)
		if inCall && startedByTest && !usual && !mayWait {
			return j.neverReturns(g, fmt.Sprintf("the test times out, and the call is still blocked (%s)", g.State))
		}
	}
	return nil
}

// StillOverdue reports whether a hang remains in a run in which the test has waited much longer, and
// has then made all its remaining calls.
func (t Test) StillOverdue(f Finding, r Run) bool {
	return slices.ContainsFunc(t.Judge(r), f.SameCause) && r.Ending == wire.Returned && !t.skipsCalls(r)
}

// skipsCalls reports whether a failed test may skip calls even if t.FailNow returns.
func (t Test) skipsCalls(r Run) bool {
	return r.Looped || slices.ContainsFunc(r.Hit.Failing.Frames, func(f event.Frame) bool {
		return t.Code.inModule(f) && t.Code.source(f.File).bypassesCleanup(f.Line)
	})
}

// bypassesCleanup reports whether a line is in a branch that returns, or in a statement that stops or
// closes something in one of its alternatives.
func (s *source) bypassesCleanup(line int) bool {
	releases := func(name string) bool { return name == "cancel" || closingName.MatchString(name) }
	for _, choice := range s.choices {
		for other := choice.first; choice.contains(line) && other <= choice.last; other++ {
			if slices.ContainsFunc(s.called[other], releases) {
				return true
			}
		}
	}
	return slices.ContainsFunc(s.returning, func(branch span) bool { return branch.contains(line) })
}
