package effect

import (
	"go/types"
	"slices"
)

// SetsDeadline reports whether fn takes a time only to give up waiting at it.
func SetsDeadline(fn *types.Func) bool {
	if fn.Pkg() != nil && fn.Pkg().Path() == "context" {
		return slices.Contains([]string{"WithDeadline", "WithDeadlineCause"}, fn.Name())
	}
	isMethod := fn.Signature().Recv() != nil
	return isMethod && slices.Contains([]string{"SetDeadline", "SetReadDeadline", "SetWriteDeadline"}, fn.Name())
}

// IsData reports whether t is plain data, such as an ID or a time, and not an object that does
// things, such as a client or a counter.
func IsData(t types.Type) bool {
	switch t := t.Underlying().(type) {
	case *types.Basic, *types.Array, *types.Slice, *types.Map, *types.Struct:
		return true
	case *types.Pointer:
		fields, ok := t.Elem().Underlying().(*types.Struct)
		if !ok {
			return true
		}
		exported := 0
		for field := range fields.Fields() {
			if !field.Exported() {
				continue
			}
			if _, basic := field.Type().Underlying().(*types.Basic); !basic {
				return false
			}
			exported++
		}
		return exported > 0
	}
	return false
}
