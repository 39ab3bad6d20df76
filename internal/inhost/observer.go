//go:build dstsim

package inhost

import (
	"os"
	"runtime"
	"slices"
	"strings"
	_ "unsafe" // for linkname

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/relay"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// observe installs an observer in the calling process.
//
//go:linkname observe testing.dstObserve
func observe(relay.Observer)

// An observer records the events in the state of the running seed.
type observer struct{}

// record calls f in kernel context. Unlike a lock, that hides no data race between tests.
func record(f func()) {
	sched.EnterCall()
	f()
	sched.LeaveCall()
}

func (observer) Started(test string) {
	record(func() {
		// Tests of test helpers make up tests that are meant to fail.
		if top, _, _ := strings.Cut(test, "/"); slices.Contains(testNames, top) {
			if len(current.cases) == 0 { // any earlier, start-up would use up the budget for stalls
				sched.CurrentProcess().Machine().SetStalls(true)
			}
			current.start(test)
		}
	})
}

func (observer) Logged(test string, at runtime.Frame, message string) {
	record(func() { current.log(test, logEntry{event.FrameOf(at), message}) })
}

func (observer) Failed(test string) {
	stack := callers()
	if request.Faults != nil {
		current.faults.failing()
	}
	record(func() {
		current.fail(test, stack, func() string { return current.writes.of(sched.CurrentGoroutine()) })
	})
	if request.Focus == "" || request.Focus == test {
		current.run.Failing()
	}
}

func (observer) Continues() (ok bool) {
	if request.Faults != nil {
		record(func() { ok = current.faults.continues() })
	}
	return ok
}

func (observer) Ended(test string, skipped, hasSubtests bool, races int) {
	record(func() { current.end(test, skipped, hasSubtests, races) })
	exitAfterFocus()
}

func (observer) AllEnded() {
	record(func() {
		current.allEnded = true
		delete(current.writes, sched.CurrentGoroutine()) // the verdict of package testing
	})
	if request.Faults != nil {
		current.faults.returned()
		return
	}
	leaks, checked := checkLeaks()
	record(func() { current.leaks, current.leaksChecked = leaks, checked })
}

func (observer) Getenv(name string) {
	record(func() {
		if _, set := kernel.Of(sched.CurrentProcess()).Env()[name]; !set && !slices.Contains(current.unset, name) {
			current.unset = append(current.unset, name)
		}
	})
}

func (observer) CountsAllocations() {
	record(func() { current.countsAllocs = true })
}

// ReportSpec records the result of a Ginkgo spec as that of a subtest.
func ReportSpec(s Spec) {
	record(func() {
		if !kernel.Of(sched.CurrentProcess()).Child() {
			current.addSpec(s)
		}
	})
	exitAfterFocus()
}

// exitAfterFocus ends the tests once the subtest in focus has failed and ended, so that later
// subtests stay out of its diagnosis.
func exitAfterFocus() {
	var done bool
	record(func() {
		c := current.byName[request.Focus]
		done = c != nil && c.Name != request.Test && !c.running && c.failed()
	})
	if done {
		os.Exit(1)
	}
}
