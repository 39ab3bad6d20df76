package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
)

// An Overview holds the outcomes of the sweeps of some tests, on any number of machines.
//
// dst report -json=FILE writes it as one JSON object, with the additional field "reportVersion", which
// is 1. Readers must ignore unknown fields. Durations are in nanoseconds.
//
// The counts and causes have the same types as in the results of -dst.json: see [Sweep] and [Group].
// An overview contains these types of other packages, whose paths are below
// github.com/dstkit/dst/internal. Use go doc -all on a package to see the values of its enumerations.
//
//	base/dialect  Seeds, Span
//	base/notice   Tally
//	event         Frame, Identity
//	event/cause   Example, Requirements, Symptom
//	event/trial   Work
//	fault/point   Family, Need
type Overview struct {
	Status Status     `json:"status"` // "passed", "failed" or "incomplete", which takes precedence
	Tests  []*Outcome `json:"tests"`
	Absent []*Row     `json:"absent,omitempty"` // the causes of an earlier report that have not recurred: "unseen" or "gone"

	Incomplete []Remark `json:"incomplete,omitempty"` // the results that are missing
	Errors     []Remark `json:"errors,omitempty"`     // failures outside the seeds
	Notices    []Remark `json:"notices,omitempty"`
}

// A Status is the verdict of an [Overview].
type Status string

// The statuses.
const (
	StatusPassed     Status = "passed"
	StatusFailed     Status = "failed"
	StatusIncomplete Status = "incomplete"
)

// A TestID identifies the sweeps whose seeds give the same runs.
type TestID struct {
	Package  string `json:"package,omitempty"`
	Test     string `json:"test,omitempty"`
	Call     int    `json:"call,omitempty"`     // see [Plan]
	Settings string `json:"settings,omitempty"` // likewise
	Hunt     Hunt   `json:"hunt,omitempty"`     // set for a hunt's tests and findings
}

// A Hunt is a mode of dst hunt, or "" for a sweep. A finding of -faults or -requests may show in any test,
// so its TestID has nothing else, and it has no seeds.
type Hunt string

// The modes.
const (
	HuntSeeds    Hunt = "hunt"
	HuntFaults   Hunt = "hunt -faults"
	HuntRequests Hunt = "hunt -requests"
)

// Label returns a text such as "example.com/m TestX (Run 2) -short".
func (id TestID) Label() string {
	return text.OneLine(strings.TrimSpace(id.Package + " " + callName(id.Test, id.Call) + id.Settings + " " + string(id.Hunt)))
}

// A Remark is a message about a test, a package or a file.
type Remark struct {
	TestID
	Message  string   `json:"message"`
	Commands []string `json:"commands,omitempty"` // that do what is missing
}

// Text returns the message and the commands, a line each.
func (r Remark) Text() string { return strings.Join(append([]string{r.Message}, r.Commands...), "\n") }

// String is like Text, and names the test.
func (r Remark) String() string { return strings.TrimPrefix(r.Label()+": "+r.Text(), ": ") }

// An Outcome is the result of all seeds of one call of dst.Run.
type Outcome struct {
	TestID
	Code   Code          `json:"code"`
	Shards uint64        `json:"shards,omitempty"`
	Seeds  dialect.Seeds `json:"seeds,omitempty"` // that have run
	Count  Sweep         `json:"counts"`          // Rows replace its lists of failures
	Rows   []*Row        `json:"causes,omitempty"`
	Fixed  []uint64      `json:"savedPassed,omitempty"` // the seeds whose saved failures have all passed

	Replayed        bool              `json:"-"` // one of those still applies
	FailedByProfile map[string]uint64 `json:"-"` // seeds
	Points          *Points           `json:"-"` // or nil
}

// A Row is a cause of failures.
type Row struct {
	TestID
	Group
	Checks []cause.Example `json:"checks"` // its messages, by which a later report recognizes it
	Ran    uint64          `json:"ran"`    // the seeds of the latest sweep in which it occurred

	Consequences []cause.Example `json:"consequences,omitempty"` // see [Sample]

	// These fields are for a cause of an earlier report.
	Earlier float64 `json:"earlierRate,omitempty"` // the fraction of seeds that failed there, if it is ongoing
	Passed  uint64  `json:"passedSince,omitempty"` // seeds, if it has not recurred

	// These fields tell which later seeds could have met the cause.
	Common  point.Family `json:"commonFaults,omitempty"` // that all its seeds have had
	Exposed uint64       `json:"exposed,omitempty"`      // the seeds among Ran that may have had the faults that it needs
	Avoided point.Needs  `json:"avoided,omitempty"`      // by those seeds

	Needs string `json:"needs"` // the column "faults" of the table

	Reports  []*Report    `json:"-"` // the best first
	Detail   string       `json:"-"` // the description of a hunt's finding
	First    uint64       `json:"-"` // seed, if it has any and is not known
	Families point.Family `json:"-"` // of the faults that its seeds may have had
}

// NeededFaults returns the faults that the cause requires. Unless it requires none, it adds those that all
// its seeds have had, since a diagnosis shows only one way to the bug.
func (r *Row) NeededFaults() point.Family {
	switch {
	case r.Cause == nil:
		return r.Common
	case len(r.Cause.Faults) == 0:
		return 0
	}
	return r.Cause.Faults.Families() | r.Common
}

// CountEvidence returns how many seeds of a sweep, at most, have passed with the faults that the cause needs.
func (r *Row) CountEvidence(s *Sweep) uint64 {
	n := s.CountPassed(r.NeededFaults())
	for kind, seeds := range r.Faults {
		if seeds == r.Seeds && r.NeededFaults() != 0 { // another kind of its family may not expose the bug
			n = min(n, s.Passing.Faults[kind])
		}
	}
	if r.Cause == nil {
		return n
	}
	for _, need := range r.Cause.Faults {
		if need.Family == point.CustomFaults && need.Point != "" {
			n = min(n, s.Passing.Faults[need.Point])
		}
	}
	return n
}

// A Trend relates a cause to an earlier report, which dst report -earlier names.
type Trend string

// The trends.
const (
	New     Trend = "new"
	Ongoing Trend = "ongoing"
	Unseen  Trend = "unseen" // it has not recurred, but that may be chance
	Gone    Trend = "gone"
)

// Rate returns a text such as "12 of 400 (3%)".
func (r *Row) Rate() string {
	if r.Seeds == 0 {
		return cmp.Or(string(r.Hunt), "saved failure")
	}
	rate := fmt.Sprintf("%d of %d (%s)", r.Seeds, r.Ran, percent(float64(r.Seeds)/float64(r.Ran)))
	if r.isAbsent() {
		return "was " + rate
	}
	return rate
}

func (r *Row) isAbsent() bool { return r.Trend == Unseen || r.Trend == Gone }

func percent(fraction float64) string {
	rounded, _ := strconv.ParseFloat(fmt.Sprintf("%.3g", 100*fraction), 64) // to avoid an exponent
	return strconv.FormatFloat(rounded, 'f', -1, 64) + "%"
}

// State says whether the cause is set aside, and how it relates to an earlier report.
func (r *Row) State() string {
	switch {
	case r.Known && !r.isAbsent():
		return "known"
	case r.Seeds == 0 && r.Hunt != "":
	case r.Trend == Gone:
		return "gone: " + text.Count(r.Passed, "seed") + " without it"
	case r.Trend == Unseen && r.Passed == 0:
		return "unseen: other failures, settings or a lack of its faults may hide it"
	case r.Trend == Unseen:
		return "unseen: " + text.Count(r.Passed, "seed") + " without it, too few to be sure"
	case r.Earlier > 0:
		return "ongoing, was " + percent(r.Earlier)
	}
	return string(r.Trend)
}

// Summary returns a text such as "12 of 400 seeds failed; 8 shards, 3m10s of CPU time, commit 5f1c2a9e0b7d".
func (o *Outcome) Summary() string {
	n := o.Count
	if o.Test == "" {
		return text.Count(len(o.Rows), "finding")
	}
	counts := fmt.Sprintf("%d of %s failed", n.Failed, text.Count(n.Ran, "seed"))
	for _, other := range []struct {
		seeds uint64
		verb  string
	}{{n.Known, "had a known failure"}, {n.Expected, "failed as expected"}, {n.Skipped, "skipped"}} {
		if other.seeds > 0 {
			counts += fmt.Sprintf(", %d %s", other.seeds, other.verb)
		}
	}
	var facts []string
	if o.Shards > 0 {
		facts = append(facts, text.Count(o.Shards, "shard"))
	}
	if n.CPU > 0 {
		facts = append(facts, text.Span(n.CPU)+" of CPU time")
	}
	if o.Code != (Code{}) {
		facts = append(facts, text.OneLine(o.Code.String()))
	}
	return strings.TrimSuffix(counts+"; "+strings.Join(facts, ", "), "; ")
}

// IsSkipped reports whether no run of the test has passed or failed.
func (o *Outcome) IsSkipped() bool {
	return o.Count.Ran == o.Count.Skipped+o.Count.Known && !o.Replayed
}

// Listed returns the tests that get a line in a report. A hunt has too many for those without a finding.
func (o *Overview) Listed() []*Outcome {
	return slices.DeleteFunc(slices.Clone(o.Tests), func(t *Outcome) bool { return t.Hunt != "" && len(t.Rows) == 0 })
}

// SeedCPU returns the CPU time without that of diagnoses.
func (o *Outcome) SeedCPU() time.Duration { return max(o.Count.CPU-o.Count.DiagnosisCPU, 0) }

// AllRows returns the rows of all tests, the new ones first, and then the absent ones.
func (o *Overview) AllRows() (list []*Row) {
	for _, t := range o.Tests {
		list = append(list, t.Rows...)
	}
	slices.SortStableFunc(list, func(a, b *Row) int { return falseFirst(!a.IsNew(), !b.IsNew()) })
	return append(list, o.Absent...)
}

// Causes returns the rows that have occurred and are not set aside.
func (o *Overview) Causes() []*Row {
	return slices.DeleteFunc(o.AllRows(), func(r *Row) bool { return r.Known || r.isAbsent() })
}

// Headline returns a text such as "failed: 3 causes (1 new) in 400 seeds of 2 tests".
func (o *Overview) Headline() string {
	var seeds, tests uint64
	for _, t := range o.Tests {
		if t.Test != "" {
			seeds += t.Count.Ran
			tests++
		}
	}
	causes := o.Causes()
	found := text.Count(len(causes), "cause")
	if len(causes) == 0 {
		found = "no failure"
	} else if causes[0].Trend != "" {
		fresh := slices.DeleteFunc(causes, func(r *Row) bool { return !r.IsNew() })
		found += fmt.Sprintf(" (%d new)", len(fresh))
	}
	line := fmt.Sprintf("%s: %s", o.Status, found)
	if tests > 0 || len(o.Tests) == 0 {
		line += fmt.Sprintf(" in %s of %s", text.Count(seeds, "seed"), text.Count(tests, "test"))
	}
	if len(o.Errors) > 0 {
		line += ", and " + text.Count(len(o.Errors), "failure") + " outside the seeds"
	}
	return line
}

// A Section is a list of remarks.
type Section struct {
	Label, Heading string // for a line, and for the list
	Remarks        []Remark
}

// AllNotices returns the notices about the results, and those that the tests have shown.
func (o *Overview) AllNotices() []Remark {
	notices := slices.Clone(o.Notices)
	for _, t := range o.Tests {
		for _, n := range t.Count.Notices {
			if n.Action == notice.Show {
				notices = append(notices, Remark{TestID: t.TestID, Message: n.Text()})
			}
		}
	}
	return notices
}

// Sections returns the lists of remarks that are not empty, the most important first.
func (o *Overview) Sections() []Section {
	all := []Section{
		{"incomplete", "Incomplete", o.Incomplete},
		{"failed", "Failures outside the seeds", o.Errors},
		{"notice", "Notices", o.AllNotices()},
	}
	return slices.DeleteFunc(all, func(s Section) bool { return len(s.Remarks) == 0 })
}

// Text formats the overview for a terminal. What matters most comes last.
func (o *Overview) Text() string {
	var b strings.Builder
	for _, t := range o.Listed() {
		fmt.Fprintf(&b, "%s: %s\n", t.Label(), t.Summary())
		var reports []*Report
		var groups []Group
		for _, r := range t.Rows {
			if r.Hunt != "" {
				fmt.Fprintln(&b, indent(block{r.mark() + text.OneLine(r.Message), r.Detail}.String()))
				continue
			}
			reports = append(reports, r.Reports...)
			groups = append(groups, r.Group)
		}
		if len(groups) > 0 {
			fmt.Fprintln(&b, indent(Results(reports, groups, t.Count.Passing)))
		}
		if t.Points != nil {
			fmt.Fprintln(&b, indent(t.Points.Line()+t.Points.BlindSpots()))
		}
	}
	for _, r := range o.Absent {
		fmt.Fprintln(&b, block{r.State(), r.Label() + ": " + text.OneLine(r.Message), r.Rate() + "; " + r.Needs})
	}
	for _, s := range slices.Backward(o.Sections()) {
		for _, r := range s.Remarks {
			fmt.Fprintln(&b, block{s.Label + ": " + r.String()})
		}
	}
	return text.Printable(b.String()) + o.Headline() + "\n"
}
