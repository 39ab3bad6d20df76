package report

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
)

// A Run identifies a seed or a saved failure.
type Run struct {
	Seed  uint64 `json:"seed"`
	Saved string `json:"saved,omitempty"` // the name of the file, or ""
}

// KeptFlag runs only the saved failures.
const KeptFlag = "-dst.seeds=kept"

// Subtest returns the name of the run's subtest.
func (r Run) Subtest() string {
	if r.Saved != "" {
		return "kept=" + r.Saved
	}
	return "seed=" + strconv.FormatUint(r.Seed, 10)
}

// Flag returns the flag that repeats the run.
func (r Run) Flag() string {
	if r.Saved != "" {
		return KeptFlag
	}
	return "-dst." + r.Subtest()
}

// A Sample is a failure of a seed, with what it takes to group it and to choose it for a diagnosis.
type Sample struct {
	Seed    uint64        `json:"seed"`
	Cause   event.Cause   `json:"check"`
	Message string        `json:"message"`
	Error   string        `json:"error,omitempty"` // see [event.Failure.LastError]
	Verdict Verdict       `json:"verdict"`
	Steps   uint64        `json:"steps"`
	Took    time.Duration `json:"took"`
	Ignore  string        `json:"after,omitempty"` // the failures that came first: see [trial.Mode]

	// These fields are from [trial.Faults].
	Faults   int          `json:"faults,omitempty"`
	Families point.Family `json:"families,omitempty"` // including the test's own
	Kinds    string       `json:"kinds,omitempty"`    // their names, a line each; a map is too slow to decode
	Profile  string       `json:"profile,omitempty"`
}

// Later reports whether another failure of the seed came first.
func (x Sample) Later() bool { return x.Ignore != "" }

// Samples returns a sample for each cause of a run. Only a run that has failed has more than one.
func (s *Seed) Samples(faults trial.Faults, took time.Duration) []*Sample {
	var list []*Sample
	var causes event.Causes
	for i, f := range s.Failures {
		counts := i == 0 && s.Verdict != Expected || i > 0 && s.Verdict != Known
		if !causes.Add(f) || !counts {
			continue
		}
		list = append(list, &Sample{
			Seed: s.Seed, Cause: f.Cause(), Message: text.FirstLine(f.Message), Error: f.LastError(),
			Verdict: s.Verdict, Steps: s.Steps, Took: took, Ignore: Ignoring(s.Failures[:i]),
			Faults: faults.Total, Families: faults.All(), Profile: faults.Profile,
			Kinds: strings.Join(slices.Sorted(maps.Keys(faults.Kinds)), "\n"),
		})
	}
	return list
}

// Ignoring returns the value of [trial.Mode.Ignore] for some failures.
func Ignoring(failures []event.Failure) string {
	var lines []string
	for _, f := range failures {
		lines = append(lines, event.Gist(f.Message)+"\n")
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "")
}

// A Finding is the result of a diagnosis. It is recorded before that begins, so that one which ends
// the process is not repeated.
type Finding struct {
	Run
	Failure event.Cause  `json:"check"`  // of the run
	Faults  point.Family `json:"faults"` // likewise

	Cause     *Cause        `json:"cause,omitempty"`     // nil unless minimization has found it
	Size      int           `json:"size,omitempty"`      // the faults of Chaos in the minimized run
	Decisions int           `json:"decisions,omitempty"` // of any kind in that run
	Follows   []event.Cause `json:"follows,omitempty"`   // the ignored failures that the minimized run still has
}

// IsAbout reports whether a report is about the finding's run and failure.
func (f *Finding) IsAbout(r *Report) bool {
	return f.Run == Run{r.Seed, r.Saved} && f.Failure == r.Failures[0].Cause()
}

// Replaces reports whether two reports are about the same run and failure.
func (r *Report) Replaces(old *Report) bool {
	return old.Seed == r.Seed && old.Saved == r.Saved && old.Failures[0].Cause() == r.Failures[0].Cause()
}
