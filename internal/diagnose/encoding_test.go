package diagnose

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// A document is a value in JSON. Unlike package json, it has all exported fields under their names
// in Go, and preserves the identity of events: a pointer to one is its position in Events, from 1.
type document struct {
	Value  json.RawMessage
	Events []json.RawMessage
}

// An encoder converts values to the maps and lists of a document.
type encoder struct {
	events  []*event.Event
	numbers map[*event.Event]int
	rewrite func(string) string // applies to all strings
}

func encode[T any](v T, rewrite func(string) string) (d document, err error) {
	e := encoder{numbers: map[*event.Event]int{}, rewrite: rewrite}
	d.Value, err = json.Marshal(e.tree(reflect.ValueOf(v)))
	for i := 0; i < len(e.events) && err == nil; i++ { // an event may refer to further ones
		d.Events = append(d.Events, nil)
		d.Events[i], err = json.Marshal(e.tree(reflect.ValueOf(*e.events[i])))
	}
	return d, err
}

func (e *encoder) tree(v reflect.Value) any {
	switch x := v.Interface().(type) {
	case netip.AddrPort:
		return x
	case *event.Event:
		if x != nil && e.numbers[x] == 0 {
			e.events = append(e.events, x)
			e.numbers[x] = len(e.events)
		}
		return e.numbers[x]
	}
	var list []any
	switch v.Kind() {
	case reflect.String:
		return e.rewrite(v.String())
	case reflect.Pointer:
		return e.tree(v.Elem())
	case reflect.Struct:
		fields := map[string]any{}
		for f, value := range v.Fields() {
			if f.IsExported() && !value.IsZero() {
				fields[f.Name] = e.tree(value)
			}
		}
		return fields
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			list = append(list, e.tree(v.Index(i)))
		}
	case reflect.Map: // as keys and values in turn
		keys := v.MapKeys() //dst:ignore maporder they are sorted next
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(fmt.Sprintf("%#v", a), fmt.Sprintf("%#v", b)) })
		for _, key := range keys {
			list = append(list, e.tree(key), e.tree(v.MapIndex(key)))
		}
	default:
		return v.Interface()
	}
	return list
}

// A decoder holds the events of a document, after a nil.
type decoder []*event.Event

func decode[T any](d document) (v T, err error) {
	events := decoder{nil}
	for range d.Events {
		events = append(events, new(event.Event))
	}
	for i, data := range d.Events {
		if err := events.fill(reflect.ValueOf(events[i+1]).Elem(), data); err != nil {
			return v, err
		}
	}
	err = events.fill(reflect.ValueOf(&v).Elem(), d.Value)
	return v, err
}

func (d decoder) fill(v reflect.Value, data json.RawMessage) (err error) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[*event.Event]():
		var n int
		if err = json.Unmarshal(data, &n); err == nil {
			v.Set(reflect.ValueOf(d[n]))
		}
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		err = d.fill(v.Elem(), data)
	case kind == reflect.Struct && v.Type() != reflect.TypeFor[netip.AddrPort]():
		var fields map[string]json.RawMessage
		err = json.Unmarshal(data, &fields)
		for name, data := range fields { //dst:ignore maporder the fields are independent
			field := v.FieldByName(name)
			if !field.IsValid() {
				return fmt.Errorf("expected a field of %v, found %s; rename it in the fixtures, or record them again", v.Type(), name)
			}
			err = errors.Join(err, d.fill(field, data))
		}
	case kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		err = d.fillList(v, data)
	default:
		err = json.Unmarshal(data, v.Addr().Interface())
	}
	return err
}

func (d decoder) fillList(v reflect.Value, data json.RawMessage) error {
	var list []json.RawMessage
	err := json.Unmarshal(data, &list)
	if v.Kind() == reflect.Map {
		v.Set(reflect.MakeMap(v.Type()))
		for pair := range slices.Chunk(list, 2) {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			err = errors.Join(err, d.fill(key, pair[0]), d.fill(value, pair[1]))
			v.SetMapIndex(key, value)
		}
		return err
	}
	if v.Kind() == reflect.Slice {
		v.Set(reflect.MakeSlice(v.Type(), len(list), len(list)))
	}
	for i, data := range list {
		err = errors.Join(err, d.fill(v.Index(i), data))
	}
	return err
}

func verbatim(s string) string { return s }

// clone returns a deep copy of v.
func clone[T any](v T) (T, error) {
	d, err := encode(v, verbatim)
	if err != nil {
		return v, err
	}
	return decode[T](d)
}

// compress returns the content of a document's file.
func (d document) compress() ([]byte, error) {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	err := errors.Join(json.NewEncoder(z).Encode(d), z.Close())
	return b.Bytes(), err
}

func readDocument(path string) (d document, err error) {
	f, err := os.Open(path)
	if err != nil {
		return d, err
	}
	z, err := gzip.NewReader(f)
	if err == nil {
		err = json.NewDecoder(z).Decode(&d)
	}
	return d, errors.Join(err, f.Close())
}
