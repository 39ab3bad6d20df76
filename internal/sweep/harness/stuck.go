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
	"github.com/dstkit/dst/sched"
)

const (
	cleanupTick = 500 * time.Millisecond
	idleLimit   = 3 * cleanupTick // for a blocked cleanup that nothing can wake
	busyLimit   = 2 * time.Minute // if timers or other goroutines might
)

const stuckCleanup = "dst: %s: the function passed to t.Cleanup at %v is blocked: it runs after the world has ended, " +
	"so it must not wait for a host's goroutines or locks; remove it, or close a client in the body with a deferred Host.Do\n%s"

// blockedHeader matches the stack of a goroutine that waits for a channel or a lock.
var blockedHeader = regexp.MustCompile(`^goroutine \d+ \[(chan |select|semacquire|sync\.)`)

// watching admits one watcher at a time, since the timer of one would keep another from seeing an idle process.
var watching sync.Mutex

//go:linkname untilNextTimer runtime.dst_untilNextTimer
func untilNextTimer() time.Duration

// A cleanupWatch ends the process if a cleanup of the seeds is stuck.
type cleanupWatch struct {
	se    *session
	done  chan struct{}
	timer *time.Timer
}

// start is called by the goroutine that is about to run the cleanups. One of them may look for leaked
// goroutines, so the watcher starts only when they are slow.
//
//dst:ignore wallclock outside of worlds
func (w *cleanupWatch) start() {
	se := w.se
	header, _, _ := strings.Cut(string(debug.Stack()), "[")
	w.timer = time.AfterFunc(cleanupTick, func() {
		watching.Lock()
		defer watching.Unlock()
		stack := se.awaitStuck(header, w.done)
		if stack == "" {
			return
		}
		origin := event.ProgramStack(se.state.cleanupOrigin())
		message := fmt.Sprintf(stuckCleanup, se.test.Name, event.Innermost(origin), stack)
		if _, isWorker := sweep.Assignment(); isWorker {
			sweep.FailCleanup(message)
		}
		panic(message + "\n" + se.state.since(status{})) // the test cannot print its log
	})
}

func (w *cleanupWatch) stop() {
	w.timer.Stop()
	close(w.done)
}

// awaitStuck returns the stack that begins with header once its cleanup is stuck, or "" once done is closed.
//
//dst:ignore wallclock outside of worlds
func (se *session) awaitStuck(header string, done <-chan struct{}) string {
	var blocked, idle time.Duration
	buffer := make([]byte, 8<<20)
	for {
		origin := unsafe.SliceData(se.state.cleanupOrigin())
		select {
		case <-done:
			return ""
		case <-time.After(cleanupTick):
		}
		dump := buffer[:runtime.Stack(buffer, true)]
		stacks := strings.Split(string(dump), "\n\n")[1:] // the first is the caller's
		i := slices.IndexFunc(stacks, func(s string) bool { return strings.HasPrefix(s, header) })
		isSame := origin == unsafe.SliceData(se.state.cleanupOrigin())
		blocked += cleanupTick
		idle += cleanupTick
		if !isSame || i < 0 || !blockedHeader.MatchString(stacks[i]) {
			blocked = 0
			idle = 0
		} else if se.mayWake(stacks) {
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
func (se *session) mayWake(stacks []string) bool {
	horizon := busyLimit
	if deadline, ok := se.t.Deadline(); ok {
		horizon = min(horizon, time.Until(deadline)-cleanupTick)
	}
	isActive := func(stack string) bool { return !blockedHeader.MatchString(stack) }
	// Only a simulation build can link untilNextTimer.
	return slices.ContainsFunc(stacks, isActive) || sched.Simulated && untilNextTimer() < horizon
}
