package requests

import (
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/requests/wire"
)

// helpers are the lines that send whatever statement their callers pass, as a service's own wrapper of
// database/sql does. They say nothing about a statement, so its stack starts at the first other line.
type helpers map[event.Frame]bool

// findHelpers returns the lines that have sent different statements for different callers.
func findHelpers(list []*Request) helpers {
	const maxDepth = 4
	found := helpers{}
	for range maxDepth {
		sent := map[event.Frame]map[event.Frame]map[string]bool{} // by line and caller
		for _, r := range list {
			for i := 0; r.Clean != nil && i < len(r.Clean.Steps); i++ {
				step := r.Clean.Steps[i]
				stack := found.skip(step.Stack)
				if len(stack) < 2 || step.Tables == nil { // such as COMMIT
					continue
				}
				if sent[stack[0]] == nil {
					sent[stack[0]] = map[event.Frame]map[string]bool{}
				}
				if sent[stack[0]][stack[1]] == nil {
					sent[stack[0]][stack[1]] = map[string]bool{}
				}
				sent[stack[0]][stack[1]][point.Mask(step.SQL)] = true
			}
		}
		for line, byCaller := range sent {
			sets := slices.Collect(maps.Values(byCaller)) //dst:ignore mapiter it only matters whether all are equal
			found[line] = slices.ContainsFunc(sets, func(set map[string]bool) bool { return !maps.Equal(set, sets[0]) })
		}
	}
	return found
}

func (h helpers) skip(stack []event.Frame) []event.Frame {
	for len(stack) > 1 && h[stack[0]] {
		stack = stack[1:]
	}
	return stack
}

// trim removes the helpers from the stacks of an outcome's steps.
func (h helpers) trim(o *wire.Outcome) {
	for i := range o.Steps {
		o.Steps[i].Stack = h.skip(o.Steps[i].Stack)
	}
}
