package panics

import (
	"errors"
	"strings"
)

// A Class groups panics by why a program might let them happen.
type Class uint8

// The classes. All but the first are runtime errors.
const (
	Explicit      Class = iota // the program called panic
	Unpredictable              // Go has no test for it: a closed channel, an unhashable value, a memory fault
	BadValue                   // input may cause it: an index, a type assertion, a divisor
	Nil                        // a nil pointer, function, map or channel
)

// classes has parts of the runtime's messages, since most of its errors have no types of their own.
var classes = []struct {
	text  string
	class Class
}{
	{"panic called with nil argument", Explicit},
	{"nil pointer dereference", Nil},
	{"called using nil *", Nil},
	{"assignment to entry in nil map", Nil},
	{"close of nil channel", Nil},
	{"send on closed channel", Unpredictable},
	{"close of closed channel", Unpredictable},
	{"hash of unhashable type", Unpredictable},
	{"comparing uncomparable type", Unpredictable},
	{"interface conversion: ", BadValue},
	{"makechan: size out of range", BadValue},
	{"runtime error: ", BadValue},
}

// ClassOfText returns the class of a panic's printed value, which may quote a runtime error.
func ClassOfText(value string) Class {
	for _, c := range classes {
		if strings.Contains(value, c.text) {
			return c.class
		}
	}
	return Explicit
}

// ClassOf returns the class of an error of the runtime.
func ClassOf(err error) Class {
	if _, ok := errors.AsType[memoryFault](err); ok {
		return Unpredictable
	}
	return ClassOfText(err.Error())
}

// A memoryFault is the error that debug.SetPanicOnFault asks for.
type memoryFault interface {
	error
	Addr() uintptr
}
