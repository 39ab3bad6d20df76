package autocall

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// This file uses package protoreflect through reflection, so that a test does not depend on a protobuf
// module through dst. Reading a descriptor may block, so kernel context uses what [surface.describe] has noted.

// A choice is a field of a struct, or a oneof of the opaque API. A value sets at most one of its fields.
type choice struct {
	fields     []reflect.StructField // a hidden one has no Index: see [fieldOf]
	isRequired bool
}

// choicesOf returns what a literal of a struct can set. If a message exports no fields, its descriptor lists them.
func choicesOf(t reflect.Type) ([]choice, error) {
	isEnvelope := strings.HasPrefix(t.String(), "connect.Request[") // a caller always gives it a message
	var choices []choice
	for _, f := range fieldsOf(t) {
		isRequired := isEnvelope || strings.Contains(f.Tag.Get("protobuf"), ",req,")
		choices = append(choices, choice{fields: []reflect.StructField{f}, isRequired: isRequired})
	}
	if len(choices) > 0 || !hasMethod(reflect.PointerTo(t), "ProtoReflect") {
		return choices, nil
	}
	message := ask(reflect.New(t), "ProtoReflect", "Descriptor")
	if message.IsNil() {
		return nil, fmt.Errorf("expected a message whose type has a descriptor, found %s", typeName(t))
	}
	var oneof any // of the previous field; the members of a oneof are consecutive
	for _, d := range descriptors(ask(message, "Fields")) {
		f, ok := describedField(t, d)
		if !ok {
			return nil, fmt.Errorf("expected a setter for the field %s, found none in %s", ask(d, "FullName"), typeName(t))
		}
		previous := oneof
		oneof = ask(d, "ContainingOneof").Interface()
		if oneof == nil || oneof != previous {
			choices = append(choices, choice{isRequired: fmt.Sprint(ask(d, "Cardinality")) == "required"})
		}
		last := &choices[len(choices)-1]
		last.fields = append(last.fields, f)
	}
	return choices, nil
}

func fieldsIn(choices []choice) (fields []reflect.StructField) {
	for _, c := range choices {
		fields = append(fields, c.fields...)
	}
	return fields
}

var wordStart = regexp.MustCompile(`(^|_|\d)[a-z]`)

// describedField returns the field for a descriptor, by the names that protoc-gen-go gives.
func describedField(t reflect.Type, d reflect.Value) (reflect.StructField, bool) {
	name := ask(d, "Name").String()
	if rest, ok := strings.CutPrefix(name, "_"); ok {
		name = "X_" + rest
	}
	name = wordStart.ReplaceAllStringFunc(name, func(start string) string { return strings.ToUpper(strings.TrimPrefix(start, "_")) })
	for _, suffix := range []string{"", "_", fmt.Sprint("_", ask(d, "Number"))} { // for Build, and for equal names
		if f, ok := fieldOf(t, name+suffix); ok {
			return f, true
		}
	}
	return reflect.StructField{}, false
}

// fieldOf returns the field of a struct that a literal names. A hidden field of a message has the name and
// the type of its setter.
func fieldOf(t reflect.Type, name string) (reflect.StructField, bool) {
	if f, ok := t.FieldByName(name); ok {
		return f, f.IsExported() && len(f.Index) == 1
	}
	setter, ok := reflect.PointerTo(t).MethodByName("Set" + name)
	if !ok || !hasMethod(reflect.PointerTo(t), "ProtoReflect") || setter.Type.NumIn() != 2 {
		return reflect.StructField{}, false
	}
	return reflect.StructField{Name: name, Type: setter.Type.In(1)}, true
}

// getField returns a field of a struct, and whether it is set.
func getField(v reflect.Value, f reflect.StructField) (value reflect.Value, isSet bool) {
	if f.Index != nil {
		value = v.FieldByIndex(f.Index)
		return value, !value.IsZero()
	}
	message := reflect.New(v.Type())
	message.Elem().Set(v) // v may have no address
	value = ask(message, "Get"+f.Name)
	if hasMethod(message.Type(), "Has"+f.Name) {
		return value, ask(message, "Has"+f.Name).Bool()
	}
	return value, !value.IsZero()
}

func setField(v reflect.Value, f reflect.StructField, value reflect.Value) {
	if f.Index != nil {
		v.FieldByIndex(f.Index).Set(value)
		return
	}
	v.Addr().MethodByName("Set" + f.Name).Call([]reflect.Value{value})
}

// enumValues returns the numbers that a protobuf enum declares, or nil for another type.
func enumValues(t reflect.Type) (numbers []int64) {
	if !hasMethod(t, "Descriptor") || !hasMethod(t, "Number") {
		return nil
	}
	for _, value := range descriptors(ask(reflect.Zero(t), "Descriptor", "Values")) {
		numbers = append(numbers, ask(value, "Number").Int())
	}
	return numbers
}

// ask calls a chain of methods without arguments.
func ask(v reflect.Value, methods ...string) reflect.Value {
	for _, name := range methods {
		v = v.MethodByName(name).Call(nil)[0]
	}
	return v
}

// descriptors returns the elements of a list such as protoreflect.FieldDescriptors.
func descriptors(list reflect.Value) (all []reflect.Value) {
	for i := range ask(list, "Len").Seq() {
		all = append(all, list.MethodByName("Get").Call([]reflect.Value{i})[0])
	}
	return all
}

// isWrapper reports whether a type is a case of a oneof, in a message that exports its fields.
func isWrapper(t reflect.Type) bool {
	if t.Kind() != reflect.Pointer || t.Elem().Kind() != reflect.Struct || t.Elem().NumField() != 1 {
		return false
	}
	return slices.Contains(strings.Split(t.Elem().Field(0).Tag.Get("protobuf"), ","), "oneof")
}

// wrappersOf returns a value of each type that the oneof fields of a message can hold.
func wrappersOf(message reflect.Type) []any {
	v := reflect.New(message)
	if older, ok := reflect.TypeAssert[interface{ XXX_OneofWrappers() []any }](v); ok {
		return older.XXX_OneofWrappers()
	}
	for _, name := range []string{"ProtoReflect", "ProtoMessageInfo"} {
		getter := v.MethodByName(name)
		if !getter.IsValid() {
			return nil
		}
		v = reflect.ValueOf(getter.Call(nil)[0].Interface())
	}
	field := v.Elem().FieldByName("OneofWrappers")
	if !field.IsValid() {
		return nil
	}
	wrappers, _ := reflect.TypeAssert[[]any](field)
	return wrappers
}
