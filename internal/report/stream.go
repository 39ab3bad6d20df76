package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

// StreamVersion is the format version of the results stream, which -dst.json requests. New fields
// and new kinds of entries do not change it.
const StreamVersion = 1

// An Entry is one line of the results stream. Exactly one of its pointers is set.
type Entry struct {
	Version int    `json:"version"`
	Package string `json:"package"`
	Test    string `json:"test"`

	Started *uint64 `json:"started,omitempty"` // a seed
	Ended   *Seed   `json:"ended,omitempty"`
	Report  *Report `json:"report,omitempty"`
	Points  *Points `json:"points,omitempty"`
	Sweep   *Sweep  `json:"sweep,omitempty"`
}

// A Verdict says how a seed ended.
type Verdict string

// The verdicts.
const (
	Passed   Verdict = "passed"
	Skipped  Verdict = "skipped"
	Failed   Verdict = "failed"
	Expected Verdict = "expected" // it failed as ExpectFailure requires
	Known    Verdict = "known"    // it failed as KnownFailure or -dst.known allows
	Crashed  Verdict = "crashed"  // it ended the test process
)

// A Replay says what became of a saved failure.
type Replay string

// The results of replaying a saved failure.
const (
	Applied Replay = "applied" // the saved run or a variation of its timing ran, with all its faults
	Found   Replay = "found"   // it did not apply, and a search found the failure again
	Lost    Replay = "lost"    // it did not apply, and the search found nothing
)

// A Seed is the result of one run.
type Seed struct {
	Seed     uint64          `json:"seed"`
	Saved    bool            `json:"saved,omitempty"`  // the run is a saved failure
	Replay   Replay          `json:"replay,omitempty"` // only for a saved failure
	Verdict  Verdict         `json:"verdict"`
	Failures []event.Failure `json:"failures,omitempty"`
	Gaps     []string        `json:"notSimulated,omitempty"`
	Notices  []notice.ID     `json:"notices,omitempty"`
	CutShort bool            `json:"cutShort,omitempty"` // by a known failure
	Strategy string          `json:"strategy,omitempty"`
	Profile  string          `json:"profile,omitempty"` // of Chaos

	Fingerprint uint64        `json:"fingerprint,string"`
	Steps       uint64        `json:"steps"`
	Elapsed     time.Duration `json:"elapsed"`           // virtual time
	Stalled     time.Duration `json:"stalled,omitempty"` // the part of it in which a goroutine was stalled
}

// SeedOf returns the result of a run.
func SeedOf(o *trial.Outcome, saved bool) Seed {
	s := Seed{Seed: o.Seed(), Saved: saved, Verdict: Passed, Failures: o.Failures, Gaps: o.Gaps, Strategy: o.Strategy(), Profile: o.Faults.Profile}
	s.Fingerprint, s.Steps, s.Elapsed, s.Stalled = o.Fingerprint(), o.Steps(), o.Elapsed(), o.Stalled()
	for _, n := range o.Notices {
		if !slices.Contains(s.Notices, n.ID) {
			s.Notices = append(s.Notices, n.ID)
		}
	}
	switch {
	case o.Expected && o.Known:
		s.Verdict, s.CutShort = Known, o.CutShort()
	case o.Expected:
		s.Verdict = Expected
	case len(o.Failures) > 0:
		s.Verdict = Failed
	case o.Skipped:
		s.Verdict = Skipped
	}
	return s
}

// A Sweep counts the seeds of one call of dst.Run.
type Sweep struct {
	Seeds      uint64 `json:"seeds"` // requested
	Ran        uint64 `json:"ran"`
	Failed     uint64 `json:"failed"` // crashed seeds included
	Crashed    uint64 `json:"crashed"`
	Skipped    uint64 `json:"skipped"`
	Expected   uint64 `json:"expected"`
	Incomplete string `json:"incomplete,omitempty"` // why the sweep stopped early

	Raced    uint64  `json:"raced,omitempty"` // the seeds that ran in the build of -dst.race
	Known    uint64  `json:"known,omitempty"`
	CutShort uint64  `json:"cutShort,omitempty"` // the seeds among Known that ended early
	Failures []Group `json:"failures,omitempty"`

	// LaterFailures are those that no seed had as its first.
	LaterFailures []Group `json:"laterFailures,omitempty"`

	Passing Group          `json:"passing,omitzero"` // the seeds that have passed, and their faults
	Effects Effects        `json:"effects,omitzero"`
	Notices notice.Tallies `json:"notices,omitempty"` // including hidden ones

	// OtherFailure is set if the test has failed without a failed seed or a report, as by a missed probe.
	OtherFailure bool `json:"otherFailure,omitempty"`
}

// Add counts a seed.
func (s *Sweep) Add(v Verdict) {
	switch s.Ran++; v {
	case Crashed:
		s.Crashed++
		s.Failed++
	case Failed:
		s.Failed++
	case Skipped:
		s.Skipped++
	case Expected:
		s.Expected++
	case Known:
		s.Known++
	}
}

// Append adds an entry to a stream in a single write, so processes can share the file.
func Append(path string, e Entry) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	e.Version = StreamVersion
	return errors.Join(json.NewEncoder(f).Encode(e), f.Close())
}

// Read yields the entries of a stream. It ends after the first error.
func Read(r io.Reader) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for d := json.NewDecoder(r); ; {
			var e Entry
			err := d.Decode(&e)
			if err == nil && e.Version != StreamVersion {
				err = fmt.Errorf("expected results in format version %d, found version %d; use one version of dst for the command and the tests", StreamVersion, e.Version)
			}
			if errors.Is(err, io.EOF) || !yield(e, err) || err != nil {
				return
			}
		}
	}
}
