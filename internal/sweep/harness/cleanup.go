package harness

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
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

const (
	cleanupTick = 500 * time.Millisecond
	idleLimit   = 3 * cleanupTick // for a blocked cleanup that nothing can wake
	busyLimit   = 2 * time.Minute // if timers or other goroutines might
)

const stuckCleanup = "dst: %s: the function passed to t.Cleanup at %v is blocked: it runs after the world has ended, " +
	"so it must not wait for a host's goroutines or locks; remove it, or defer a call of Host.Do in the body\n%s"

// blockedHeader matches the stack of a goroutine that waits for a channel or a lock.
var blockedHeader = regexp.MustCompile(`^goroutine \d+ \[(chan |select|semacquire|sync\.)`)

// watching admits one watcher at a time, since the timer of one would keep another from seeing an idle process.
var watching sync.Mutex

//go:linkname untilNextTimer runtime.dst_untilNextTimer
func untilNextTimer() time.Duration

// watchCleanups ends the process if a cleanup of the seeds is stuck. The caller is about to run them.
// One may look for leaked goroutines, so the watcher starts only when they are slow.
//
//dst:ignore wallclock outside of worlds
func (h *harness) watchCleanups(done <-chan struct{}) {
	header, _, _ := strings.Cut(string(debug.Stack()), "[")
	time.AfterFunc(cleanupTick, func() {
		watching.Lock()
		defer watching.Unlock()
		stack := h.awaitStuck(header, done)
		if stack == "" {
			return
		}
		origin := event.ProgramStack(h.state.cleanupOrigin())
		message := fmt.Sprintf(stuckCleanup, h.test.Name, event.Innermost(origin), stack)
		if _, isWorker := sweep.Assignment(); isWorker {
			sweep.FailCleanup(message)
		}
		panic(message + "\n" + h.state.since(status{})) // the test cannot print its log
	})
}

// awaitStuck returns the stack that begins with header once its cleanup is stuck, or "" once done is closed.
//
//dst:ignore wallclock outside of worlds
func (h *harness) awaitStuck(header string, done <-chan struct{}) string {
	var blocked, idle time.Duration
	for {
		origin := unsafe.SliceData(h.state.cleanupOrigin())
		select {
		case <-done:
			return ""
		case <-time.After(cleanupTick):
		}
		dump := make([]byte, 8<<20)
		dump = dump[:runtime.Stack(dump, true)]
		stacks := strings.Split(string(dump), "\n\n")[1:] // the first is the caller's
		i := slices.IndexFunc(stacks, func(s string) bool { return strings.HasPrefix(s, header) })
		isSame := origin == unsafe.SliceData(h.state.cleanupOrigin())
		blocked += cleanupTick
		idle += cleanupTick
		if !isSame || i < 0 || !blockedHeader.MatchString(stacks[i]) {
			blocked, idle = 0, 0
		} else if h.mayWake(stacks) {
			idle = 0
		}
		if idle >= idleLimit || blocked >= busyLimit {
			return stacks[i]
		}
	}
}

// mayWake reports whether a goroutine is active, or a timer other than that of -timeout is due soon.
//
//dst:ignore wallclock outside of worlds
func (h *harness) mayWake(stacks []string) bool {
	horizon := busyLimit
	if deadline, ok := h.t.Deadline(); ok {
		horizon = min(horizon, time.Until(deadline)-cleanupTick)
	}
	isActive := func(stack string) bool { return !blockedHeader.MatchString(stack) }
	// Only a simulation build can link untilNextTimer.
	return slices.ContainsFunc(stacks, isActive) || sched.Simulated && untilNextTimer() < horizon
}
