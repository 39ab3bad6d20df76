package limit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"sync"
)

// Unmarshal is like [json.Unmarshal], but refuses a text whose arrays need more memory than s: an element
// as short as {} may become a struct of hundreds of bytes. It returns that memory in either case.
func (s Size) Unmarshal(data []byte, v any) (memory Size, err error) {
	memory = elementsOf(reflect.TypeOf(v)).measure(data)
	if memory > s {
		const format = "too large: expected arrays that need at most %d MiB of memory, found %d MiB; check that this is the right file"
		return memory, fmt.Errorf(format, s>>20, memory>>20+1)
	}
	return memory, json.Unmarshal(data, v)
}

// elements has the size of a slice's element by its JSON key, in lower case.
type elements map[string]uint16

var elementsByType sync.Map

// elementsOf returns the elements of all slices in a type, which must not be recursive.
func elementsOf(t reflect.Type) elements {
	if cached, found := elementsByType.Load(t); found {
		return cached.(elements)
	}
	e := elements{}
	e.add("", t)
	elementsByType.Store(t, e)
	return e
}

func (e elements) add(key string, t reflect.Type) {
	switch t.Kind() {
	case reflect.Pointer:
		e.add(key, t.Elem())
	case reflect.Slice:
		element := t.Elem()
		if element.Kind() == reflect.Pointer {
			element = element.Elem()
		}
		e[key] = max(e[key], uint16(element.Size())) //nolint:gosec // no struct is that large
		e.add(key, element)
	case reflect.Struct:
		for field := range t.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if field.IsExported() && name != "-" {
				e.add(strings.ToLower(cmp.Or(name, field.Name)), field.Type)
			}
		}
	}
}

// measure returns the memory for the arrays in a JSON text. Any element takes its place in a slice,
// even one of the wrong type.
func (e elements) measure(data []byte) (memory Size) {
	var key []byte    // the latest string
	var open []uint16 // the size of an element of each open array; 0 for an object
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case c == '"':
			start := i + 1
			i = endOfString(data, start)
			key = data[start:i]
		case c == '{':
			open = append(open, 0)
		case c == '[':
			open = append(open, e[strings.ToLower(string(key))])
			memory += Size(open[len(open)-1])
			key = nil
		case len(open) == 0:
		case c == ',':
			memory += Size(open[len(open)-1])
		case c == '}' || c == ']':
			open = open[:len(open)-1]
		}
	}
	return memory
}

// endOfString returns the index of the quote that ends a JSON string, or else the length of data.
func endOfString(data []byte, start int) int {
	for i := start; i < len(data); i++ {
		switch data[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return len(data)
}
