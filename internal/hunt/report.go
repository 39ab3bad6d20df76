package hunt

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
	"github.com/dstkit/dst/internal/requests"
)

// A Report is the output of dst hunt -json. Released fields keep their names and meaning.
//
// The command prints one JSON object. Readers must ignore unknown fields. An empty list may be null or
// absent. Durations are in nanoseconds, unless the name of the field says seconds. Next is the
// command that the text report ends with, if any.
//
// TimingSensitive and ClockSensitive are warnings in SARIF, and <system-out> in JUnit. The paths in
// SARIF are relative to the root of the repository, or to the module if there is no repository.
//
// A report contains these types of other packages, whose paths are below github.com/dstkit/dst/internal.
// Use go doc -all on a package to see the values of its enumerations.
//
//	report/ci    Finding, Occurrence, Omission, Reason
//	report       Report, Diagnosis, Flakiness, Trial
//	event        Failure, Frame
//	event/cause  Example, Requirements, Symptom
//	inhost/wire  Substitution
//	requests     Excuse
type Report struct {
	Version    int           `json:"version"`    // 1; treat an absent version as 1
	Status     Status        `json:"status"`     // determines the exit status: 0 for "clean", 1 for "failed", 3 for "incomplete"
	Incomplete []ci.Omission `json:"incomplete"` // the work that was not done

	Seeds    string       `json:"seeds"`              // that each test was to run, as -seeds accepts them: "26-50"
	Shard    string       `json:"shard,omitempty"`    // if any, as -part accepts it: "2/4"
	Subtests string       `json:"subtests,omitempty"` // the flags that select only some, each after a space
	Tests    []TestResult `json:"tests"`              // the selected top-level tests of the packages that were built; empty if the shard has no seeds

	Flaky     []*ci.Finding `json:"flaky"`     // fail under some seeds, and again when those are run again
	Races     []*ci.Finding `json:"races"`     // reports of the race detector
	Ordered   []*ci.Finding `json:"ordered"`   // fail only after other tests, or only without them
	Left      []*ci.Finding `json:"left"`      // goroutines that still wait for others after the test, under some seeds
	Undecided []*ci.Finding `json:"undecided"` // fail, but not again under the same seed
	Simulated []*ci.Finding `json:"simulated"` // fail under every seed
	Unbuilt   []string      `json:"unbuilt"`   // packages whose tests do not build or start
	Unended   []string      `json:"unended"`   // tests that did not run under all seeds, and why
	Totals    Totals        `json:"totals"`

	TimingSensitive []*ci.Finding       `json:"timingSensitive"`           // fail only under stalls beyond the default bound
	ClockSensitive  []*ci.Finding       `json:"clockSensitive"`            // fail only at a very rare moment, such as midnight, or before some date
	Faults          []*ci.Finding       `json:"faults,omitempty"`          // bugs in the handling of errors, with -faults
	Requests        []*ci.Finding       `json:"requests,omitempty"`        // bugs of a service that reach -fail-on, with -requests
	RequestWarnings []*ci.Finding       `json:"requestWarnings,omitempty"` // those below -fail-on
	Substitutions   []wire.Substitution `json:"substitutions,omitempty"`
	Notices         []string            `json:"notices,omitempty"`     // the notices, warnings and advice of the text report
	ShardNotice     string              `json:"shardNotice,omitempty"` // the one among them that describes the shard
	Page            string              `json:"page,omitempty"`        // the path of the hunt's HTML page
	Next            string              `json:"next,omitempty"`        // the command that pins the hunt's guesses, and includes what it left out

	RequestsUnconfirmed []*ci.Finding     `json:"requestsUnconfirmed,omitempty"` // did not recur in a new world, and do not affect the status
	SetAside            []requests.Excuse `json:"setAside,omitempty"`            // the rules of -requests that have applied

	// Messages holds what the other failing seeds of an occurrence have reported, for dst report. A key
	// has the form "TEST, seed N: ENTRY", with the occurrence's full name, seed and baseline entry.
	Messages map[string][]cause.Example `json:"messages,omitempty"`
}

func messagesKey(o *ci.Occurrence) string {
	return fmt.Sprintf("%s, seed %d: %s", o.Name(), o.Seed, o.Entry)
}

// reportVersion changes when a field changes its meaning, but not when one is added.
const reportVersion = 1

// A TestResult is what became of a top-level test.
type TestResult struct {
	Package string  `json:"package"`
	Test    string  `json:"test"`
	Verdict Verdict `json:"verdict"`
	Ran     uint64  `json:"ran"`    // seeds
	Passed  uint64  `json:"passed"` // seeds, with all subtests
}

// A Verdict classifies a test, whether or not the baseline has its findings. That of a test with
// findings other than warnings is the ID of their most serious kind, such as "flaky".
//
// The verdict is the first that applies of "flaky", "race", "order", "fault", "undecided" (not
// reproduced), "simulated" (fails under every seed), "unfinished", "unsupported", "skipped" and "clean".
type Verdict string

// The other verdicts.
const (
	Passed      Verdict = "clean"
	Skipped     Verdict = "skipped"
	Unfinished  Verdict = "unfinished"
	Unsupported Verdict = "unsupported" // it asked for something that is not simulated
)

// Totals count tests by what became of them.
type Totals struct {
	Packages   int     `json:"packages"`
	Tests      int     `json:"tests"`
	Clean      int     `json:"clean"`
	Forced     int     `json:"forced"` // always 0; kept for programs that read it
	Skipped    int     `json:"skipped"`
	Unfinished int     `json:"unfinished"`
	Seeds      int     `json:"seeds"`
	Seconds    float64 `json:"seconds"`

	TimingSensitive int `json:"timingSensitive,omitempty"` // among the clean ones
	ClockSensitive  int `json:"clockSensitive,omitempty"`  // likewise

	Faults   *FaultTotals   `json:"faults,omitempty"`   // with -faults
	Requests *RequestTotals `json:"requests,omitempty"` // with -requests

	// These describe the tests that ran out of time.
	Shortened     int     `json:"shortened,omitempty"`     // their number
	FewestSeeds   uint64  `json:"fewestSeeds,omitempty"`   // of one of them
	SecondsForAll float64 `json:"secondsForAll,omitempty"` // about the -time that gives them all their seeds
}

// FaultTotals count the fault points of non-test code.
type FaultTotals struct {
	Points      int `json:"points"`
	Tried       int `json:"tried"`       // the points that got a fault
	Chains      int `json:"chains"`      // distinct call chains among the points
	ChainsTried int `json:"chainsTried"` // the chains that got a fault
	Runs        int `json:"runs"`
	Unjudged    int `json:"unjudged"` // runs without a verdict, which make the hunt incomplete
	LeftOut     int `json:"leftOut"`  // points of test code, which Points does not count
}

// A Status is the overall outcome of a hunt.
type Status string

// The outcomes. Failed takes precedence over Incomplete.
const (
	Clean      Status = "clean"      // the requested work ran and found nothing new
	Failed     Status = "failed"     // there is a flaky, order-dependent or racy test, or a mishandled error, that the baseline lacks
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

const (
	manual         = "https://" + gocmd.Module + "/blob/main/docs/hunting.md"
	faultsManual   = "https://" + gocmd.Module + "/blob/main/docs/error-handling.md"
	requestsManual = "https://" + gocmd.Module + "/blob/main/docs/requests.md"
)

const (
	flakyRule     = "flaky"
	simulatedRule = "simulated"
	raceRule      = "race"
	timingRule    = "timing"
	clockRule     = "clock"
	faultRule     = "fault"
	requestRule   = "request" // its warnings have a rule of their own, but the same kind of entry
)

// kinds returns the lists of findings. Baselines name a kind by its rule's ID.
func (r *Report) kinds() []ci.Kind {
	return []ci.Kind{
		{Findings: r.Flaky, Rule: sarif.Rule{ID: flakyRule, Level: sarif.Error, URL: manual, Title: "A test fails under some seeds",
			Help: "The test passes under some seeds and fails reproducibly under others, so the test or the code depends on " +
				"goroutine order, random numbers, map order or the time. The command in the message reproduces the failure."}},
		{Findings: r.Races, Rule: sarif.Rule{ID: raceRule, Level: sarif.Error, URL: manual, Title: "A test has a data race",
			Help: "Two goroutines access the same memory without synchronization, and at least one of them writes. " +
				"The command in the message prints the report of the race detector."}},
		{Findings: r.Ordered, Prefix: "order-dependent: ", Rule: sarif.Rule{ID: "order", Level: sarif.Error, URL: manual, Title: "A test depends on the order of tests",
			Help: "The test passes alone and fails in one process with other tests of its package, or the reverse. " +
				"Look for state that they share, such as package variables or files. The command in the message reproduces the failure."}},
		{Findings: r.Faults, Rule: sarif.Rule{ID: faultRule, Level: sarif.Error, URL: faultsManual, Title: "An error is mishandled",
			Help: "When one request or file operation fails, non-test code hangs, panics, leaks a resource or applies a request twice. " +
				"The command in the message reproduces that."}},
		{Findings: r.Requests, Rule: sarif.Rule{ID: requestRule, Level: sarif.Error, URL: requestsManual, Title: "A request has a wrong result",
			Help: "With one database fault, or concurrently with another request, a request has effects that its clean runs do not have. " +
				"The command in the message reproduces that."}},
		{Findings: r.RequestWarnings, Rule: sarif.Rule{ID: requestRule + "-warning", Level: sarif.Warning, URL: requestsManual, Title: "A request has a doubtful result",
			Help: "With one database fault, or concurrently with another request, a request differs from its clean runs in a way that is often harmless."}},
		{Findings: r.Left, Prefix: "goroutine leak: ", Rule: sarif.Rule{ID: "left", Level: sarif.Warning, URL: manual, Title: "Goroutines leak under some schedules",
			Help: "Under some seeds, a goroutine was still blocked on this line ten seconds after the test. " +
				"Check that it can exit when its peer has gone."}},
		{Findings: r.TimingSensitive, Prefix: "timing-sensitive: ", Rule: sarif.Rule{ID: timingRule, Level: sarif.Warning, URL: manual, Title: "A test fails under a long stall",
			Help: "The test failed only when a goroutine was stalled for longer than on most busy machines, as under a CPU quota. " +
				"Widen its timeout, or wait for an event instead of sleeping. The command in the message reproduces the failure."}},
		{Findings: r.ClockSensitive, Prefix: "clock-sensitive: ", Rule: sarif.Rule{ID: clockRule, Level: sarif.Warning, URL: manual, Title: "A test fails at a rare moment or before some date",
			Help: "The test failed only when a boundary such as midnight fell into a very short part of it, as between two readings of the clock, " +
				"or only when it started before some date. Read the clock once, or inject it. The command in the message reproduces the failure."}},
		{Findings: r.Undecided, Prefix: "not reproduced: ", Omits: ci.NotReproduced, Rule: sarif.Rule{ID: "undecided"}},
		{Findings: r.RequestsUnconfirmed, Prefix: "not confirmed: ", Rule: sarif.Rule{ID: requestRule + "-unconfirmed"}},
		{Findings: r.Simulated, Prefix: "fails under every seed: ", Omits: ci.AlwaysFails, Rule: sarif.Rule{ID: simulatedRule}},
	}
}

func (r *Report) findings() []*ci.Finding {
	return slices.Concat(r.Flaky, r.Races, r.Ordered, r.Left, r.Undecided, r.Simulated, r.Faults, r.Requests, r.RequestWarnings)
}
