package hunt

import (
	"errors"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/installed"
)

// mostAttempts bounds the guesses that are tried for one test. Most of them take milliseconds, since
// a server boots only when the test connects to it.
const mostAttempts = 16

// A search looks for what a test lacks. Nothing in a hunt reaches the real machine, so it simply tries
// guesses: for each, the test starts again in a variant of its package, under the first seed.
//
// It depends only on the test's own runs, so every hunt makes the same guesses.
type search struct {
	plain     Test       // as it was without a guess
	best      Test       // the state in which it has got furthest
	parent    *Test      // the state from which the current guess was made
	pending   []proposal // the next one first
	tried     []string
	obstacles []obstacle
	checking  bool // the test runs its other seeds without a guess, before it may take the best one
	settled   bool
}

// A proposal is a guess, and the state that has suggested it.
type proposal struct {
	guess  guess
	parent *Test
}

// An obstacle is why a guess could not be tried.
type obstacle struct {
	guess guess
	err   error
}

// uninstalled reports whether the obstacle is a server that is not installed.
func (o obstacle) uninstalled() bool {
	_, ok := errors.AsType[*installed.NotFoundError](o.err)
	return ok
}

// searching reports whether the test may yet move to another variant of its package.
func (t *Test) searching() bool {
	if t.search == nil {
		return t.pkg.project != nil && t.covered == nil && !t.over && t.lacking()
	}
	return !t.search.settled
}

// decided reports whether a test has had enough seeds to tell a lasting failure from a flaky one. A
// guess could hide the latter, as when the test races with a server of its own.
func (t *Test) decided() bool {
	return t.over || t.ran > 0 && len(t.failed) == 0 || t.ran >= fewest
}

// advance takes the next step of a test's search, if one is due after a turn.
func (t *Test) advance() {
	switch s := t.search; {
	case s == nil && t.pkg.project != nil && t.covered == nil && t.decided():
		if t.search = (&search{plain: *t, best: *t}); t.lacking() && t.lost == "" {
			t.search.expand(new(*t))
		}
		t.tryNext()
	case s == nil || s.settled:
	case s.checking && (t.over || !t.lacking()):
		if slices.Compare(t.progress(), s.best.progress()) >= 0 {
			s.best = *t
		}
		s.checking = false
		t.settle()
	case !s.checking && (t.ran > 0 || t.over):
		s.judge(new(*t))
		t.tryNext()
	}
}

// judge compares the result of a guess with the earlier ones, and plans further guesses.
func (s *search) judge(t *Test) {
	if err := t.pkg.ready(); err != nil {
		s.obstacles = append(s.obstacles, obstacle{t.guess, err})
		return
	}
	if t.lost != "" {
		return
	}
	proven := t.provesGuess()
	better := proven && slices.Compare(t.progress(), s.best.progress()) > 0 && !t.breaks(&s.plain)
	if better {
		s.best, s.pending = *t, nil
	}
	// A guess that has not helped yet may have led the test to the next thing that it lacks.
	dialsMore := len(extend(slices.Clone(s.parent.notes.Unserved), t.notes.Unserved)) > len(s.parent.notes.Unserved)
	if better || dialsMore || t.outcome() != s.parent.outcome() && (proven || len(t.notes.Contacts) == 0) {
		s.expand(t)
	}
}

// expand plans the guesses that a state suggests, before the older ones.
func (s *search) expand(t *Test) {
	var proposals []proposal
	for _, g := range s.plain.pkg.project().additions(t) {
		proposals = append(proposals, proposal{t.guess.plus(g...), t})
	}
	s.pending = append(proposals, s.pending...)
}

// tryNext starts the test again with the next guess, or ends the search.
func (t *Test) tryNext() {
	s := t.search
	for len(s.pending) > 0 && len(s.tried) < mostAttempts && s.best.lacking() {
		next := s.pending[0]
		s.pending = s.pending[1:]
		v := s.plain.pkg.variant(next.guess)
		if key := v.settings.key(); key != next.parent.pkg.settings.key() && !slices.Contains(s.tried, key) {
			s.tried, s.parent = append(s.tried, key), next.parent
			t.become(Test{pkg: v, guess: next.guess, name: t.name, pattern: t.pattern, skip: t.skip})
			return
		}
	}
	// A variable or a file may merely change the odds of a flaky test, as one that sets the number of
	// workers does. A test that speaks to a server plainly needs it.
	spoke := slices.ContainsFunc(s.best.notes.Contacts, func(c wire.Contact) bool { return c.Kind == wire.Addressed })
	if s.checking = s.best.guess != nil && len(s.plain.failed) > 0 && !s.plain.over && !spoke; s.checking {
		t.become(s.plain)
	} else {
		t.settle()
	}
}

// settle ends the search of a test, if it has one.
func (t *Test) settle() {
	if s := t.search; s != nil && !s.settled {
		if s.settled = true; !s.checking {
			t.become(s.best)
		}
	}
}

// failsOnlyWithGuess reports whether the test always fails with its guess, and is skipped without it.
func (t *Test) failsOnlyWithGuess() bool {
	lasting := func(c *tally) bool { return c.always && c.Needs == nil }
	return t.guess != nil && len(t.search.plain.failed) == 0 && slices.ContainsFunc(t.failures, lasting)
}

// become gives the test another state, but keeps its search.
func (t *Test) become(state Test) {
	state.search = t.search
	*t = state
}

// provesGuess reports whether the test has spoken to a server wherever its guess was doubtful.
func (t *Test) provesGuess() bool {
	return !slices.ContainsFunc(t.guess, func(a addition) bool {
		return a.doubtful && !slices.ContainsFunc(t.notes.Contacts, func(c wire.Contact) bool {
			return c.Kind == wire.Addressed && (a.server == "" || c.Server == t.pkg.settings.With.server(a.server).Host) &&
				(a.port == 0 || a.port == a.server.Port() || a.port == c.Port)
		})
	})
}

// progress returns numbers that grow as a test gets further, the most important first.
func (t *Test) progress() []int {
	var passed, reached, fitting int
	for _, n := range t.cases {
		passed += int(min(n.passed, 1))
	}
	for _, kind := range customary.Servers {
		if t.made(wire.Connected, kind) {
			reached++
			if !t.made(wire.Undefined, kind) && !t.made(wire.Duplicate, kind) {
				fitting++
			}
		}
	}
	return []int{passed, reached, fitting}
}

// breaks reports whether the test fails in a case that has passed in another state.
func (t *Test) breaks(other *Test) bool {
	return slices.ContainsFunc(t.failed, func(s sample) bool { return s.Name != t.name && other.cases[s.Name].passed > 0 })
}

// outcome identifies how a test has ended: by its first failure, or else by the variables that it lacks.
func (t *Test) outcome() string {
	if len(t.failed) > 0 {
		return t.failed[0].Failure.Message
	}
	return strings.Join(t.unset, " ")
}
