package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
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
	Symptom cause.Symptom `json:"check"`
	Message string        `json:"message"`
	Error   string        `json:"error,omitempty"` // see [cause.LastError]
	Verdict Verdict       `json:"verdict"`
	Steps   uint64        `json:"steps"`
	Took    time.Duration `json:"took"`            // real time
	After   string        `json:"after,omitempty"` // the failure of the seed that came first, if this is a later one

	Presumed bool `json:"presumed,omitempty"` // see [event.Failure]

	// Consequences are the later failures of the run that have no samples: see [cause.IsConsequence].
	Consequences []cause.Example `json:"consequences,omitempty"`

	// These fields are from [trial.Faults].
	Faults   int          `json:"faults,omitempty"`
	Families point.Family `json:"families,omitempty"` // including the test's own
	Kinds    string       `json:"kinds,omitempty"`    // their names, a line each; a map is too slow to decode
	Profile  string       `json:"profile,omitempty"`
}

// Later reports whether another failure of the seed came first.
func (x Sample) Later() bool { return x.After != "" }

// Example returns the sample's symptom and message.
func (x *Sample) Example() cause.Example {
	return cause.Example{Symptom: x.Symptom, Message: x.Message}
}

// IsDiagnosable reports whether reruns can explain the failure. Those of a runaway are worth their cost
// only if they can remove faults.
func (x Sample) IsDiagnosable() bool {
	if x.Symptom.Kind == event.Runaway && x.Faults == 0 {
		return false
	}
	return x.Verdict == Failed && x.Symptom.Kind.Repeats() && !x.Presumed
}

// cost estimates the work of diagnosing the seed. Each fault adds reruns to a
// fixed number, and lost data doubles them. Most reruns leave out the waits that make a seed long. It does
// not use times, so that each machine chooses the same seeds.
func (x Sample) cost() float64 {
	const fixed = 4
	reruns := fixed + x.Faults
	if x.Families&point.LostData != 0 {
		reruns *= 2
	}
	return math.Sqrt(float64(x.Steps)) * float64(reruns)
}

// CompareSamples puts cheap samples first, and the first failures of their seeds before later ones. Presumed ones come last.
func CompareSamples(a, b *Sample) int {
	return cmp.Or(falseFirst(a.Presumed, b.Presumed), falseFirst(a.Later(), b.Later()), cmp.Compare(a.cost(), b.cost()))
}

// Samples returns a sample for each different failure of a run. Only a run that has failed has more than one.
func (s *Seed) Samples(faults trial.Faults, took time.Duration) []*Sample {
	var list []*Sample
	var sampled []*event.Failure // of each sample
	var seen cause.Messages
	for i := range s.Failures {
		f := &s.Failures[i]
		x := cause.ExampleOf(f)
		counts := i == 0 && s.Verdict != Expected || i > 0 && s.Verdict != Known
		if isNew := seen.Add(x); !isNew || !counts {
			continue
		}
		origin := slices.IndexFunc(sampled, func(earlier *event.Failure) bool { return cause.IsConsequence(f, earlier) })
		if origin >= 0 {
			list[origin].Consequences = append(list[origin].Consequences, x)
			continue
		}
		sample := &Sample{
			Seed: s.Seed, Symptom: x.Symptom, Message: x.Message, Error: cause.LastError(f),
			Verdict: s.Verdict, Steps: s.Steps, Took: took, Presumed: f.Presumed,
			Faults: faults.Total, Families: faults.All(), Profile: faults.Profile,
			Kinds: strings.Join(slices.Sorted(maps.Keys(faults.Kinds)), "\n"),
		}
		if i > 0 {
			sample.After = cmp.Or(seen.Examples[0].Message, string(s.Failures[0].Kind))
		}
		sampled = append(sampled, f)
		list = append(list, sample)
	}
	return list
}

// A Finding is the result of a diagnosis. It is recorded before that begins, so that one which ends
// the process is not repeated.
type Finding struct {
	Run
	Failure cause.Symptom `json:"check"`  // of the run
	Faults  point.Family  `json:"faults"` // likewise

	Cause     *cause.Requirements `json:"cause,omitempty"`     // nil unless minimization has found it
	Size      int                 `json:"size,omitempty"`      // the faults of Chaos in the minimized run
	Decisions int                 `json:"decisions,omitempty"` // of any kind in that run
	Follows   []cause.Symptom     `json:"follows,omitempty"`   // the other failures that the minimized run still has
	Reruns    []cause.Symptom     `json:"reruns,omitempty"`    // the failure with other values
}

// Explains reports whether a sample can have the finding's cause, which must be known. A cause with a line has
// one message.
func (f *Finding) Explains(x *Sample) bool {
	if !f.Cause.FitsFaults(x.Families) {
		return false
	}
	return f.Cause.Line == "" || f.Failure.PlainWords() == x.Symptom.PlainWords()
}

// Matches reports whether a seed has the very faults of the finding's cause, and not only similar ones.
func (f *Finding) Matches(faults point.Family) bool { return f.Cause.Faults.Families()&^faults == 0 }

// IsAbout reports whether a report is about the finding's run and failure.
func (f *Finding) IsAbout(r *Report) bool {
	return f.Run == Run{r.Seed, r.Saved} && f.Failure == r.Symptom()
}

// Replaces reports whether two reports are about the same run and failure.
func (r *Report) Replaces(old *Report) bool {
	return old.Seed == r.Seed && old.Saved == r.Saved && old.Symptom() == r.Symptom()
}
