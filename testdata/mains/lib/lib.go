// Package lib is imported by two programs and by their test.
package lib

import (
	"errors"
	"flag"
	"os"
	"regexp"
)

// Verbose panics if a process initializes the package twice.
var Verbose = flag.Bool("lib.verbose", false, "")

// These are of the kinds that the test's own processes share.
var (
	ErrNamed = register(os.Getenv("NAME"))
	Pattern  = regexp.MustCompile("^" + os.Getenv("NAME") + "$")
)

// Registered counts the calls of register.
var Registered int

func register(name string) error {
	Registered++
	return errors.New(name)
}

var computed int64

func init() { computed = 42 }
