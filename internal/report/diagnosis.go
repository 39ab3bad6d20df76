package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

// A Diagnosis says why a run failed. Except for Inevitable, everything in it is about one run: the
// minimized run if Minimized is set, and otherwise the run that failed.
type Diagnosis struct {
	Account

	Headline string     `json:"headline"`         // the leading evidence, or else the best fact; may be empty
	Remark   string     `json:"remark,omitempty"` // on what the reruns have left open
	Evidence []Evidence `json:"evidence"`         // most important first
	Leads    bool       `json:"leads"`            // the headline states the first evidence

	Minimized bool            `json:"minimized"`
	Complete  bool            `json:"complete"`        // false if time ran out
	Brief     bool            `json:"brief,omitempty"` // it had only the time for a saved failure
	Runs      int             `json:"runs"`
	Failure   event.Failure   `json:"failure"`
	Later     []event.Failure `json:"later,omitempty"` // the run's further failures

	// Cause is set if minimization has left few faults.
	Cause *cause.Requirements `json:"cause,omitempty"`

	// FaultFreeSeed has the same failure without any fault, although Cause has some. It is usually nil.
	FaultFreeSeed *uint64 `json:"faultFreeSeed,omitempty"`

	// Stall is the least time for which goroutines had to be stalled, as far as the search got.
	Stall time.Duration `json:"stall,omitempty"`

	// Kind is set if reruns have shown what decides a failure that needs no random fault.
	Kind Flakiness `json:"kind,omitempty"`

	// Chance estimates the share of real runs that fail, if the failure needs a new second, minute,
	// hour, day, month or year to begin at some point of the test.
	Chance float64 `json:"chance,omitempty"`

	// PassesFrom is set if the test fails only when it starts before that date.
	PassesFrom time.Time `json:"passesFrom,omitzero"`

	// Inevitable is a sentence about the time by which the seed's original run was bound to fail.
	Inevitable string `json:"inevitable,omitempty"`

	// Scenario holds the Go lines that script the run's faults at their points.
	Scenario []string `json:"scenario,omitempty"`

	// ScenarioSeed is a seed that failed at the same check with Scenario in place of Chaos, or nil.
	ScenarioSeed *uint64 `json:"scenarioSeed,omitempty"`

	// Replay holds the Go lines of a dst.Replay that fails, if there is no ScenarioSeed.
	Replay []string `json:"replay,omitempty"`

	// CrashSuffices is set if the seed has lost power, but the failure needs only crashes.
	CrashSuffices bool `json:"crashSuffices,omitempty"`

	// Departures holds what hosts did that they did not in the nearest passing run, most telling first.
	Departures []Departure `json:"departures,omitempty"`

	Difference *event.Difference `json:"-"` // from the nearest passing run, or nil
}

// Evidence is one fact about a failing run.
type Evidence struct {
	Topic    Topic          `json:"topic"`
	Proof    Proof          `json:"proof"`
	Clause   string         `json:"clause"`            // can follow "It fails because"
	Details  []string       `json:"details,omitempty"` // a line each
	Vague    bool           `json:"-"`                 // it names a fault, but not the operation that the fault broke
	Select   bool           `json:"-"`                 // it names the choice of a select
	Places   []string       `json:"places,omitempty"`  // the lines of the module that it blames, as path:line; "" for other code
	Stacks   []Stack        `json:"stacks,omitempty"`
	Decisive bool           `json:"-"`                 // it is not required, but the run has another failure without it
	Repeats  int            `json:"repeats,omitempty"` // how often it happened again
	At       time.Duration  `json:"at"`
	Events   []*event.Event `json:"-"` // that show it, most important first

	Disturbance cause.Disturbance `json:"-"` // the subject of the evidence, unless it is a fault of Chaos
}

// A Topic classifies evidence.
type Topic string

// The topics of evidence.
const (
	LostData Topic = "lost data"
	Crash    Topic = "crash"
	Network  Topic = "network"
	Disk     Topic = "disk"
	Fault    Topic = "fault" // of any other kind
	Schedule Topic = "schedule"
	Stall    Topic = "stall"
	Race     Topic = "race"  // with a goroutine that a fault has delayed
	Clock    Topic = "clock" // the time at which a hunted test runs
	MapOrder Topic = "map order"
	Random   Topic = "random" // a number that the program drew, or the seed of its generator
	Input    Topic = "input"  // a number that the test drew
	Quirk    Topic = "quirk"  // of Linux or Go, such as the order of a directory
	Timing   Topic = "timing"
	Database Topic = "database"
	Workload Topic = "workload"

	Lingering  Topic = "lingering"   // a fault that is still in effect
	FailedCall Topic = "failed call" // on a socket, because of a fault
	Address    Topic = "address"     // where nothing listens
	Overlap    Topic = "overlap"     // of operations
)

// The topics of the effects of a fault in a hunt.
const (
	Blocked = Topic("blocked")
	Exit    = Topic("exit")
)

// A Flakiness says what decides whether a test fails.
type Flakiness string

// The kinds of flakiness.
const (
	ByMapOrder Flakiness = "map-order"
	ByRandom   Flakiness = "random"
	BySelect   Flakiness = "select"   // its choice among ready cases
	ByClock    Flakiness = "clock"    // the date or the time of day
	BySchedule Flakiness = "schedule" // the order of goroutines, or a stall
	ByQuirk    Flakiness = "quirk"    // of Linux or Go
	ByUnknown  Flakiness = "unknown"  // no rerun has shown any of these
)

// Title returns the heading for the failures of a kind, such as "flaky by map order".
func (f Flakiness) Title() string {
	switch f {
	case ByMapOrder:
		return "flaky by map order"
	case ByRandom:
		return "flaky by random numbers"
	case ByQuirk:
		return "flaky by a quirk of Linux or Go"
	case ByClock:
		return "flaky by the clock"
	case BySelect, BySchedule:
		return "flaky by " + string(f)
	}
	return "flaky, cause unknown"
}

// A Proof says how evidence was established.
type Proof string

// The proofs.
const (
	Required Proof = "required" // the test passed in a rerun without it
	Observed Proof = "observed" // it happened before the failure; nothing more is claimed
)

// Topic returns the topic of the main evidence, or "" if there is none.
func (d *Diagnosis) Topic() Topic {
	if len(d.Evidence) == 0 {
		return ""
	}
	return d.Evidence[0].Topic
}

// Lines formats the diagnosis for a terminal, in about n lines. The timeline is cut first.
func (d *Diagnosis) Lines(n int) []string {
	const width = 120
	fresh := slices.DeleteFunc(slices.Clone(d.Departures), func(x Departure) bool {
		return x.Echo || slices.ContainsFunc(d.Evidence, func(v Evidence) bool { return slices.Contains(v.Events, x.Event) })
	})
	lines := d.lines(n, departureLines(fresh[:min(len(fresh), FewDepartures)], width))
	if d.ScenarioSeed == nil && len(d.Replay) > 0 { // its lines are for pasting, and explain nothing
		return append(lines, "the report has a dst.Replay, to run this failure as one test")
	}
	return append(lines, d.script()...)
}

// FullLines is like Lines, for a file.
func (d *Diagnosis) FullLines() []string {
	const lines, width = 200, 400
	return append(d.lines(lines, departureLines(d.Departures, width)), d.script()...)
}

// script formats the Go lines that reproduce the failure.
func (d *Diagnosis) script() []string {
	title := "to run this failure as one test, pass to dst.Run:"
	source := d.Replay
	switch {
	case d.ScenarioSeed != nil:
		title = fmt.Sprintf("to script its faults, in place of w.Chaos (fails under seed %d):", *d.ScenarioSeed)
		source = d.Scenario
	case len(source) == 0:
		return nil
	}
	lines := []string{title}
	for _, line := range source {
		lines = append(lines, "    "+text.OneLine(line))
	}
	return lines
}

func (d *Diagnosis) lines(n int, departures []string) []string {
	const minRows, raceFrames = 4, 5
	lines := d.factLines()
	n += len(lines) // they take no room from the evidence
	if d.Minimized {
		lines = slices.Insert(lines, 0, d.Subject()+":")
	}
	if d.Headline != d.Best() {
		lines = append(lines, d.Headline)
	}
	omitted := 0
	for i, e := range d.Evidence {
		// No other fact shows the test's inputs, what a program asked of its database, or what a power
		// loss undid.
		essential := e.Topic == Input || e.Topic == Database || e.Topic == LostData && len(lines) < 3*n
		inMiddle := 1 < i && i < len(d.Evidence)-1
		full := omitted > 0 || inMiddle && len(lines) >= n
		if full && !essential {
			omitted++
			continue
		}
		if i > 0 || !d.Leads {
			lines = append(lines, fmt.Sprintf("%s: %s", e.Proof, e.Clause))
		}
		for _, detail := range e.Details {
			lines = append(lines, "    "+detail)
		}
		if e.Topic == Race {
			for _, side := range e.Stacks[:min(2, len(e.Stacks))] {
				lines = append(lines, "    "+side.Title+": "+CallChain(side.Frames, raceFrames))
			}
		}
	}
	if omitted > 0 {
		lines = append(lines, fmt.Sprintf("(%d more facts are on the page)", omitted))
	}
	rows := minRows
	if d.followsValue() {
		rows *= 2
	}
	lines = append(lines, d.rows(max(n-len(lines), rows))...)
	if len(departures) > 0 {
		lines = append(lines, "only in the failing run:")
		lines = append(lines, departures...)
	}
	lines = append(lines, d.asideLines()...)
	if d.Remark != "" {
		lines = append(lines, d.Remark)
	}
	for i := range lines {
		lines[i] = text.OneLine(lines[i])
	}
	return lines
}

// Subject names the run that the diagnosis describes.
func (d *Diagnosis) Subject() string {
	switch {
	case !d.Minimized:
		return "the failing run"
	case !d.Complete && !d.Brief:
		return fmt.Sprintf("partly minimized run (time ran out after %s)", text.Count(d.Runs, "rerun"))
	}
	return fmt.Sprintf("minimized run (%s)", text.Count(d.Runs, "rerun"))
}
