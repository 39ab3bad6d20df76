package harness

import (
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// Grace is how long a seed may outlast -dst.time. Tests shorten it.
var Grace = 30 * time.Second

// deadline is protected by the lock running. It is not part of a request, since it also has to end
// the control runs that checks make with requests of their own.
var deadline time.Time

// Deadline returns the real time at which the current seed's worlds are abandoned, or zero.
func Deadline() time.Time { return deadline }

// timedRun is firstRun for a seed that must end soon after -dst.time. If it does not, it has no
// verdict, and its result has CutOff set.
//
//dst:ignore wallclock outside of worlds
func (rn *runner) timedRun(t *testing.T, in input) *run {
	if rn.sweep.Until.IsZero() || in.file != nil || rn.fuzzing {
		return rn.firstRun(t, in)
	}
	deadline = time.Now().Add(max(time.Until(rn.sweep.Until), 0) + Grace)
	defer func() { deadline = time.Time{} }()
	r := rn.firstRun(t, in)
	if time.Now().Before(deadline) {
		return r
	}
	const format = "seed %d was cut off without a verdict, since it outlasted -dst.time by %v; it was at %v of virtual time"
	r.result.CutOff = fmt.Sprintf(format, in.Seed, Grace, text.Span(r.out.Elapsed()))
	if r.out.BusyLine != "" {
		r.result.CutOff += "\n" + r.out.BusyLine
	}
	return r
}

// loadUntimed loads a directory of Host.CacheDir, which serves all seeds, and postpones the deadline.
//
//dst:ignore wallclock outside of worlds
func loadUntimed(load func()) {
	left := time.Until(deadline)
	deadline = time.Time{}
	load()
	deadline = time.Now().Add(left)
}

// reportCutOff reports the seed that was cut off, and returns why the sweep is incomplete. It returns
// "" after a notice, if the seed was like the others and has only started too late.
func (h *harness) reportCutOff(r *sweep.Result) (stopped string) {
	h.t.Helper()
	const unusual = 5 // times the longest seed that has ended
	h.sweep.Enter(sweep.Idle)
	message := r.CutOff
	if len(r.Run.Failures) > 0 {
		message += "\nuntil then, it had this failure: " + r.Run.Failures[0].Message
	}
	n := notice.SeedCutOff.With(message, h.commands.Rerun, r.Run.Seed)
	if r.Took < unusual*h.longest && r.Run.Verdict != report.Failed {
		h.console.notice(n)
		return ""
	}
	h.t.Logf("dst: %s\nlook for an endless loop, or raise -dst.time", n.Message)
	testbin.FailRecorded(h.t)
	return "after a seed was cut off"
}
