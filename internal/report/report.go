// Package report holds the results of sweeps and hunts as values, and renders them for a terminal.
// Its subpackages render the same values in other formats.
package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/kernel/installed"
)

// A Report describes one cause for which a test fails.
type Report struct {
	Package   string   `json:"package"`
	Test      string   `json:"test"`
	Seed      uint64   `json:"seed"`                     // the seed that is described
	Seeds     []uint64 `json:"seeds,omitempty"`          // all that failed for the same cause, in its first report
	Minimized []uint64 `json:"minimizedSeeds,omitempty"` // those among Seeds whose minimized runs have shown that cause
	Ran       uint64   `json:"ran"`                      // seeds
	Saved     string   `json:"saved,omitempty"`          // the name of the saved failure that ran instead of Seed
	Profile   string   `json:"profile,omitempty"`        // of Chaos, in the run that is described
	Expected  bool     `json:"-"`                        // by ExpectFailure
	Untimed   bool     `json:"-"`                        // it was made from a sample, which lacks the time of its failure

	Failures  []event.Failure `json:"failures"`          // of Seed's own run; at least one
	Omitted   int             `json:"omitted,omitempty"` // further failures
	Gaps      []string        `json:"notSimulated,omitempty"`
	Hints     notice.List     `json:"hints,omitempty"` // the notices that may explain the failure
	Seen      *Account        `json:"seen,omitempty"`  // in Seed's own run, unless there is a Diagnosis
	Diagnosis *Diagnosis      `json:"diagnosis,omitempty"`

	Binaries installed.Manifest `json:"binaries,omitempty"` // that dst.Command ran
	Layout   installed.Manifest `json:"layout,omitempty"`   // what else hosts saw of the real machine

	Explanation []string `json:"explanation,omitempty"` // the Lines of Diagnosis or Seen, whose timeline JSON would lose
	LogTail     string   `json:"logTail,omitempty"`
	Notes       []string `json:"notes,omitempty"` // caveats, and what dst could not do

	Rerun          string   `json:"rerun"` // the command that repeats the run
	RerunMinimized string   `json:"rerunMinimized,omitempty"`
	Continue       string   `json:"continue,omitempty"` // the command that finishes an incomplete diagnosis
	Diagnose       *Offer   `json:"diagnose,omitempty"` // if the sweep had no time for a diagnosis, or has favored its seeds
	SetAside       []string `json:"setAside,omitempty"` // flags, each of which sets the cause aside
	Debug          string   `json:"debug,omitempty"`    // runs Diagnosis.Run in a debugger; accepts -dst.stop

	Case *Case `json:"savedFailure,omitempty"` // that the sweep has saved for the cause

	File    string `json:"file,omitempty"`    // the path of the text report
	Page    string `json:"page,omitempty"`    // the path of the HTML page
	Packets string `json:"packets,omitempty"` // the path of the packet capture

	// Sampled is the symptom that the results give to the first failure, or nil. The release that wrote
	// them may have worded it differently.
	Sampled *cause.Symptom `json:"-"`
}

// An Offer is a command that diagnoses a failure.
type Offer struct {
	Command string        `json:"command"`
	CPU     time.Duration `json:"cpu"` // that it is expected to take
}

func (o *Offer) String() string {
	if o == nil {
		return ""
	}
	return fmt.Sprintf("in about %v of CPU time: %s", o.CPU, o.Command)
}

// A Case is the file of a saved failure.
type Case struct {
	Path string `json:"path"` // relative to the directory of the package
	Text string `json:"text"`
}

// Symptom returns the symptom of the first failure.
func (r *Report) Symptom() cause.Symptom {
	if r.Sampled != nil {
		return *r.Sampled
	}
	return cause.Of(&r.Failures[0])
}

// DescribedSymptom is like Symptom, for the first failure that [Report.Described] returns.
func (r *Report) DescribedSymptom() cause.Symptom {
	if r.Sampled != nil {
		return *r.Sampled
	}
	return cause.Of(&r.Described()[0])
}

// Summary returns the message of the first failure that [Report.Described] returns, in one line.
func (r *Report) Summary() string { return cause.Summary(r.Described()[0].Message) }

// Described returns the failures of the run that the diagnosis is about, or else those of the seed.
func (r *Report) Described() []event.Failure {
	if d := r.Diagnosis; d != nil && d.Minimized {
		return append([]event.Failure{d.Failure}, d.Later...)
	}
	return r.Failures
}

// Account returns what the described run shows, or nil.
func (r *Report) Account() *Account {
	if r.Diagnosis != nil {
		return &r.Diagnosis.Account
	}
	return r.Seen
}

// ExplainsItself reports whether the failure needs no rerun to be understood: its stack is its cause, or a fact
// says what it has come from. The way of a value says only where it went wrong.
func (r *Report) ExplainsItself() bool {
	switch r.Failures[0].Kind {
	case event.Panic, event.Leak, event.WrongAnswer:
		return true
	}
	return r.Account().Best() != "" && r.Account().Facts[0].Subject != ValueWay
}

// Gist returns the best fact about the failure, and the cause that reruns have found. Either may be missing.
func (r *Report) Gist() (lines []string) {
	if fact := r.Account().Best(); fact != "" {
		lines = append(lines, text.OneLine(fact))
	}
	if d := r.Diagnosis; d != nil && d.Headline != d.Best() {
		lines = append(lines, text.OneLine(d.Headline))
	}
	return lines
}

// NoteFaultFree adds to the cause that a seed has the same failure without faults.
func (r *Report) NoteFaultFree(seed uint64) {
	d := r.Diagnosis
	if d.FaultFreeSeed != nil {
		return
	}
	d.FaultFreeSeed = &seed
	caveat := fmt.Sprintf("However, seed %d fails with the same message without faults.", seed)
	i := slices.Index(r.Explanation, text.OneLine(d.Headline))
	if !d.Leads || i < 0 {
		r.Notes = append(r.Notes, caveat)
		return
	}
	d.Headline += " " + caveat
	r.Explanation[i] = text.OneLine(d.Headline)
}

// A Presenter takes over the reports of a test binary, for a tool that supplies the test itself.
type Presenter interface {
	// Edit may replace a report's names and commands. It is called before each rendering.
	Edit(*Report)
	// Show receives a finished report.
	Show(*Report)
}
