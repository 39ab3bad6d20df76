package hunt

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/text"
)

// A Status is the overall outcome of a hunt.
type Status string

// The outcomes. Failed takes precedence over Incomplete.
const (
	Clean      Status = "clean"      // the requested work ran and found nothing new
	Failed     Status = "failed"     // a test is flaky or order-dependent, and not in the baseline
	Incomplete Status = "incomplete" // some of the requested work was not done
)

// ExitCode returns the command's exit status. Status 2 is for usage errors.
func (s Status) ExitCode() int {
	switch s {
	case Clean:
		return 0
	case Failed:
		return 1
	default:
		return 3
	}
}

// A Reason classifies an [Omission].
type Reason string

const (
	setupFailed   Reason = "error"
	notBuilt      Reason = "not-built"
	noTests       Reason = "no-tests"
	unfinished    Reason = "unfinished"
	interrupted   Reason = "interrupted"
	alwaysFails   Reason = "always-fails"
	notReproduced Reason = "not-reproduced"
)

// An Omission is requested work that the hunt did not do.
type Omission struct {
	Reason  Reason `json:"reason"`
	Package string `json:"package,omitempty"`
	Test    string `json:"test,omitempty"`
	Message string `json:"message"`
}

func (o Omission) String() string {
	switch {
	case o.Test != "":
		return fmt.Sprintf("%s (%s): %s", o.Test, o.Package, o.Message)
	case o.Package != "":
		return o.Package + ": " + o.Message
	}
	return o.Message
}

func (r *Result) omit(o Omission) {
	o.Message = text.Printable(plain(o.Message))
	r.Incomplete = append(r.Incomplete, o)
	if o.Reason == notBuilt {
		r.Unbuilt = append(r.Unbuilt, o.Message)
	}
}

// A kind is one of the lists of findings.
type kind struct {
	name     string // in baselines and as a SARIF rule
	findings []*Finding
	fails    bool   // a new finding fails the hunt
	omits    Reason // a new finding makes the hunt incomplete
	prefix   string // of the cause in messages
}

func (r *Result) kinds() []kind {
	return []kind{
		{name: "flaky", findings: r.Flaky, fails: true},
		{name: "order", findings: r.Ordered, fails: true, prefix: "after other tests: "},
		{name: "left", findings: r.Left},
		{name: "undecided", findings: r.Undecided, omits: notReproduced, prefix: "not reproduced: "},
		{name: "simulated", findings: r.Simulated, omits: alwaysFails, prefix: "fails under every seed: "},
	}
}

// conclude sets the status, once the baseline has been applied.
func (r *Result) conclude() {
	failed := false
	for _, k := range r.kinds() {
		for _, f := range k.findings {
			for _, w := range f.Tests {
				switch {
				case w.Known:
				case k.fails:
					failed = true
				case k.omits != "":
					r.omit(Omission{k.omits, w.Package, w.Test, k.prefix + f.Cause})
				}
			}
		}
	}
	if len(r.Incomplete) == 0 && !slices.ContainsFunc(r.tests, func(t *Test) bool { return t.passed > 0 }) {
		r.omit(Omission{Reason: noTests, Message: r.whyNoTests()})
	}
	switch {
	case failed:
		r.Status = Failed
	case len(r.Incomplete) > 0:
		r.Status = Incomplete
	default:
		r.Status = Clean
	}
}

const (
	noMatch    = "expected a test to run, found none; check the packages and -run"
	allSkipped = "no test ran: each one was skipped or has no subtest that matches -run"
)

func (r *Result) whyNoTests() string {
	switch len(r.tests) {
	case 0:
		return noMatch
	case r.Totals.Skipped:
		return allSkipped
	}
	return "no test could be simulated: none passed under any seed"
}
