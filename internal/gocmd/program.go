// Package gocmd runs the go command for simulation builds: builds whose standard library has a
// simulated scheduler and operating system beneath it. The commands dst and dstrewrite share it.
package gocmd

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
)

// A Program is the command that the person has typed, by its name.
type Program string

// Verbs are the go commands that build something.
var Verbs = []string{"build", "install", "list", "run", "test", "vet"}

// Known reports whether a verb is one of the go command's.
func Known(verb string) bool { return slices.Contains(Verbs, verb) }

// An ExitCode ends the process without a message of its own.
type ExitCode int

func (c ExitCode) Error() string { return fmt.Sprintf("exit status %d", int(c)) }

// A UsageError ends the command with status 2, as in the go command.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// NoArgs returns an error if there are arguments.
func NoArgs(verb string, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return UsageError(fmt.Sprintf("%s takes no arguments, found %q", verb, args))
}

// OnlyFlag parses the arguments of a verb that takes nothing but one boolean flag.
func OnlyFlag(verb, name string, args []string) (bool, error) {
	fs := flag.NewFlagSet(verb, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	set := fs.Bool(name, false, "")
	if err := fs.Parse(args); err != nil {
		return false, UsageError(fmt.Sprintf("%s: %v; it takes -%s only", verb, err, name))
	}
	return *set, NoArgs(verb, fs.Args())
}

// Status says what went wrong and returns the exit status for it.
func (p Program) Status(err error, stderr io.Writer) int {
	if err == nil {
		return 0
	}
	if code, ok := errors.AsType[ExitCode](err); ok {
		return int(code)
	}
	fmt.Fprintf(stderr, "%s: %v\n", p, err)
	if _, ok := errors.AsType[UsageError](err); ok {
		return 2
	}
	return 1
}
