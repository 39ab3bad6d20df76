package selfcheck

import (
	"cmp"
	"fmt"
	"slices"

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

	rivals := []func(*Call) bool{isMain, isRead, isWrite, isWrite}
	rival := func(slot string) []func(*Call) bool { return near(slot, rivals[l.hash(slot)%uint64(len(rivals))]) }
	p.Disturbed = l.pick("racing call", 1, atomic, isMain, isWrite)
	p.Disturbed = append(p.Disturbed, l.pick("racing call", 2, atomic, rival("second")...)...)
	if l.oneIn(4, "three calls") {
		p.Disturbed = append(p.Disturbed, l.pick("racing call", 3, atomic, rival("third")...)...)
	}
	kind := race
	if l.oneIn(4, "restart") {
		kind = lastingRace
	}
	if len(p.Disturbed) > 1 {
		l.race(p, kind)
	}

	victim := isMain
	if l.oneIn(5, "fault in a read") {
		victim = isRead
	}
	p.Disturbed = l.pick("call with a fault", 1, calls, near("victim", victim)...)
	if p.Disturbed != nil {
		l.Fail(p)
	}
	return nil
}

func (l *Lab) oneIn(n uint64, choice string) bool { return l.hash(choice)%n == 0 }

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
// Each word that only some calls have gets an equal chance, and any call at all gets half of that.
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
