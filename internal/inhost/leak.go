//go:build dstsim

package inhost

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// callers returns the stack from the caller of the function that has called the observer.
func callers() (stack []event.Frame) {
	pc := make([]uintptr, 64)
	for frames := runtime.CallersFrames(pc[:runtime.Callers(4, pc)]); ; {
		f, more := frames.Next()
		if stack = append(stack, event.FrameOf(f)); !more {
			return stack
		}
	}
}

// patience is how long goroutines may take to end after the tests.
const patience = 10 * time.Second

// busy is more steps than goroutines that wait make in a thousandth of that time. One that never
// waits would make millions in all of it, for nothing.
const busy = 2000

func steps() uint64 {
	sched.Enter()
	defer sched.Leave()
	return sched.Current().Steps()
}

// checkLeaks returns the goroutines that are still blocked some time after the tests have ended.
// It leaves that to TestMain if there is one, since the delay would hide leaks from its own check.
func checkLeaks() (list []event.Failure, checked bool) {
	if slices.ContainsFunc(callers(), func(f event.Frame) bool { return strings.HasSuffix(f.Function, ".TestMain") }) {
		return nil, false
	}
	if runtime.NumGoroutine() == 1 {
		return nil, true
	}
	if !settle(patience) {
		return nil, false
	}
	record(func() {
		list = leaks(inventory.New(sched.Current()).Goroutines(sched.CurrentProcess()), request.Module)
	})
	return list, true
}

// settle gives the other goroutines some time to end. It returns false at once if one never blocks.
func settle(d time.Duration) bool {
	record(sched.Current().EndStalls) // a stalled goroutine does not look blocked
	before := steps()
	if time.Sleep(patience / 1000); steps()-before > busy {
		return false
	}
	time.Sleep(d)
	return true
}
