package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
)

// The budget for each version of a case.
const (
	maxSeeds = 1000
	maxCPU   = 60 * time.Second
)

// A result is the outcome of one version of a case.
type result struct {
	Seed     uint64        `json:"seed,omitempty"`   // the first with the reported failure, or 0
	Stall    time.Duration `json:"stall,omitempty"`  // the smallest that this failure needs, if known
	Timing   bool          `json:"timing,omitempty"` // a hunt lists the failure only as timing-sensitive
	Seeds    uint64        `json:"seeds"`            // that finished
	CPU      time.Duration `json:"cpu"`
	Unusable bool          `json:"unusable,omitempty"` // no seed passed, or the failure did not replay
	Others   []string      `json:"others,omitempty"`   // failures that do not match the pattern
}

// addFailure classifies the failure of a seed.
func (r *result) addFailure(reported *regexp.Regexp, message string, seed uint64, stall time.Duration) {
	switch {
	case !reported.MatchString(message):
		r.addOther(message)
	case r.Seed == 0 || seed < r.Seed:
		r.Seed, r.Stall = seed, stall
	}
}

var digits = regexp.MustCompile(`\d+`)

// addOther keeps the first lines of a few failures that differ in more than their numbers.
func (r *result) addOther(message string) {
	const maxOthers = 5
	line, _, _ := strings.Cut(message, "\n")
	line = fmt.Sprintf("%.160s", line)
	similar := func(s string) bool { return digits.ReplaceAllString(s, "") == digits.ReplaceAllString(line, "") }
	if len(r.Others) < maxOthers && !slices.ContainsFunc(r.Others, similar) {
		r.Others = append(r.Others, line)
	}
}

// found reports whether the reported failure occurred. A nil result was not measured.
func (r *result) found() bool { return r != nil && r.Seed != 0 }

// absent reports whether the test ran properly without the reported failure.
func (r *result) absent() bool { return r != nil && r.Seed == 0 && !r.Unusable }

// summary returns the text of a table cell.
func (r *result) summary(v version) string {
	var s string
	switch {
	case r == nil:
		return "not run"
	case r.found() && v == fixed:
		s = fmt.Sprintf("still fails: seed %d", r.Seed)
	case r.found():
		s = fmt.Sprintf("seed %d", r.Seed)
	case r.Unusable:
		s = "no verdict in " + text.Count(r.Seeds, "seed")
	case v == fixed:
		s = "gone in " + text.Count(r.Seeds, "seed")
	default:
		s = "missed in " + text.Count(r.Seeds, "seed")
	}
	s += fmt.Sprintf(", %.1f s", r.CPU.Seconds())
	if r.Stall > 0 {
		s += fmt.Sprintf(", stall %v", r.Stall)
	}
	if r.Timing {
		s += ", timing-sensitive"
	}
	if len(r.Others) > 0 {
		s += " †"
	}
	return s
}
