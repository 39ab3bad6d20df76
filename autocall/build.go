package autocall

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
)

// errGone reports a reference to a result that the run does not have, or to an object that is closed.
var errGone = errors.New("it refers to a variable that does not exist")

// A builder turns expressions into Go values. Without a call it only checks that they fit their types.
type builder struct {
	*surface
	call *call
}

// arguments returns those of a call. If the method is variadic, the last is a slice.
func (b builder) arguments(signature reflect.Type, c calls.Call) ([]reflect.Value, error) {
	values := spread(signature, c)
	if len(values) != signature.NumIn() {
		return nil, fmt.Errorf("expected %s, found %d", text.Count(signature.NumIn(), "argument"), len(c.Args))
	}
	var args []reflect.Value
	for i, v := range values {
		arg, err := b.build(signature.In(i), v)
		if err != nil {
			return nil, err
		}
		args = append(args, arg)
	}
	return args, nil
}

// spread returns the arguments of a call with the variadic ones in a slice, if they are not yet.
func spread(signature reflect.Type, c calls.Call) []calls.Value {
	fixed := signature.NumIn() - 1
	if !signature.IsVariadic() || c.Variadic || len(c.Args) < fixed {
		return c.Args
	}
	rest := calls.Value{Kind: calls.Composite, Text: typeName(signature.In(fixed)), Elements: c.Args[fixed:]}
	return append(slices.Clone(c.Args[:fixed]), rest)
}

// invoke calls a function with the result of [builder.arguments].
func invoke(f reflect.Value, args []reflect.Value) []reflect.Value {
	if f.Type().IsVariadic() {
		return f.CallSlice(args)
	}
	return f.Call(args)
}

func mismatch(t reflect.Type, v calls.Value) error {
	return fmt.Errorf("expected a value of type %s, found %s", typeName(t), text.Shorten(keyed("", v).String(), 60))
}

func (b builder) build(t reflect.Type, v calls.Value) (reflect.Value, error) {
	switch {
	case t == contextType:
		return b.context(v)
	case v.Kind == calls.Reference:
		return b.reference(t, v)
	case v.Kind == calls.Function:
		return b.function(t, v)
	case t.Kind() == reflect.Interface:
		return b.held(t, v)
	case v.Kind == calls.Composite:
		return b.composite(t, v)
	}
	return literal(t, v)
}

func (b builder) context(v calls.Value) (reflect.Value, error) {
	var early time.Duration
	switch {
	case v.Text == calls.CancelAfter && len(v.Elements) == 1:
		d, err := literal(durationType, v.Elements[0])
		if err != nil {
			return d, err
		}
		early = max(time.Duration(d.Int()), 1)
	case v.Text != calls.Context && v.Text != calls.Background:
		return reflect.Value{}, mismatch(contextType, v)
	}
	if b.call == nil {
		return reflect.Zero(contextType), nil
	}
	return reflect.ValueOf(b.call.context(v.Text, early)), nil
}

func (b builder) reference(t reflect.Type, v calls.Value) (reflect.Value, error) {
	if b.call == nil {
		return reflect.Zero(t), b.checkOrigin(v)
	}
	p, ok := b.call.lookup(v)
	switch {
	case !ok:
		return reflect.Value{}, errGone
	case !p.typ.AssignableTo(t):
		return reflect.Value{}, mismatch(t, v)
	case p.shared.IsValid():
		return p.shared, nil
	}
	return b.build(p.typ, p.literal)
}

// checkOrigin returns an error unless a reference of the calibration file starts with a method or an example.
func (b builder) checkOrigin(v calls.Value) error {
	isOrigin := func(m *method) bool { return m.goName == v.Text || strings.HasPrefix(m.goName, v.Text+".") }
	if v.Text == calls.Examples || slices.ContainsFunc(b.all, isOrigin) || slices.ContainsFunc(b.plumbing, isOrigin) {
		return nil
	}
	return fmt.Errorf("expected the name of a method whose result is used, found %s", v.Text)
}

// held builds a value for an interface, whose type the expression has to give.
func (b builder) held(t reflect.Type, v calls.Value) (reflect.Value, error) {
	concrete := b.types[v.Text]
	if v.Kind == calls.Literal {
		concrete = defaultType(v.Text)
	}
	if concrete == nil || concrete.Kind() == reflect.Interface || !concrete.Implements(t) {
		return reflect.Value{}, mismatch(t, v)
	}
	return b.build(concrete, v)
}

func (b builder) function(t reflect.Type, v calls.Value) (reflect.Value, error) {
	isMaker := func(m maker) bool { return m.name == v.Text && m.result().AssignableTo(t) }
	switch i := slices.IndexFunc(b.makers, isMaker); {
	case i >= 0:
		return b.result(t, b.makers[i].f, v)
	case v.Text == calls.Repeat && (t.Kind() == reflect.String || stringType.AssignableTo(t)):
		return b.result(t, reflect.ValueOf(repeat), v)
	case v.Text == calls.Stub && t.Kind() == reflect.Func:
		return stub(t), nil
	case len(v.Elements) != 1:
		return reflect.Value{}, mismatch(t, v)
	case t.Kind() == reflect.Interface:
		return b.held(t, v)
	case v.Text == calls.Drained && t.Kind() == reflect.Chan:
		return b.channel(t, v.Elements[0])
	case v.Text == calls.New && t.Kind() == reflect.Pointer:
		return b.pointer(t, v.Elements[0])
	case v.Text == typeName(t) && isBytes(t):
		return b.result(t, reflect.ValueOf(func(s string) []byte { return []byte(s) }), v)
	case v.Text == typeName(t):
		return b.build(t, v.Elements[0])
	}
	return reflect.Value{}, mismatch(t, v)
}

// result calls a function with the arguments of an expression.
func (b builder) result(t reflect.Type, f reflect.Value, v calls.Value) (reflect.Value, error) {
	args, err := b.arguments(f.Type(), calls.Call{Args: v.Elements})
	if err != nil || b.call == nil {
		return reflect.Zero(t), err
	}
	return invoke(f, args)[0].Convert(t), nil
}

// repeat is like strings.Repeat, for a count that a person may have edited.
func repeat(s string, count uint32) string {
	const longest = 64 << 20
	return strings.Repeat(s, min(int(count), longest/max(len(s), 1)))
}

func stub(t reflect.Type) reflect.Value {
	return reflect.MakeFunc(t, func([]reflect.Value) []reflect.Value {
		var results []reflect.Value
		for out := range t.Outs() {
			results = append(results, reflect.Zero(out))
		}
		return results
	})
}

func (b builder) channel(t reflect.Type, capacity calls.Value) (reflect.Value, error) {
	n, err := literal(reflect.TypeFor[uint8](), capacity)
	if err != nil || b.call == nil {
		return reflect.Zero(t), err
	}
	ch := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, t.Elem()), int(n.Uint())) //nolint:gosec // it is a byte
	go drain(ch)
	return ch.Convert(t), nil
}

// drain receives for as long as a channel is open, since its sender may hold up the whole client.
func drain(ch reflect.Value) {
	for range ch.Seq() {
	}
}

func (b builder) pointer(t reflect.Type, v calls.Value) (reflect.Value, error) {
	target, err := b.build(t.Elem(), v)
	if err != nil {
		return target, err
	}
	p := reflect.New(t.Elem())
	p.Elem().Set(target)
	return p, nil
}

func (b builder) composite(t reflect.Type, v calls.Value) (reflect.Value, error) {
	result := reflect.New(t).Elem()
	switch t.Kind() {
	case reflect.Pointer:
		return b.pointer(t, v)
	case reflect.Slice:
		result.Set(reflect.MakeSlice(t, len(v.Elements), len(v.Elements)))
	case reflect.Map:
		result.Set(reflect.MakeMap(t))
	case reflect.Struct, reflect.Array:
	default:
		return result, mismatch(t, v)
	}
	for i, e := range v.Elements {
		if err := b.setElement(result, i, e); err != nil {
			return result, err
		}
	}
	return result, nil
}

func (b builder) setElement(composite reflect.Value, i int, e calls.Value) error {
	t := composite.Type()
	var target reflect.Value
	switch {
	case t.Kind() == reflect.Map:
		target = reflect.New(t.Elem()).Elem()
	case t.Kind() == reflect.Struct:
		f, ok := fieldOf(t, e.Key)
		if !ok {
			return fmt.Errorf("expected a field of %s, found %q", typeName(t), e.Key)
		}
		value, err := b.build(f.Type, e)
		if err == nil {
			setField(composite, f, value)
		}
		return err
	case i < composite.Len():
		target = composite.Index(i)
	default:
		return fmt.Errorf("expected at most %d elements in a %s, found more", composite.Len(), typeName(t))
	}
	value, err := b.build(target.Type(), e)
	if err != nil {
		return err
	}
	target.Set(value)
	if t.Kind() != reflect.Map {
		return nil
	}
	key, err := literal(t.Key(), calls.Value{Text: e.Key})
	if err == nil {
		composite.SetMapIndex(key, target)
	}
	return err
}

// literal returns the value of a string, a number or a Boolean.
func literal(t reflect.Type, v calls.Value) (reflect.Value, error) {
	result := reflect.New(t).Elem()
	err := strconv.ErrSyntax
	switch {
	case v.Kind != calls.Literal:
	case t.Kind() == reflect.String:
		var s string
		s, err = strconv.Unquote(v.Text)
		result.SetString(s)
	case t.Kind() == reflect.Bool:
		var truth bool
		truth, err = strconv.ParseBool(v.Text)
		result.SetBool(truth)
	case result.CanInt():
		var n int64
		n, err = strconv.ParseInt(v.Text, 0, t.Bits())
		result.SetInt(n)
	case result.CanUint():
		var n uint64
		n, err = strconv.ParseUint(v.Text, 0, t.Bits())
		result.SetUint(n)
	case result.CanFloat():
		var x float64
		x, err = strconv.ParseFloat(v.Text, t.Bits())
		result.SetFloat(x)
	}
	if err != nil {
		return result, mismatch(t, v)
	}
	return result, nil
}
