package relay

import (
	"encoding/json"
	"math"
	"runtime"
	"syscall"
	"testing"
	_ "unsafe" // for linkname
)

// The overlay of package link defines these functions in package testing.

//go:linkname setMain testing.dstSetMain
func setMain(f func(names []string, runTest func(testing.InternalTest) int))

//go:linkname observe testing.dstObserve
func observe(Observer)

//go:linkname atExit testing.dstAtExit
func atExit(func())

var file = -1 // the descriptor of File

// restartSwitching makes every call of C a switching point again, after they have become sparse. The
// overlay of package link sets it.
var restartSwitching = func() {}

// Start is called during initialization.
func Start() {
	// The profiler then reads the CPU's counter in each operation on a channel, and the simulator
	// can switch threads there. At this rate it takes no samples.
	runtime.SetBlockProfileRate(math.MaxInt32)
	if _, set := syscall.Getenv(SwitchVariable); !set {
		restartSwitching = func() {}
	}
	_ = syscall.Unsetenv(SwitchVariable) // it cannot fail
	setMain(func([]string, func(testing.InternalTest) int) {
		file, _ = syscall.Open(File, syscall.O_WRONLY|syscall.O_CLOEXEC, 0) // see send
		send(Event{Kind: Initialized})
		observe(observer{})
		atExit(func() { send(Event{Kind: Exiting, Stack: callers()}) })
	})
}

// ReportSpec sends the result of a Ginkgo spec.
func ReportSpec(s Spec) { send(Event{Kind: SpecEnded, Spec: &s}) }

// send ignores errors. A test that has closed the descriptor is still judged by its exit status.
func send(e Event) {
	line, _ := json.Marshal(e) // plain data always encodes
	_, _ = syscall.Write(file, append(line, '\n'))
}

// callers returns the stack from the caller of the function that has called the observer.
func callers() (stack []Frame) {
	pc := make([]uintptr, 64)
	for frames, more := runtime.CallersFrames(pc[:runtime.Callers(4, pc)]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		stack = append(stack, Frame{f.Function, f.File, f.Line})
	}
	return stack
}

type observer struct{}

func (observer) Started(test string) {
	restartSwitching()
	send(Event{Kind: Started, Name: test})
}

func (observer) Failed(test string) { send(Event{Kind: Failed, Name: test, Stack: callers()}) }
func (observer) Continues() bool    { return false }
func (observer) CountsAllocations() {} // an ordinary executable has real counts
func (observer) AllEnded()          { send(Event{Kind: AllEnded}) }

func (observer) Logged(test string, at runtime.Frame, message string) {
	send(Event{Kind: Logged, Name: test, Message: message, Stack: []Frame{{at.Function, at.File, at.Line}}})
}

func (observer) Ended(test string, skipped, hasSubtests bool, _ int) {
	send(Event{Kind: Ended, Name: test, Skipped: skipped, HasSubtests: hasSubtests})
}

func (observer) Getenv(name string) {
	if _, set := syscall.Getenv(name); !set {
		send(Event{Kind: Unset, Name: name})
	}
}
