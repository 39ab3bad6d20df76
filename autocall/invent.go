package autocall

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
)

var durationType = reflect.TypeFor[time.Duration]()

// deepest bounds the nesting of invented values, whose types may be recursive.
const deepest = 8

// An inventor makes the arguments of one call. It is used in kernel context.
type inventor struct {
	*surface
	pools   *pools
	objects []*object // that the call may use
	rand    *rand.Rand

	fill      float64 // the chance that a field of a new struct is set
	mutation  float64 // the chance that a part of an example is changed
	isCareful bool    // strings keep their classes, and nothing else changes
}

// A slot is where a value is needed.
type slot struct {
	typ   reflect.Type
	field string // the nearest that holds it, or ""
	depth int
}

func (s slot) element(t reflect.Type) slot { return slot{typ: t, field: s.field, depth: s.depth + 1} }

func (s slot) inField(f reflect.StructField) slot {
	return slot{typ: f.Type, field: f.Name, depth: s.depth + 1}
}

// of returns the slot of an element in a composite value of a type.
func (s slot) of(composite reflect.Type, element calls.Value) slot {
	if composite.Kind() != reflect.Struct {
		return s.element(composite.Elem())
	}
	f, _ := fieldOf(composite, element.Key)
	return s.inField(f)
}

// compositeType returns the struct, slice, array or map that a composite value in a slot has.
func (s *surface) compositeType(at slot, v calls.Value) reflect.Type {
	t := at.typ
	if t.Kind() == reflect.Interface {
		t = s.types[v.Text]
	}
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

func (in *inventor) chance(p float64) bool { return in.rand.Float64() < p }

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// invent returns a value, or false if the type has none. It is never nil, which no caller would pass.
func (in *inventor) invent(s slot) (calls.Value, bool) {
	if s.depth > deepest {
		return calls.Value{}, false
	}
	if v, ok := in.fromPools(s); ok {
		return v, true
	}
	if v, ok := in.fromSuppliers(s); ok {
		return v, true
	}
	t := s.typ
	switch kind := t.Kind(); {
	case kind == reflect.Interface:
		return in.held(s)
	case isShared(t):
		return in.draw(in.pools.byType[t])
	case kind == reflect.Pointer && t.Elem().Kind() == reflect.Struct:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: in.fields(s.element(t.Elem()))}, true
	case kind == reflect.Pointer:
		target, ok := in.invent(s.element(t.Elem()))
		return function(calls.New, typed(t.Elem(), target)), ok
	case kind == reflect.Struct:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: in.fields(s)}, true
	case isBytes(t) && in.chance(0.15):
		return function(typeName(t), in.longText()), true
	case isBytes(t):
		return function(typeName(t), in.text()), true
	case kind == reflect.String && in.chance(0.02):
		return in.longText(), true
	case kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		return calls.Value{Kind: calls.Composite, Text: literalName(t), Elements: in.elements(s)}, true
	}
	if t.PkgPath() == "" && s.field != "" && reflect.Zero(t).CanInt() && in.chance(0.05) {
		return number(-1), true // a request may have any number, but a caller rarely passes this one
	}
	return in.scalar(t)
}

// fromPools prefers the values of a field of the same name. Plain strings and numbers of other fields
// rarely fit.
func (in *inventor) fromPools(s slot) (calls.Value, bool) {
	byType := 0.5
	if isPlain(s.typ) && s.field != "" {
		byType = 0.15
	}
	v, ok := in.draw(in.pools.byField[keyOf(s.typ, s.field)])
	if !ok || !in.chance(0.7) {
		v, ok = in.draw(in.pools.byType[s.typ])
		ok = ok && in.chance(byType)
	}
	if !ok {
		return v, false
	}
	return in.vary(s, v)
}

func (in *inventor) draw(p *pool) (calls.Value, bool) {
	switch {
	case p == nil:
		return calls.Value{}, false
	case len(p.latest) == 0 || len(p.examples) > 0 && in.chance(0.5):
		return pick(in.rand, p.examples...), true
	}
	return pick(in.rand, p.latest...), true
}

// fromSuppliers returns an open object, or the result of a function among the examples.
func (in *inventor) fromSuppliers(s slot) (calls.Value, bool) {
	fits := func(t reflect.Type) bool {
		return t == s.typ || s.typ.Kind() == reflect.Interface && s.typ.NumMethod() > 0 && t.Implements(s.typ)
	}
	objects := slices.DeleteFunc(slices.Clone(in.objects), func(o *object) bool { return !fits(o.value.Type()) })
	if len(objects) > 0 {
		return calls.Value{Kind: calls.Reference, Text: pick(in.rand, objects...).variable}, true
	}
	makers := slices.DeleteFunc(slices.Clone(in.makers), func(m maker) bool { return !fits(m.result()) })
	if len(makers) == 0 {
		return calls.Value{}, false
	}
	m := pick(in.rand, makers...)
	v := function(m.name)
	for i, parameter := range slices.Collect(m.f.Type().Ins()) {
		if m.f.Type().IsVariadic() && i == m.f.Type().NumIn()-1 {
			parameter = parameter.Elem()
		}
		arg, ok := in.invent(slot{typ: parameter, depth: s.depth + 1})
		if !ok {
			return v, false
		}
		v.Elements = append(v.Elements, arg)
	}
	return v, true
}

// held returns a value for an interface: a case of a oneof, an example, or a plain value.
func (in *inventor) held(s slot) (calls.Value, bool) {
	if wrappers := in.oneofs[s.typ]; len(wrappers) > 0 {
		wrapper := pick(in.rand, wrappers...)
		field := wrapper.Elem().Field(0)
		v, ok := in.invent(s.inField(field))
		return calls.Value{Kind: calls.Composite, Text: literalName(wrapper), Elements: []calls.Value{keyed(field.Name, v)}}, ok
	}
	if s.typ.NumMethod() == 0 {
		t := pick(in.rand, stringType, stringType, bytesType, reflect.TypeFor[int](), reflect.TypeFor[map[string]any](), reflect.TypeFor[[]any]())
		return in.invent(s.element(t))
	}
	examples := slices.DeleteFunc(slices.Clone(in.pools.held), func(p part) bool {
		return !p.typ.Implements(s.typ) || !p.shared.IsValid() && in.types[literalName(p.typ)] == nil
	})
	if len(examples) == 0 {
		return in.draw(in.pools.byType[s.typ])
	}
	example := pick(in.rand, examples...)
	return in.vary(s, typed(example.typ, example.literal))
}

func (in *inventor) fields(s slot) []calls.Value {
	var list []calls.Value
	for _, c := range in.choices[s.typ] {
		if !c.isRequired && !in.chance(in.fill/float64(1+s.depth/4)) {
			continue
		}
		f := in.choose(c)
		if v, ok := in.invent(s.inField(f)); ok {
			list = append(list, keyed(f.Name, v))
		}
	}
	return list
}

func (in *inventor) choose(c choice) reflect.StructField {
	if len(c.fields) == 1 {
		return c.fields[0]
	}
	return pick(in.rand, c.fields...)
}

func (in *inventor) elements(s slot) []calls.Value {
	n := pick(in.rand, 1, 1, 1, 2, 3)
	if s.typ.Kind() == reflect.Array {
		n = min(n, s.typ.Len())
	}
	var list []calls.Value
	for range n {
		v, ok := in.invent(s.element(s.typ.Elem()))
		if ok && s.typ.Kind() == reflect.Map {
			var key calls.Value
			key, ok = in.scalar(s.typ.Key())
			ok = ok && !slices.ContainsFunc(list, func(e calls.Value) bool { return e.Key == key.Text })
			v.Key = key.Text
		}
		if ok {
			list = append(list, v)
		}
	}
	return list
}

func (in *inventor) longText() calls.Value {
	return function(calls.Repeat, quoted("x"), number(pick[int64](in.rand, 16, 300, 300, 2000, 20000)))
}

func (in *inventor) text() calls.Value {
	c := pick(in.rand, keys, keys, keys, numbers, hostNames, addresses, endpoints, prefixes, exampleTexts, exampleTexts, exampleTexts)
	if len(in.pools.texts[c]) == 0 {
		c = keys
	}
	return quoted(pick(in.rand, in.pools.texts[c]...))
}

func (in *inventor) scalar(t reflect.Type) (calls.Value, bool) {
	zero := reflect.Zero(t)
	switch {
	case t == durationType:
		return number(int64(pick(in.rand, 0, time.Millisecond, 100*time.Millisecond, time.Second, 3*time.Second))), true
	case len(in.enums[t]) > 0 && in.chance(0.9): // a newer client may send other values
		return number(pick(in.rand, in.enums[t]...)), true
	case t.Kind() == reflect.String:
		return in.text(), true
	case t.Kind() == reflect.Bool:
		return calls.Value{Text: pick(in.rand, "true", "false")}, true
	case zero.CanInt(), zero.CanUint(), zero.CanFloat():
		return number(pick[int64](in.rand, 0, 1, 1, 1, 2, 2, 3, 4, 10, 24, 100)), true
	}
	return calls.Value{}, false
}

// vary returns a value that resembles an example, or false if that refers to a result and there is none.
func (in *inventor) vary(s slot, v calls.Value) (calls.Value, bool) {
	mutates := in.chance(in.mutation)
	c, hasClass := in.pools.classOf(v)
	switch {
	case v.Kind == calls.Composite:
		return in.varyComposite(s, v)
	case isFromFile(v):
		return in.resolve(s, v)
	case mutates && hasClass && (in.isCareful || in.chance(0.7)):
		return quoted(pick(in.rand, in.pools.texts[c]...)), true
	case mutates && !in.isCareful, slices.ContainsFunc(calls.Call{Args: v.Elements}.Uses(), calls.IsMethod):
		return in.invent(s.element(s.typ))
	}
	return v, true
}

// isFromFile reports whether a value is a reference of the calibration file, which starts with a method.
func isFromFile(v calls.Value) bool { return v.Kind == calls.Reference && calls.IsMethod(v.Text) }

// resolve replaces a reference of the calibration file by one to a result of the same method.
func (in *inventor) resolve(s slot, v calls.Value) (calls.Value, bool) {
	result, ok := in.draw(in.pools.byOrigin[originOf(v)])
	if ok && (result.Kind == calls.Literal || in.pools.results[result.String()].typ.AssignableTo(s.typ)) {
		return result, true
	}
	if in.isCareful {
		return in.fromSuppliers(s)
	}
	return in.invent(s.element(s.typ))
}

func (in *inventor) varyComposite(s slot, v calls.Value) (calls.Value, bool) {
	t := in.compositeType(s, v)
	reshapes := func(share float64) bool { return !in.isCareful && in.chance(share*in.mutation) }
	if s.typ.Kind() != reflect.Interface {
		v.Text = literalName(s.typ) // a list may have implied it
	}
	old := v.Elements
	v.Elements = nil
	for _, e := range old {
		requires := func(c choice) bool { return c.isRequired && c.fields[0].Name == e.Key }
		if !slices.ContainsFunc(in.choices[t], requires) && reshapes(0.25) {
			continue
		}
		varied, ok := in.vary(s.of(t, e), e)
		if !ok {
			return v, false
		}
		v.Elements = append(v.Elements, keyed(e.Key, varied))
	}

	if t.Kind() == reflect.Slice && reshapes(0.5) {
		v.Elements = append(v.Elements, in.elements(s.element(t))...)
	}
	if t.Kind() != reflect.Struct {
		return v, true
	}
	isSet := func(f reflect.StructField) bool {
		return slices.ContainsFunc(old, func(e calls.Value) bool { return e.Key == f.Name })
	}
	choices := in.choices[t]
	for _, c := range choices {
		if slices.ContainsFunc(c.fields, isSet) || !reshapes(2/float64(len(choices)+1)) {
			continue
		}
		f := in.choose(c)
		if e, ok := in.invent(s.inField(f)); ok {
			v.Elements = append(v.Elements, keyed(f.Name, e))
		}
	}
	return v, true
}
