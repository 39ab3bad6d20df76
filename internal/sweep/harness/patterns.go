package harness

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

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
func (o *Options) known(message string) bool {
	matches := func(re *regexp.Regexp) bool { return re != nil && re.MatchString(message) }
	return !matches(o.Expect) && o.Known.any(matches)
}

// knownOrIn is like known, and also accepts the failures of [trial.Mode.Ignore].
func (o *Options) knownOrIn(ignore string) func(message string) bool {
	gists := slices.Collect(strings.Lines(ignore))
	return func(message string) bool {
		return o.known(message) || len(gists) > 0 && slices.Contains(gists, event.Gist(message)+"\n")
	}
}
