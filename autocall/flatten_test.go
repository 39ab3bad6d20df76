package autocall

import (
	"reflect"
	"testing"

	"github.com/dstkit/dst/internal/base/calls"
)

// A reference of the calibration file is replaced by any part with its origin, which must have its type.
func TestOriginsHaveOneType(t *testing.T) {
	result := struct {
		Labels map[string]string
		Rows   [][]string
	}{map[string]string{"a": "k0", "b]": "k1"}, [][]string{{"k0", "k1"}, {"k2"}}}
	var f flattener
	f.flatten(reflect.ValueOf(result), placeOf("v1", "Create"))
	types := map[string]reflect.Type{}
	for _, p := range f.parts {
		if !p.hasReference() {
			continue
		}
		if origin := originOf(calls.Value{Text: "Create", Path: p.reference.Path}); origin != p.origin {
			t.Errorf("%v has the origin %s, and in a file %s", p.reference, p.origin, origin)
		}
		if other, seen := types[p.origin]; seen && other != p.typ {
			t.Errorf("the origin %s has the types %v and %v", p.origin, other, p.typ)
		}
		types[p.origin] = p.typ
	}
}
