// Package relay is linked into the ordinary executable of a hunted package, in place of package
// inhost. It sends the events of package testing to the simulator, which runs the executable.
//
// It imports only the standard library, so that the executable contains nothing else of dst.
package relay

import "runtime"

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
	CountsAllocations()
}
