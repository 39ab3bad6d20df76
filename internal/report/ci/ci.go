// Package ci renders the reports of sweeps and hunts for CI systems, as JUnit XML and SARIF.
// It is not linked into test binaries.
package ci

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/sarif"
)

// A Run holds the results of one command.
type Run struct {
	Tool       string
	Tests      []Test
	Kinds      []Kind // most serious first
	Incomplete []Omission
	Notices    []string // remarks that do not affect the status
}

// A Test is a test that was selected to run.
type Test struct {
	Package, Name string
	Skipped       bool
}

// A Kind is a class of findings. They fail their tests if the rule's level is [sarif.Error].
// Without a level they are not defects of the code under test, and SARIF leaves them out.
type Kind struct {
	sarif.Rule
	Prefix   string // of the cause in messages
	Omits    Reason // if set, a new finding makes the run incomplete
	Findings []*Finding
}

// A Finding is one cause for which tests of a package fail.
type Finding struct {
	Cause string        `json:"cause"` // the message of the first failure
	File  string        `json:"file,omitempty"`
	Line  int           `json:"line,omitempty"`
	ID    string        `json:"id"`    // stays when lines move; identical lines of a file share it
	Known bool          `json:"known"` // the baseline has it for all of its tests
	Gaps  []string      `json:"notSimulated,omitempty"`
	Tests []*Occurrence `json:"tests"`

	Stall *time.Duration `json:"stall,omitempty"` // the smallest of its tests
	Share float64        `json:"share,omitempty"` // of the seeds that fail, from 0 to 1; the largest of its tests

	// Kind is set if the finding is flaky or clock-sensitive. Tests that fail on the same line for
	// different kinds of reason have separate findings. In JUnit, it is the type of the failures.
	Kind report.Flakiness `json:"kind,omitempty"`

	// Chance estimates the share of real runs that fail, if Kind is the clock; the largest of its tests.
	Chance float64 `json:"chance,omitempty"`

	Site        string         `json:"site,omitempty"` // like ID, but unique in the package
	Fingerprint string         `json:"-"`              // of a sweep's cause; see [cause.Cause.Fingerprint]
	Artifact    sarif.Artifact `json:"-"`              // File in its repository
}

// An Occurrence is the report of a finding in one test.
//
// In a hunt, the embedded report has the failing Seeds, the Seed that is described, and that seed's
// Failures and Diagnosis. The Text of a failure is its Message without the source line. Under
// dst hunt -requests, each occurrence is a request: Test is its title, and Trial is set.
type Occurrence struct {
	report.Report
	Subtest  string `json:"subtest,omitempty"` // the rest of the name, after Test and a slash
	Failed   int    `json:"failed"`            // seeds
	Schedule string `json:"schedule"`
	Fault    string `json:"fault,omitempty"` // the value of dst hunt -fault
	Entry    string `json:"entry"`           // its line in a baseline
	Known    bool   `json:"known"`           // the baseline has it

	Trial  *report.Trial `json:"trial,omitempty"` // of dst hunt -requests
	Former []string      `json:"-"`               // with Trial: the entries that released versions may have written

	// Needs lists the tests after which this one passes, if it fails alone under every seed.
	Needs []string `json:"needs,omitempty"`

	// Stall is the smallest stall with which the failure was seen: 0 for none, nil if unknown.
	Stall *time.Duration `json:"stall,omitempty"`
}

// Name returns the full name of the test or subtest.
func (o *Occurrence) Name() string { return fullName(o.Test, o.Subtest) }

func fullName(test, subtest string) string {
	if subtest == "" {
		return test
	}
	return test + "/" + subtest
}

// Summary returns the failure rate, the headline and the rerun command, a line each.
func (o *Occurrence) Summary() string { return o.FullSummary(briefStack) }

// briefStack is how many frames of a stack a summary has.
const briefStack = 6

// FullSummary is like Summary, with so many frames of each stack of an occurrence with a fault.
func (o *Occurrence) FullSummary(frames int) string {
	lines := append(o.Lines(frames), "rerun: "+o.Rerun)
	if o.Page != "" && o.Fault != "" {
		lines = append(lines, "page: "+o.Page)
	}
	return strings.Join(lines, "\n")
}

// Lines returns the lines of a summary that come before its command. The first starts with the name.
func (o *Occurrence) Lines(frames int) []string {
	if o.Trial != nil {
		return o.Trial.Lines(false)
	} else if o.Fault != "" {
		return append(o.evidence(frames), o.Notes...)
	}
	which := "first seed"
	if len(o.Seeds) > 0 && o.Seed != o.Seeds[0] {
		which = "such as seed"
	}
	s := fmt.Sprintf("%s: %d of %s, %s %d", o.Name(), o.Failed, text.Count(o.Ran, "seed"), which, o.Seed)
	if o.Saved != "" {
		s = o.Test + ": regression case " + o.Saved
	} else if o.Schedule != "" {
		s += " (schedule " + o.Schedule + ")"
	}
	lines := []string{s + o.stallNote()}
	lines = append(lines, o.Gist()...)
	if o.Diagnosis != nil && o.Diagnosis.Remark != "" {
		lines = append(lines, o.Diagnosis.Remark)
	}
	if len(o.Failures) > 0 && o.Failures[0].Advice != "" {
		lines = append(lines, o.Failures[0].Advice)
	}
	for _, note := range o.Notes {
		lines = append(lines, text.OneLine(note))
	}
	return lines
}

// evidence describes an occurrence with a fault.
func (o *Occurrence) evidence(frames int) (lines []string) {
	for i, e := range o.Diagnosis.Evidence {
		if lines = append(lines, text.OneLine(e.Clause)); i == 0 {
			lines[0] = o.Name() + ": when " + lines[0]
		}
		stack := e.Details
		if n := len(stack) - frames; n > 1 { // the outermost frames are the test's and the module's
			stack = slices.Concat(stack[:frames/2], []string{"… " + text.Count(n, "call")}, stack[n+frames/2:])
		}
		for _, frame := range stack {
			lines = append(lines, "    "+frame)
		}
	}
	return lines
}

func (o *Occurrence) stallNote() string {
	switch {
	case o.Stall == nil:
		return ""
	case *o.Stall == 0:
		return "; needs no stall"
	case o.Diagnosis != nil && !o.Diagnosis.Complete:
		return "; needs a stall of " + text.Span(*o.Stall) + " or less"
	}
	return "; needs a stall of " + text.Span(*o.Stall)
}

// A Reason classifies an [Omission].
type Reason string

// The reasons.
const (
	ToolError     Reason = "error"       // dst itself failed
	NotBuilt      Reason = "not-built"   // the tests of a package do not build or start
	NoTests       Reason = "no-tests"    // no test or request was selected, or none passed
	NoPoints      Reason = "no-points"   // -faults or -requests found nothing to try
	Unfinished    Reason = "unfinished"  // some seeds, orders, faults or trials did not run
	Unsupported   Reason = "unsupported" // a test needs something that is not simulated
	Interrupted   Reason = "interrupted"
	AlwaysFails   Reason = "always-fails"   // a test fails under every seed
	NotReproduced Reason = "not-reproduced" // a failure did not recur in a rerun
)

// An Omission is requested work that was not done.
type Omission struct {
	Reason  Reason `json:"reason"`
	Package string `json:"package,omitempty"`
	Test    string `json:"test,omitempty"`
	Subtest string `json:"subtest,omitempty"`
	Message string `json:"message"`
}

func (o Omission) String() string {
	switch {
	case o.Test != "":
		return fmt.Sprintf("%s (%s): %s", fullName(o.Test, o.Subtest), o.Package, o.Message)
	case o.Package != "":
		return o.Package + ": " + o.Message
	}
	return o.Message
}
