package module

import "go/types"

// A taint says what differs from run to run in a value.
type taint struct {
	aspect aspect

	// path leads from the value to the part that differs, and ends at the first nil.
	path [5]*types.Var
}

// An aspect is the way in which a value differs.
type aspect int

const (
	content  aspect = iota // the value itself
	sequence               // only the order of its elements
)

// element is the step from a slice, map or channel to its elements.
var element = types.NewVar(0, nil, "element", nil)

// isWhole reports whether the value itself differs, and not one of its parts.
func (t taint) isWhole() bool { return t.path[0] == nil }

// isTooDeep reports whether the part that differs is buried too deeply to be followed further.
func (t taint) isTooDeep() bool { return t.path[len(t.path)-1] != nil }

// isUnordered reports whether the value is a list that differs only in its order.
func (t taint) isUnordered() bool { return t.isWhole() && t.aspect == sequence }

// inside returns the taint of a value that holds a value with taint t in a field or an element.
func (t taint) inside(step *types.Var) taint {
	if step.Embedded() || t.isTooDeep() {
		return t // selectors skip embedded fields, so paths do too
	}
	copy(t.path[1:], t.path[:])
	t.path[0] = step
	return t
}

// part returns the taint of a field or an element, and whether that differs at all.
func (t taint) part(step *types.Var) (taint, bool) {
	switch {
	case step.Embedded():
		return t, true
	case t.isWhole():
		return t, t.aspect == content
	case t.path[0] != step:
		return t, false
	}
	rest := taint{aspect: t.aspect}
	copy(rest.path[:], t.path[1:])
	return rest, true
}

// field returns the innermost field on the path, with the taint of that field, or nil.
func (t taint) field() (field *types.Var, within taint) {
	for !t.isWhole() {
		step := t.path[0]
		t, _ = t.part(step)
		if step != element {
			field, within = step, t
		}
	}
	return field, within
}
