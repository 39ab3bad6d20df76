package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
)

// StreamVersion is the format version of the results stream, which -dst.json requests. New fields
// and new kinds of entries do not change it.
const StreamVersion = 1

// An Entry is one line of the results stream, which -dst.json=FILE appends to the file as JSON lines.
// Several packages can share a file if its path is absolute. Readers must ignore unknown fields and
// unknown lines. Take the verdict from go test or dst report, since a test can also fail outside its seeds.
//
// One of the fields after Shard is set, and Exited may accompany Sweep. A sweep, which is one call of
// dst.Run, writes its lines in this order:
//
//  1. Plan.
//  2. For each seed, in the order of the seeds: Started, a Sample for each distinct failure, and Ended.
//     If a worker process runs the seed, Started is written only with the result.
//  3. A Finding for each diagnosis, and a Report for each cause. dst report groups the failures by
//     their samples and findings.
//  4. Points, under -dst.points.
//  5. Sweep, also after an interrupt. It is written when the next sweep begins or the tests end.
//
// An Outside line can appear anywhere. If the seeds are divided into shards, Exited is on the line of
// the package's last Sweep. For several packages and an absolute path, dst test also writes two lines
// with the package "..." ([AllPackages]): one at the start, which has none of the fields after Shard,
// and one at the end, which has Exited if all packages have run.
//
// Durations are in nanoseconds. They are virtual time, except for CPU times and [Sample.Took].
//
// Entries contain these types of other packages, whose paths are below github.com/dstkit/dst/internal.
// Use go doc -all on a package to see the values of its enumerations.
//
//	base/dialect      Seeds, Span
//	base/notice       ID, Notice, Tally
//	event             Failure, Frame, Identity
//	event/cause       Example, Requirements, Symptom
//	event/errlog      Error
//	event/trial       Work
//	fault/point       Family, Kind, Name, Need
//	kernel/installed  Manifest, Binary
type Entry struct {
	// Private means that a hunt reads the entry. Its baseline may name a failure with its secrets.
	Private bool `json:"-"`

	Version int    `json:"version"` // [StreamVersion]
	Package string `json:"package"`
	Test    string `json:"test"`
	Shard   uint64 `json:"shard,omitempty"` // from 1, if the sweep is divided

	Plan    *Plan    `json:"plan,omitempty"`
	Sample  *Sample  `json:"sample,omitempty"` // precedes the end of its seed
	Finding *Finding `json:"finding,omitempty"`
	Outside *Outside `json:"outside,omitempty"`
	Exited  bool     `json:"exited,omitempty"`  // the shard has run all tests of its package
	Started *uint64  `json:"started,omitempty"` // a seed
	Ended   *Seed    `json:"ended,omitempty"`
	Report  *Report  `json:"report,omitempty"`
	Points  *Points  `json:"points,omitempty"`
	Sweep   *Sweep   `json:"sweep,omitempty"`
}

// AllPackages is the package of the entries that dst test writes for several packages. Their test is
// the list of its packages, and they have at most Exited and Outside.
const AllPackages = "..."

// A Plan is the first entry of a sweep. It records which results belong together, and what is missing.
// If results have no Plan, dst report cannot detect a missing shard in them.
type Plan struct {
	Call   int           `json:"call,omitempty"` // earlier calls of dst.Run by the same test
	Code   Code          `json:"code"`
	Seeds  dialect.Seeds `json:"seeds,omitempty"`  // of this shard
	All    dialect.Seeds `json:"all,omitempty"`    // of all shards, if there are several
	Shards uint64        `json:"shards,omitempty"` // likewise

	// Each of the flags in these fields follows a space.
	Command        string `json:"command"`                  // runs the test again; it includes Settings
	PackageCommand string `json:"packageCommand,omitempty"` // likewise, for all selected tests
	Settings       string `json:"settings,omitempty"`       // change the run of a seed
	Selection      string `json:"selection,omitempty"`      // have chosen the seeds of all shards
	Options        string `json:"options,omitempty"`        // have chosen what else the results hold

	Open      bool `json:"open,omitempty"`      // the sweep can be complete without all its seeds
	Brief     bool `json:"brief,omitempty"`     // passing seeds have no entries
	Diagnosis bool `json:"diagnosis,omitempty"` // under -dst.diagnose: it diagnoses the seeds of other results, and runs none
	Watched   bool `json:"watched,omitempty"`   // each failure outside the seeds has an Outside entry
}

// Code identifies what a test binary was built from.
type Code struct {
	Commit   string `json:"commit,omitempty"`
	Modified bool   `json:"modified,omitempty"` // the checkout differed from Commit
	Build    string `json:"build,omitempty"`    // the version of Go, and the build tags
	Digest   string `json:"digest,omitempty"`   // of the binary
}

// Identity returns a value that is equal for the same code. Builds of one commit differ in their paths.
func (c Code) Identity() Code {
	if c.Commit != "" && !c.Modified {
		c.Digest = ""
	}
	return c
}

// String names the commit, and the binary unless the commit determines it.
func (c Code) String() string {
	switch {
	case c == Code{}:
		return "unknown code"
	case c.Commit == "":
		return "binary " + c.Digest
	case c.Modified:
		return fmt.Sprintf("commit %.12s with changes, binary %s", c.Commit, c.Digest)
	}
	return fmt.Sprintf("commit %.12s", c.Commit)
}

// Outside describes a failure of a test binary that none of its sweeps shows.
// That includes the failure of an ordinary test or of a build.
type Outside struct {
	Message string `json:"message"`
	Killed  bool   `json:"killed,omitempty"` // by a signal, so further tests may not have run
}

// FailedOutside is the message for a test that has failed without a failed seed.
const FailedOutside = "the test failed outside its seeds; see the output of go test"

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
	Gaps     []string        `json:"notSimulated,omitempty"` // the features that the run used and dst does not simulate
	Notices  []notice.ID     `json:"notices,omitempty"`
	CutShort bool            `json:"cutShort,omitempty"` // by a known failure
	Strategy string          `json:"strategy,omitempty"` // of the scheduler
	Profile  string          `json:"profile,omitempty"`  // of the last call of Chaos

	Fingerprint uint64        `json:"fingerprint,string"` // of the run; a decimal string in JSON
	Steps       uint64        `json:"steps"`              // of the scheduler
	Elapsed     time.Duration `json:"elapsed"`            // virtual time
	Stalled     time.Duration `json:"stalled,omitempty"`  // the part of it in which a goroutine was stalled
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
// Failures has an entry for each row of the table of failures that the sweep prints.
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

	CPU          time.Duration `json:"cpu,omitempty"`          // with that of the workers
	DiagnosisCPU time.Duration `json:"diagnosisCPU,omitempty"` // the part of it that diagnoses took
	Wait         time.Duration `json:"wait,omitempty"`         // the longest of a check, in most passing seeds

	PassedWith map[point.Family]uint64 `json:"passedWith,omitempty"` // the seeds that have passed with each family
	Avoided    point.Needs             `json:"avoided,omitempty"`    // by a flag or by the test

	Passing Group          `json:"passing,omitzero"` // the seeds that have passed, and their faults
	Work    trial.Work     `json:"work,omitzero"`    // of the seeds that have passed
	Probes  *Probes        `json:"probes,omitempty"`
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

// AddPassed adds some seeds with the same faults to PassedWith.
func (s *Sweep) AddPassed(faults point.Family, seeds uint64) {
	for family := range faults.Each() {
		if s.PassedWith == nil {
			s.PassedWith = map[point.Family]uint64{}
		}
		s.PassedWith[family] += seeds
	}
}

// CountPassed returns how many seeds, at most, have passed with all of some faults.
func (s *Sweep) CountPassed(faults point.Family) uint64 {
	n := s.Ran - s.Failed - s.Known - s.Skipped - s.Expected
	for family := range faults.Each() {
		n = min(n, s.PassedWith[family])
	}
	return n
}

// LogPath is the path of a stream that goes to the standard output, and is kept brief.
const LogPath = "-"

// log is not os.Stdout, whose lock the world of a parallel test must not have to wait for.
var log = sync.OnceValue(func() *os.File { return os.NewFile(uintptr(syscall.Stdout), "stdout") })

// CopyVariable is the environment variable with the path of a file that also gets each entry. The
// stream itself may hold earlier results, or differ for each package.
const CopyVariable = "DST_JSON_COPY"

// Append adds an entry to a stream in a single write, so processes can share the file.
func Append(path string, e Entry) error {
	e.Version = StreamVersion
	err := appendTo(path, e)
	if other, _ := syscall.Getenv(CopyVariable); other != "" && other != path {
		return errors.Join(err, appendTo(other, e))
	}
	return err
}

func appendTo(path string, e Entry) error {
	if path == LogPath {
		return e.encode(log())
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	return errors.Join(e.encode(f), f.Close())
}

func (e *Entry) encode(w io.Writer) error {
	if !e.Private {
		w = &secret.Writer{To: w, Filter: secret.Set.JSON}
	}
	return json.NewEncoder(w).Encode(e)
}

// CheckVersion returns an error if the entry has another format than [StreamVersion].
func (e *Entry) CheckVersion() error {
	if e.Version != StreamVersion {
		return fmt.Errorf("expected results in format version %d, found version %d; use one version of dst for the command and the tests", StreamVersion, e.Version)
	}
	return nil
}
