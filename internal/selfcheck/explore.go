package selfcheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// maxBefore is the most writes that precede the disturbed calls of a random plan.
const maxBefore = 6

// Explore draws the plans of a seed from a list of calls, and runs their trials. It returns an error if
// some call never succeeds.
func (l *Lab) Explore(calls []*Call) error {
	err := l.checkCalls(calls)
	if err != nil {
		return err
	}
	isWrite := func(c *Call) bool { return !c.IsRead }
	isRead := func(c *Call) bool { return c.IsRead }
	atomic := filter(calls, func(c *Call) bool { return !c.NotAtomic })
	writes := filter(calls, isWrite)
	main := writes[l.world.Sched.Seed()%uint64(len(writes))] // in turn, so that a short sweep misses none
	isMain := func(c *Call) bool { return c == main }
	near := func(slot string, suits func(*Call) bool) []func(*Call) bool {
		return []func(*Call) bool{suits, l.sharesWord(slot, main, calls)}
	}

	p := Plan{Reads: filter(calls, isRead)}
	for i := range l.hash("before") % (maxBefore + 1) {
		p.Before = append(p.Before, l.pick("write", i+1, calls, near(fmt.Sprint("write", i), isWrite)...)...)
	}

	rivals := []func(*Call) bool{isMain, isMain, isRead, isRead, isWrite, isWrite, isWrite, isWrite}
	p.Disturbed = l.pick("racing call", 1, atomic, isMain, isWrite)
	p.Disturbed = append(p.Disturbed, l.pick("racing call", 2, atomic, near("second", rivals[l.hash("second")%8])...)...)
	if third := l.hash("third") % 32; third < 8 {
		p.Disturbed = append(p.Disturbed, l.pick("racing call", 3, atomic, near("third", rivals[third])...)...)
	}
	if len(p.Disturbed) > 1 {
		l.race(p, []*kind{race, race, race, lastingRace}[l.hash("restart")%4])
	}

	victim := isMain
	if l.hash("victim")%5 == 0 {
		victim = isRead
	}
	p.Disturbed = l.pick("call with a fault", 1, calls, near("victim", victim)...)
	if p.Disturbed != nil {
		l.Fail(p)
	}
	return nil
}

// pick returns the call for the nth place of a role, or nothing if minimization has emptied that place. The
// preferences only rank the calls, so a saved failure gets its own even if the list has changed.
func (l *Lab) pick(role string, nth uint64, calls []*Call, preferences ...func(*Call) bool) []*Call {
	ranked := slices.SortedFunc(slices.Values(calls), func(a, b *Call) int {
		place := fmt.Sprint(role, nth)
		return cmp.Compare(l.hash(place, a.Name), l.hash(place, b.Name))
	})
	for _, prefers := range slices.Backward(preferences) {
		ranked = slices.Concat(filter(ranked, prefers), filter(ranked, func(c *Call) bool { return !prefers(c) }))
	}
	for _, c := range ranked {
		if l.keeps(fmt.Sprintf("%q as %s", c.Name, role), nth) {
			return []*Call{c}
		}
	}
	return nil
}

// sharesWord selects the calls that probably touch the same data as main: those with one word of its name.
// Each word that another call has gets an equal chance, and so does none.
func (l *Lab) sharesWord(slot string, main *Call, calls []*Call) func(*Call) bool {
	has := func(word string) func(*Call) bool {
		return func(c *Call) bool { return word == "" || slices.Contains(text.Words(c.Name), word) }
	}
	words := filter(text.Words(main.Name), func(word string) bool {
		n := len(filter(calls, has(word)))
		return 1 < n && n < len(calls)
	})
	words = append(slices.Concat(words, words), "")
	return has(words[l.hash("word", slot)%uint64(len(words))])
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}

// checkCalls returns an error unless each call succeeds in some state, since a service that refuses them agrees
// with itself. That is a property of the test, so few seeds check it.
func (l *Lab) checkCalls(calls []*Call) error {
	const everyNth = 16
	if !l.world.Thorough || l.world.Sched.Seed()%everyNth != 1 || !l.keeps("check of all calls, run", 1) {
		return nil
	}
	all := slices.Concat(l.Setup, calls)
	failures := map[*Call]string{}
	for _, c := range all {
		failures[c] = ""
	}
	for before := len(all) + 1; len(failures) < before && len(failures) > 0; {
		before = len(failures)
		l.tour(calls, failures)
	}
	if len(failures) == 0 || l.isOver() {
		return nil
	}
	l.world.Run.Calls = nil
	var lines []string
	for _, c := range slices.SortedFunc(maps.Keys(failures), func(a, b *Call) int { return slices.Index(all, a) - slices.Index(all, b) }) {
		lines = append(lines, fmt.Sprintf("%s: %s", c.Name, text.OneLine(failures[c])))
	}
	return fmt.Errorf("expected each call to succeed in some state, found %s that never did; correct them, "+
		"list the writes that they need, or accept that with dst.AllowMissed\n%s", text.Count(len(lines), "call"), strings.Join(lines, "\n"))
}

// tour goes through the writes twice, and tries the calls that have only failed before each and at the end.
func (l *Lab) tour(calls []*Call, failures map[*Call]string) {
	var made []*outcome
	l.reset(func() string {
		var names []string
		for _, o := range made {
			names = append(names, o.call.Name)
		}
		return "checking that each call succeeds, one at a time: " + strings.Join(names, "; ")
	})
	try := func(c *Call) {
		if l.isOver() {
			return
		}
		made = append(made, l.begin(c, len(made)+1, made))
		o := l.finish(made[len(made)-1])
		l.sleep(l.Pause)
		if _, isPending := failures[c]; isPending && o.failed() {
			failures[c] = o.Error
		} else {
			delete(failures, c)
		}
	}
	retry := func() {
		for _, c := range calls {
			if message, isPending := failures[c]; isPending && (c.IsRead || message != "") {
				try(c)
			}
		}
	}
	for _, c := range l.Setup {
		try(c)
	}
	for _, c := range slices.Concat(calls, calls) {
		if !c.IsRead && len(failures) > 0 {
			retry()
			try(c)
		}
	}
	retry()
}
