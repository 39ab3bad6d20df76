package onefault

import (
	"fmt"
	"go/ast"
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

// overdue reports the calls that outlast a test which has timed out. A call may just be slow, or be
// waiting for the test to stop it, so each finding needs an experiment: see [Test.StillOverdue].
func (j *trial) overdue() (found []Finding) {
	if !j.timedOut() || j.Busy || slices.Contains(stops, j.Failure.Kind) {
		return nil
	}
	for _, g := range j.Goroutines {
		_, inCall := j.callOf(g.Stack)
		_, test := j.split(g.Frames)
		calledByTest := inCall && len(test) > 0
		usual := slices.ContainsFunc(j.clean.Goroutines, func(c wire.Goroutine) bool { return c.Creator == g.Creator })
		mayWait := j.isReceiving(g.Frames) || j.inCallback(g.Frames) || j.retries(g)
		if !calledByTest || usual || mayWait {
			continue
		}
		f := j.neverReturns(g, fmt.Sprintf("the test times out, and the call is still blocked (%s)", g.State))[0]
		f.Overdue = &g
		if !slices.ContainsFunc(found, f.SameCause) {
			found = append(found, f)
		}
	}
	return found
}

// LastWait returns a time at which a test that has timed out was still waiting. Its variables for
// stopping a call are live then, even if the branch for the timeout never uses them.
func (r Run) LastWait() time.Duration { return r.Hit.FailedAt - shortestTimeout/2 }

// StillOverdue reports whether the experiment confirms a hang. Either nothing could wake the call at
// [Run.LastWait], or the test has waited much longer and has then made all its remaining calls.
func (t Test) StillOverdue(f Finding, r Run) bool {
	found := t.Judge(r)
	i := slices.IndexFunc(found, f.SameCause)
	if i < 0 || found[i].Overdue == nil {
		return false
	}
	g := found[i].Overdue
	startedByTest := len(g.Ancestors) > 0 && g.Ancestors[0].Go == r.Hit.Failing.Go
	outlastsTest := startedByTest && r.Ending == wire.Returned && !t.skipsCalls(r)
	return g.Lost || outlastsTest
}

// skipsCalls reports whether a failed test may skip calls even if t.FailNow returns.
func (t Test) skipsCalls(r Run) bool {
	return r.Looped || slices.ContainsFunc(r.Hit.Failing.Frames, func(f event.Frame) bool {
		containsFrame := func(s span) bool { return s.contains(f.Line) }
		return t.Code.inModule(f) && slices.ContainsFunc(t.Code.source(f.File).bypassing, containsFrame)
	})
}

// releases reports whether a statement has a call that stops or closes something.
func releases(statement ast.Node) bool {
	for n := range ast.Preorder(statement) {
		call, ok := n.(*ast.CallExpr)
		if ok && (lastName(call.Fun) == "cancel" || closingName.MatchString(lastName(call.Fun))) {
			return true
		}
	}
	return false
}
