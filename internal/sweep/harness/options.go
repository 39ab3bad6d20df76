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

	Expect *regexp.Regexp // the failure that some seed must have, or nil
	Known  *Patterns      // failures that do not fail the test
	Replay *saved.Failure // runs in place of the default seeds, or nil

	// These fields are for a tool that supplies the test itself, such as dst hunt.
	Hooks *trial.Hooks     // of every run, or nil
	Tool  report.Presenter // if set, the test prints no reports, and neither saves nor replays failures
}

func (o *Options) options() *Options { return o }

// Option converts a function that edits Options to a dst.Option, whose parameter embeds them. A tool
// can so pass settings to dst.Run that package dst does not export.
func Option[O ~func(C), C interface{ options() *Options }](edit func(*Options)) O {
	return func(c C) { edit(c.options()) }
}

// Patterns is an immutable list, and nil is the empty one. Unlike a slice, it keeps [Options] comparable.
type Patterns struct {
	first *regexp.Regexp
	rest  *Patterns
}

// With returns a list that also has re.
func (p *Patterns) With(re *regexp.Regexp) *Patterns { return &Patterns{re, p} }

func (p *Patterns) any(matches func(*regexp.Regexp) bool) bool {
	return p != nil && (matches(p.first) || p.rest.any(matches))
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
	return !isExpected && o.Known.any(matches)
}

// knownMessage is like known, for a failure of which only the message is left.
func (o *Options) knownMessage(message string) bool { return o.known(&event.Failure{Message: message}) }
