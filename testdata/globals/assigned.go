package globals

import (
	"errors"
	"regexp"
)

// These look like constants, but each process assigns or modifies them.
var (
	Assigned       *regexp.Regexp
	Paired, broken = regexp.Compile("a+")
	Modified       = regexp.MustCompile("a+")
	ErrAssigned    error
)

// Constant is never changed.
var Constant = regexp.MustCompile("a+")

func init() {
	Assigned = regexp.MustCompile("a+")
	Modified.Longest()
	ErrAssigned = errors.Join(errors.New("assigned"), broken)
}
