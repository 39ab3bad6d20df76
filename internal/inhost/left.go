//go:build dstsim

package inhost

import (
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/dstkit/dst/sched"
)

// What the tests of a seed have left, for dst hunt. Processes share these.
var (
	hunted   string   // the folder of the module under test, if that is what runs
	failedAt []string // see noteFailure
	ended    bool     // testing.M.Run has returned
	looked   bool     // for goroutines that are left
	left     []string // see waiting
)

// callers yields the frames of the stack above the function that asks, innermost first.
func callers(yield func(runtime.Frame) bool) {
	pc := make([]uintptr, 64)
	for frames := runtime.CallersFrames(pc[:runtime.Callers(3, pc)]); ; {
		if f, more := frames.Next(); !yield(f) || !more {
			return
		}
	}
}

// noteFailure notes where a test fails: the lines of the stack. Those of the module have its folder.
func noteFailure() {
	for f := range callers {
		failedAt = append(failedAt, fmt.Sprintf("%s:%d", f.File, f.Line))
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

// look notes the goroutines that wait for others, some time after the tests have ended. Where there is a
// TestMain it may look for itself, and not find what had that time.
func look() {
	ended = true
	for f := range callers {
		if strings.HasSuffix(f.Function, ".TestMain") {
			return
		}
	}
	if runtime.NumGoroutine() == 1 {
		looked = true
		return
	}
	before := steps()
	if time.Sleep(patience / 1000); steps()-before > busy {
		return
	}
	time.Sleep(patience)
	stacks := make([]byte, 1<<20)
	n := runtime.Stack(stacks, true)
	for n == len(stacks) {
		stacks = make([]byte, 4*n)
		n = runtime.Stack(stacks, true)
	}
	looked, left = true, waiting(string(stacks[:n]), hunted)
}
