package judge

import (
	"slices"
	"strconv"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Difference is how the facts of a trial differ from the expected ones.
type Difference struct{ Lacking, Extra []Fact }

// Compare compares the changes of a trial with those of a clean run.
func (m Mask) Compare(want, got []wire.Change) Difference {
	return difference(m.Facts(want), m.Facts(got))
}

func difference(want, got []Fact) Difference {
	rest := func(a, b []Fact) (list []Fact) {
		count := map[string]int{}
		for _, f := range b {
			count[f.identity]++
		}
		for _, f := range a {
			if count[f.identity]--; count[f.identity] < 0 {
				list = append(list, f)
			}
		}
		return list
	}
	return Difference{rest(want, got), rest(got, want)}
}

// Len returns the number of facts that differ.
func (d Difference) Len() int { return len(d.Lacking) + len(d.Extra) }

// essential returns the number of facts that differ, and that no rule sets aside.
func (d Difference) essential() int {
	return len(slices.DeleteFunc(d.All(), func(f Fact) bool { return f.rule != nil }))
}

// All returns the facts that differ.
func (d Difference) All() []Fact { return slices.Concat(d.Lacking, d.Extra) }

// Subjects returns the tables, columns and calls that differ, in sorted order. It leaves out the columns
// of a row that should not exist, or that is missing.
func (d Difference) Subjects() (list []string) {
	deleted := map[[2]string]bool{}
	for _, f := range d.All() {
		if f.Op == wire.Delete {
			deleted[[2]string{f.Table, f.Key}] = true
		}
	}
	for _, f := range d.All() {
		isOfDeleted := f.Op == wire.Update && deleted[[2]string{f.Table, f.Key}]
		if f.Subject != "" && !isOfDeleted {
			list = append(list, f.Subject)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Omits reports whether an expected change has not happened at all, even with another value.
func (d Difference) Omits() bool {
	changed := map[[2]string]bool{}
	for _, f := range d.Extra {
		changed[[2]string{f.Subject, f.Key}] = true
	}
	return slices.ContainsFunc(d.Lacking, func(f Fact) bool { return f.Op == wire.Delete || !changed[[2]string{f.Subject, f.Key}] })
}

// Renumbers reports whether the only difference is a number in a new row that is too small by one, as
// when two rows get the same position in a list.
func (d Difference) Renumbers() bool {
	if len(d.Lacking) != 1 || len(d.Extra) != 1 || d.Extra[0].Op != wire.Insert {
		return false
	}
	want := answer.Minus(d.Lacking[0].leaves, d.Extra[0].leaves)
	got := answer.Minus(d.Extra[0].leaves, d.Lacking[0].leaves)
	if len(want) != 1 || len(got) != 1 {
		return false
	}
	number, err := strconv.Atoi(got[0].value)
	return err == nil && want[0] == leaf{got[0].path, strconv.Itoa(number + 1)}
}

// FirstMessage identifies the first extra message by its host and path or its subject, or returns "".
func (d Difference) FirstMessage() string {
	i := slices.IndexFunc(d.Extra, Fact.isMessage)
	if i < 0 {
		return ""
	}
	return point.Mask(d.Extra[i].describe("", slices.DeleteFunc(slices.Clone(d.Extra[i].leaves), func(l leaf) bool {
		return l.path != wire.CallTarget && l.path != wire.MailSubject
	})))
}

// Sentences describes the lacking and the extra facts. Of a new row that resembles one on the other
// side, it shows only the columns that differ.
func (d Difference) Sentences() (expected, found []string) {
	const nearby = 20 // both sides are sorted, and comparing all pairs would take quadratic time
	describe := func(facts, others []Fact) (list []string) {
		for i, f := range facts {
			shown, prefix := f.leaves, ""
			for _, g := range others[min(max(0, i-nearby), len(others)):min(i+nearby, len(others))] {
				if rest := answer.Minus(f.leaves, g.leaves); g.Op == f.Op && g.Table == f.Table && len(rest) > 0 && len(rest) < len(shown) {
					shown, prefix = rest, "… "
				}
			}
			list = append(list, f.describe(prefix, shown))
		}
		return list
	}
	return describe(d.Lacking, d.Extra), describe(d.Extra, d.Lacking)
}
