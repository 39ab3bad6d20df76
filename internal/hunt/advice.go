package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// advise says what the hunt has guessed and what it has left out, and sets the one command that
// pins the former and includes the latter.
func (r *Result) advise() {
	s := r.settings
	pinned, next := r.reportGuesses(), r.reportObstacles()
	more := len(next) > 0
	r.reportUnused()
	if names := withheld(r.tests); len(names) > 0 {
		r.notice("the tests read variables that are set here, but get them only with -env: %s", text.List(abridged(names)))
		s.Env, more = slices.Concat(s.Env, names), true
	}
	if len(r.tagged) > 0 {
		r.reportTagged()
		others := slices.DeleteFunc(slices.Clone(s.Flags), func(f gocmd.Flag) bool { return f.Name == "tags" })
		s.Flags, more = append(others, gocmd.Flag{Name: "tags", Value: r.tagged[0].value, Build: true}), true
	}
	s, err := unite(slices.Concat(pinned, next)).apply(s)
	switch {
	case err != nil: // the ports of two guesses collide
		return
	case more:
		r.purpose = "To run what was left out:"
	case len(pinned) > 0:
		r.purpose = "To pin these guesses:"
	default:
		return
	}
	r.Next = printable(s.whole())
}

func (r *Result) lastAdvice() string { return r.purpose + "\n    " + r.Next }

// reportGuesses says what the hunt has provided, and returns the guesses.
func (r *Result) reportGuesses() (guesses []guess) {
	for _, t := range r.tests {
		if t.guess != nil && t.covered == nil {
			guesses = append(guesses, t.guess)
		}
	}
	if len(guesses) > 0 {
		r.warnings = append(r.warnings, printable(fmt.Sprintf("For %s that could not run otherwise, the hunt %s.",
			text.Count(len(guesses), "test"), guess(nil).plus(slices.Concat(guesses...)...).describe(r.settings.With))))
	}
	r.noticeTests("tests that fail with a guess are skipped without it, as under -with none", (*Test).failsOnlyWithGuess)
	r.noticeTests("failing tests got one database for several variables; if they need separate ones, set those with -env",
		func(t *Test) bool { return len(t.failures) > 0 && t.guess.sharesDatabase() })
	return guesses
}

// reportObstacles says why tests still lack a server or its tables. It returns the guesses that will
// work once their servers are installed.
func (r *Result) reportObstacles() (wanted []guess) {
	const most = 3
	var sentences []string
	for _, t := range r.tests {
		if t.search == nil || !t.lacking() || r.interrupted {
			continue
		}
		for _, kind := range customary.Servers {
			if len(t.failed) > 0 && t.made(wire.Undefined, kind) && !t.pkg.settings.With.server(kind).HasSchema() && !t.needsOthers() {
				sentences = extend(sentences, []string{fmt.Sprintf(
					"tests lacked tables in %s, and the hunt found no schema that helps; name it with migrations=, schema= or setup= in -with", kind.Title())})
			}
		}
		for _, o := range t.search.obstacles {
			reason := text.Shorten(text.FirstLine(o.err.Error()), longestReason)
			doubtful := slices.ContainsFunc(o.guess, func(a addition) bool { return a.doubtful && !slices.Contains(t.guess, a) })
			switch last := o.guess[len(o.guess)-1]; {
			case o.uninstalled() && (!doubtful || len(t.notes.Unserved) > 0):
				if sentences = extend(sentences, []string{"tests may need a server that is not installed: " + reason}); !doubtful {
					wanted = append(wanted, o.guess)
				}
			case last.schema != schema{} && !t.guess.hasSchema():
				sentences = extend(sentences, []string{"cannot create tables with " + last.schema.value + ": " + reason})
			}
		}
	}
	for _, sentence := range sentences[:min(len(sentences), most)] {
		r.notice("%s", sentence)
	}
	return wanted
}

// needsOthers reports whether a test passes after other tests.
func (t *Test) needsOthers() bool {
	return slices.ContainsFunc(t.failures, func(c *tally) bool { return c.Needs != nil })
}

// notices returns the remarks of the text report, for JSON.
func (r *Result) notices() []string {
	list := slices.Concat(r.settings.Notices, r.warnings)
	if r.Next != "" {
		list = append(list, r.lastAdvice())
	}
	return list
}

const longestReason = 400 // bytes

// reportUnused names the servers of -with to which no test has connected.
func (r *Result) reportUnused() {
	if r.interrupted || !slices.ContainsFunc(r.tests, func(t *Test) bool { return t.ran > 0 }) {
		return
	}
	var unused []string
	for _, s := range r.settings.With.Servers {
		if !slices.ContainsFunc(r.tests, func(t *Test) bool {
			return slices.ContainsFunc(t.notes.Contacts, func(c wire.Contact) bool { return c.Server == s.Host })
		}) {
			unused = append(unused, s.Host)
		}
	}
	if len(unused) > 0 {
		r.notice("no test connected to %s, which -with names", text.List(unused))
	}
}

// reportTagged names the test files that need more build tags.
func (r *Result) reportTagged() {
	var parts []string
	for _, g := range r.tagged {
		files := g.files[0] + " needs"
		if n := len(g.files) - 1; n > 0 {
			files = fmt.Sprintf("%s and %s need", g.files[0], text.Count(n, "more file"))
		}
		parts = append(parts, files+" -tags "+g.tags)
	}
	r.notice("tests were not built: %s", strings.Join(abridged(parts), "; "))
}
