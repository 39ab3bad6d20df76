package harness

import (
	"runtime/debug"

	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// serveJobs makes this process a worker. The cleanups that its runs register count as they would in the
// test process. They run between the two that it registers itself.
func (h *harness) serveJobs() {
	var before status
	var panickedBefore bool
	h.t.Cleanup(func() {
		if h.state.get().failed {
			sweep.FailCleanup(h.state.since(before))
		} else if isPanicking() && !panickedBefore {
			sweep.FailCleanup(string(debug.Stack()))
		}
	})
	sweep.Serve(h.serve)
	h.t.Cleanup(func() {
		h.state.buffer()
		before = h.state.set(status{skipped: true, finished: true})
		panickedBefore = isPanicking()
	})
}

// isPanicking reports whether its caller runs during a panic.
func isPanicking() bool {
	return testbin.OnStack(0, func(function string) bool { return function == "runtime.gopanic" })
}

// checkCleanups ends the workers, and fails the test if a cleanup of their runs has failed.
func (h *harness) checkCleanups() {
	h.t.Helper()
	if log := h.pool.FailedCleanup(); log != nil {
		h.t.Errorf("dst: a function that a seed has passed to t.Cleanup failed in a worker; rerun with -dst.workers=0\n%s", *log)
	}
}
