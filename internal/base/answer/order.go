package answer

import (
	"slices"
	"time"
)

// A Span is what a client knows about the timing of a call.
type Span struct {
	Start, End time.Duration
	Failed     bool // so it may have had no effect, or one after its end
}

// Orders returns the sequential orders that may explain some calls, as lists of their indexes. A call that has
// succeeded precedes those that began after its end, and one that has failed may be absent. The orders with all
// calls come first.
func Orders(calls []Span) (orders [][]int) {
	sets := [][]int{nil}
	for i, c := range calls {
		var with [][]int
		for _, set := range sets {
			with = append(with, append(slices.Clone(set), i))
		}
		if c.Failed {
			with = append(with, sets...)
		}
		sets = with
	}
	var extend func(order, rest []int)
	extend = func(order, rest []int) {
		if len(rest) == 0 {
			orders = append(orders, order)
		}
		for n, next := range rest {
			precedesNext := func(i int) bool { return !calls[i].Failed && calls[i].End < calls[next].Start }
			if !slices.ContainsFunc(rest, precedesNext) {
				extend(append(slices.Clone(order), next), slices.Delete(slices.Clone(rest), n, n+1))
			}
		}
	}
	for _, set := range sets {
		extend(nil, set)
	}
	return orders
}
