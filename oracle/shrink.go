package oracle

import (
	"cmp"
	"slices"
)

// readable is the number of operations that a report can show.
const readable = 64

func sortByCall(ops []op) {
	slices.SortFunc(ops, func(a, b op) int { return cmp.Compare(a.call, b.call) })
}

// weight returns the work of filtering operations and preparing them for a judge, in steps.
func weight(ops []op) (steps int) {
	for i := range ops {
		steps += 16 + len(ops[i].items)
	}
	return steps
}

// among returns a test for membership in a run of operations that are sorted by call.
func among(run []op) func(*op) bool {
	return func(o *op) bool { return run[0].call <= o.call && o.call <= run[len(run)-1].call }
}

// stillWrong returns operations that contradict each other without those that are gone, or nil.
// The judge gets a share of the budget, so that a hard case does not starve the later ones.
func (q question) stillWrong(ops []op, gone func(*op) bool, effort *budget) []op {
	if effort.steps <= 0 {
		return nil
	}
	rest := q.without(ops, gone)
	effort.steps -= weight(ops)/4 + weight(rest)
	if len(rest) == 0 || len(rest) == len(ops) {
		return nil
	}
	share := searchEffort/16 + weight(rest)
	left := budget{steps: share}
	v, core := q.judge(rest, &left)
	effort.steps -= share - left.steps
	switch {
	case v != wrong:
		return nil
	case core != nil:
		sortByCall(core)
		return core
	}
	return rest
}

// part looks for a window of the history that is wrong by itself: first around the call at which
// the search got stuck, then in each half, each quarter, and so on.
func (q question) part(stuck int64) []op {
	ops := q.ops
	effort := budget{steps: searchEffort/2 + 4*weight(ops)}
	window := func(from, to int) []op {
		inside := among(ops[max(from, 0):min(to, len(ops))])
		return q.stillWrong(ops, func(o *op) bool { return !inside(o) }, &effort)
	}
	at, _ := slices.BinarySearchFunc(ops, stuck, func(o op, call int64) int { return cmp.Compare(o.call, call) })
	for radius := 4; radius < len(ops); radius *= 4 {
		if core := window(at-radius, at+radius); core != nil {
			return core
		}
	}
	for size := len(ops) / 2; size > 1; size /= 2 {
		for from := 0; from < len(ops) && effort.steps > 0; from += (size + 1) / 2 {
			if core := window(from, from+size); core != nil {
				return core
			}
		}
	}
	return nil
}

// shrink removes operations that the contradiction does not need, until each one is needed or the
// budget is spent.
func (q question) shrink(ops []op) []op {
	sortByCall(ops)
	effort := budget{steps: searchEffort + 8*weight(ops)}
	for size := len(ops); effort.steps > 0; {
		smaller := false
		for from := 0; from < len(ops); {
			if rest := q.stillWrong(ops, among(ops[from:min(from+size, len(ops))]), &effort); rest != nil {
				ops, smaller = rest, true
			} else {
				from += size
			}
		}
		if size = min(size, len(ops)); size > 1 {
			size = (size + 1) / 2
		} else if !smaller {
			break
		}
	}
	return ops
}
