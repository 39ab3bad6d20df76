package harness

import (
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/sweep/saved"
)

// Options are a test's own choices.
type Options struct {
	Seeds  uint64 // to run by default
	Twice  bool   // run each seed twice and compare the runs
	Missed bool   // probes that were never true do not fail the test
	Cgo    bool   // hosts may call C, so runs may differ between machines
	trial.Mode

	Expect *regexp.Regexp   // the failure that some seed must have, or nil
	Known  []*regexp.Regexp // failures that do not fail the test
	Replay *saved.Failure   // runs in place of the default seeds, or nil

	// These fields are for a tool that supplies the test itself, such as dst hunt.
	Hooks *trial.Hooks     // of every run, or nil
	Tool  report.Presenter // if set, the test prints no reports, and neither saves nor replays failures
}

// known implements trial.Request.Known. ExpectFailure takes precedence.
func (o *Options) known(f *event.Failure) bool {
	if o.Known == nil {
		return false
	}
	shown := *f
	shown.HideSecrets()
	matches := func(re *regexp.Regexp) bool {
		// A user may have copied the pattern from a table.
		inSummary := func(message string) bool { return re.MatchString(cause.Summary(message)) }
		return shown.Matches(re.MatchString) || shown.Matches(inSummary) || slices.ContainsFunc(cause.Of(&shown).Labels(), re.MatchString)
	}
	isExpected := o.Expect != nil && shown.Matches(o.Expect.MatchString)
	return !isExpected && slices.ContainsFunc(o.Known, matches)
}

// knownMessage is like known, for a failure of which only the message is left.
func (o *Options) knownMessage(message string) bool { return o.known(&event.Failure{Message: message}) }
