package harness

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/planner"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// running is held while a world runs.
var running sync.Mutex

// A session holds what all parts of a harness share.
type session struct {
	t         *testing.T // that the body uses; not the subtest of a seed
	state     *testState // of t
	test      artifact.Test
	opts      Options
	set       setting.Settings
	commands  testbin.Commands
	calls     calls.Setup
	findings  []calls.Finding // of the calibration file
	sweep     *sweep.Sweep
	pool      *sweep.Pool
	fuzzing   bool
	requested bool          // the user chose the seeds
	raceBuild string        // the binary for -dst.race, or ""
	allowed   time.Duration // by go test's -timeout, at the start
	longest   time.Duration // real time of the slowest run
	baseCPU   time.Duration // the difference between Pool.CPU and the sweep's CPU time

	comparisons []comparison
}

func (se *session) sweeping() bool {
	return se.opts.Tool == nil && (se.sweep.Seeds.Len() > 1 || se.set.Diagnose != "")
}

// subtest returns the name of a run's subtest. Package testing would add the same number if each earlier
// call of Run had a subtest for the seed, which depends on the flags.
func (se *session) subtest(r report.Run) string {
	if se.test.Call == 0 || r.Saved != "" {
		return r.Subtest()
	}
	return fmt.Sprintf("%s#%02d", r.Subtest(), se.test.Call)
}

// saves reports whether the test has regression cases. Go saves fuzz inputs itself.
func (se *session) saves() bool { return se.opts.Expect == nil && !se.fuzzing && se.opts.Tool == nil }

// replays reports whether the user's flags let the saved failures run.
func (se *session) replays() bool { return se.set.Verify || !se.set.OneSeed() }

// collectsPoints reports whether the seeds' first runs tally their fault points.
func (se *session) collectsPoints() bool {
	return se.set.Points && se.opts.Expect == nil && se.opts.Tool == nil && !se.fuzzing
}

// expects reports whether a failure matches ExpectFailure.
func (se *session) expects(f event.Failure) bool {
	return se.opts.Expect != nil && f.Kind != event.ToolError && f.Matches(se.opts.Expect.MatchString)
}

// failed reports whether a run has failed, in this process or before a crash.
func (se *session) failed() bool {
	return se.sweep.Count.Failed > 0 || se.sweep.Crashes > 0 || len(se.sweep.Reports) > 0
}

// markSkipped is like t.SkipNow, but lets the test continue.
func (se *session) markSkipped() { se.state.set(status{failed: se.t.Failed(), skipped: true}) }

// timeLeft returns the time until go test's deadline.
func (se *session) timeLeft() time.Duration {
	if end, ok := se.t.Deadline(); ok {
		return time.Until(end) //dst:ignore wallclock outside of worlds
	}
	return planner.Never
}

// used returns the CPU time of the sweep. Workers that are about to exit are missing for a moment.
func (se *session) used() time.Duration {
	se.sweep.CPU = max(se.sweep.CPU, se.pool.CPU()-se.baseCPU)
	return se.sweep.CPU
}

// hasUsed reports whether the sweep has used a share of -dst.budget.
func (se *session) hasUsed(share float64) bool {
	return se.sweep.Budget > 0 && float64(se.used()) >= share*float64(se.sweep.Budget)
}

// isLate is like hasUsed, and also applies to -dst.time.
func (se *session) isLate(share float64) bool {
	left := time.Until(se.sweep.Until) //dst:ignore wallclock outside of worlds
	isPastTime := !se.sweep.Until.IsZero() && float64(left) < (1-share)*float64(se.set.Time)
	return isPastTime || se.hasUsed(share)
}

// affords reports whether -dst.budget and go test's -timeout allow a further run that takes some time.
func (se *session) affords(run time.Duration) bool {
	return !se.hasUsed(1) && se.timeLeft() >= time.Second+2*run
}

// hasSeedsLeft reports whether the sweep would go on after its diagnoses so far.
func (se *session) hasSeedsLeft() bool {
	const nearlyAll = 0.95 // the rest is not worth new workers
	return len(se.sweep.Left()) > 0 && !se.sweep.TimeIsUp() && !se.hasUsed(nearlyAll)
}

// pageDir returns the directory for the pages about the whole sweep.
func (se *session) pageDir() (string, error) {
	if testbin.Flag("artifacts") == "true" {
		return se.t.ArtifactDir(), nil
	}
	return artifact.ReportDir()
}

// doubts returns why the seed may run differently on another machine, or "".
func (se *session) doubts(o *trial.Outcome) string {
	reasons := o.Slow()
	if se.opts.Cgo {
		reasons = strings.TrimPrefix(reasons+"; hosts may call C", "; ")
	}
	if reasons == "" {
		return ""
	}
	return "may differ elsewhere: " + reasons
}
