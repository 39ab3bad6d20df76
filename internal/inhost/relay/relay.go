// Package relay is linked into the ordinary executable of a hunted package, in place of package
// inhost. It sends the events of package testing to the simulator, which runs the executable.
//
// It imports only the standard library, so that the executable contains nothing else of dst.
package relay

import (
	"encoding/json"
	"math"
	"runtime"
	"syscall"
	"testing"
	_ "unsafe" // for linkname
)

// File is where the simulated kernel takes the events, one line of JSON each.
const File = "/dev/dst-report"

// SwitchVariable is set in the environment if threads are to switch at calls of C. [Start] removes it.
const SwitchVariable = "DST_SWITCH_AT_C"

// A Kind says what has happened.
type Kind int

// The kinds of events, and the fields that they use.
const (
	Initialized Kind = iota // the main function has begun
	Started                 // Name
	Logged                  // Name, Message, and its place in Stack
	Failed                  // Name, Stack
	Ended                   // Name, Skipped, HasSubtests
	SpecEnded               // Spec
	AllEnded                // testing.M.Run returns
	Unset                   // the Name of a variable that was read
	Exiting                 // Stack
)

// An Event is a line of [File].
type Event struct {
	Kind                 Kind
	Name, Message        string
	Stack                []Frame
	Skipped, HasSubtests bool
	Spec                 *Spec
}

// A Frame is a call in a stack.
type Frame struct {
	Function, File string
	Line           int
}

// A Spec is the result of a Ginkgo spec. One that has neither passed nor failed was skipped.
type Spec struct {
	Name           string
	Passed, Failed bool

	Message, Panic string
	File           string
	Line           int
	Stack          string
}

// An Observer receives the events of package testing, as package link patches it.
type Observer = interface {
	Started(test string)
	Logged(test string, at runtime.Frame, message string)
	Failed(test string)
	Continues() bool
	Ended(test string, skipped, hasSubtests bool, races int)
	AllEnded()
	Getenv(name string)
}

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
