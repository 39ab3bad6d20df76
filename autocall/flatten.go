package autocall

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
)

// These bounds keep a large result from slowing down the run.
const (
	mostValues     = 400
	longestText    = 1024
	pooledElements = 3
)

// A part is a piece of a result, an argument or an example that a later call may use.
type part struct {
	place
	typ reflect.Type

	// Each call builds a copy from the literal. A value that has none, such as a time.Time, is shared.
	literal calls.Value
	shared  reflect.Value
}

// A place says where a part was found.
type place struct {
	reference calls.Value // or the zero Value if no expression selects the part
	origin    string      // like the reference, with the method for the variable and with empty indexes
	field     string      // the nearest that holds the part, or ""
	isSpare   bool        // it is too far down a list to be worth a place in the pools
}

func placeOf(variable, method string) place {
	return place{reference: calls.Value{Kind: calls.Reference, Text: variable}, origin: method}
}

func (p place) hasReference() bool { return p.reference.Kind == calls.Reference }

func (p place) inField(name string) place {
	p.reference.Path += "." + name
	p.origin += "." + name
	p.field = name
	return p
}

func (p place) at(index string, position int) place {
	p.reference.Path += "[" + index + "]"
	p.origin += "[]"
	p.isSpare = p.isSpare || position >= pooledElements
	return p
}

func (p place) withoutReference() place { return place{field: p.field, isSpare: p.isSpare} }

// A flattener turns Go values into literals, and collects their parts.
type flattener struct {
	// mayHold reports whether a literal can name a type that an interface holds.
	mayHold func(reflect.Type) bool

	parts  []part
	values int
}

// flatten returns an expression for v, or false if there is none.
func (f *flattener) flatten(v reflect.Value, at place) (calls.Value, bool) {
	f.values++
	if f.values > mostValues {
		return calls.Value{}, false
	}
	p := part{place: at, typ: v.Type()}
	literal, ok := f.literal(v, at)
	switch {
	case ok:
		p.literal = literal
	case at.hasReference() && !v.IsZero() && isShared(v.Type()):
		p.literal = at.reference
		p.shared = v
	default:
		return calls.Value{}, false
	}
	if p.shared.IsValid() || !at.isSpare && !v.IsZero() && v.Kind() != reflect.Bool {
		f.parts = append(f.parts, p)
	}
	return p.literal, true
}

// isShared reports whether the values of a type have no literals, and are not copied.
func isShared(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return isOpaque(t) || t.Kind() == reflect.Func
}

func (f *flattener) literal(v reflect.Value, at place) (calls.Value, bool) {
	t := v.Type()
	switch kind := t.Kind(); {
	case kind == reflect.Interface && !v.IsNil() && f.mayHold(v.Elem().Type()):
		held, ok := f.flatten(v.Elem(), at.withoutReference())
		return typed(v.Elem().Type(), held), ok
	case isShared(t), kind == reflect.Pointer && v.IsNil():
		return calls.Value{}, false
	case kind == reflect.Pointer && t.Elem().Kind() == reflect.Struct:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: f.fields(v.Elem(), at)}, true
	case kind == reflect.Pointer:
		target, ok := f.flatten(v.Elem(), at.withoutReference())
		return function(calls.New, typed(t.Elem(), target)), ok
	case kind == reflect.Struct:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: f.fields(v, at)}, true
	case isBytes(t):
		return function(typeName(t), quoted(string(v.Bytes()))), v.Len() <= longestText
	case kind == reflect.Slice, kind == reflect.Array:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: f.elements(v, at)}, true
	case kind == reflect.Map:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: f.entries(v, at)}, true
	}
	return scalar(v)
}

func (f *flattener) fields(v reflect.Value, at place) []calls.Value {
	var list []calls.Value
	choices, _ := choicesOf(v.Type()) // only a request has to be filled
	for _, field := range fieldsIn(choices) {
		value, isSet := getField(v, field)
		if !isSet {
			continue
		}
		if e, ok := f.flatten(value, at.inField(field.Name)); ok {
			list = append(list, keyed(field.Name, e))
		}
	}
	return list
}

func (f *flattener) elements(v reflect.Value, at place) []calls.Value {
	var list []calls.Value
	for i := range min(v.Len(), mostValues) {
		if e, ok := f.flatten(v.Index(i), at.at(strconv.Itoa(i), i)); ok {
			list = append(list, e)
		}
	}
	return list
}

func (f *flattener) entries(v reflect.Value, at place) []calls.Value {
	keys := map[string]reflect.Value{}
	for key := range v.Seq() {
		if literal, ok := scalar(key); ok {
			keys[literal.Text] = key
		}
	}
	var list []calls.Value
	for i, key := range slices.Sorted(maps.Keys(keys)) {
		f.flatten(keys[key], at.at(key, i).withoutReference())
		if e, ok := f.flatten(v.MapIndex(keys[key]), at.at(key, i)); ok {
			list = append(list, keyed(key, e))
		}
	}
	return list
}

func scalar(v reflect.Value) (calls.Value, bool) {
	switch {
	case v.Kind() == reflect.String:
		return quoted(v.String()), v.Len() <= longestText
	case v.Kind() == reflect.Bool:
		return calls.Value{Text: strconv.FormatBool(v.Bool())}, true
	case v.CanInt():
		return number(v.Int()), true
	case v.CanUint():
		return calls.Value{Text: strconv.FormatUint(v.Uint(), 10)}, true
	case v.CanFloat():
		x := v.Float()
		return calls.Value{Text: strconv.FormatFloat(x, 'g', -1, 64)}, !math.IsNaN(x) && !math.IsInf(x, 0)
	}
	return calls.Value{}, false
}

func isBytes(t reflect.Type) bool { return t.Kind() == reflect.Slice && t.ConvertibleTo(bytesType) }

func quoted(s string) calls.Value { return calls.Value{Text: strconv.Quote(s)} }

func number(n int64) calls.Value { return calls.Value{Text: strconv.FormatInt(n, 10)} }

func function(name string, args ...calls.Value) calls.Value {
	return calls.Value{Kind: calls.Function, Text: name, Elements: args}
}

func keyed(key string, v calls.Value) calls.Value {
	v.Key = key
	return v
}

// typed returns an expression that has a type even where nothing else implies it.
func typed(t reflect.Type, v calls.Value) calls.Value {
	if v.Kind != calls.Literal || t == defaultType(v.Text) {
		return v
	}
	return function(typeName(t), v)
}

// defaultType returns the type that a literal has in an interface.
func defaultType(literal string) reflect.Type {
	switch {
	case strings.ContainsAny(literal, "\"`"):
		return stringType
	case literal == "true" || literal == "false":
		return reflect.TypeFor[bool]()
	case strings.ContainsAny(literal, ".e"):
		return reflect.TypeFor[float64]()
	}
	return reflect.TypeFor[int]()
}
