package panics

import (
	"reflect"
	"runtime"
	"strings"
)

// A Value is what the simulator knows of a panic's value.
type Value struct {
	Class     Class
	Text      string // see Describe
	Package   string // that declares its type, or ""
	IsMessage bool   // it is a string, as that of an assertion is
}

// ValueOf describes the value of a panic.
func ValueOf(value any) Value {
	v := Value{Text: Describe(value)}
	switch value := value.(type) {
	case nil:
		return v
	case runtime.Error:
		v.Class, v.Text = ClassOf(value), value.Error()
	case string:
		v.IsMessage = true
	}
	t := reflect.TypeOf(value)
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	v.Package = t.PkgPath()
	return v
}

// Describe returns the text of a panic's value as far as that takes none of the program's methods.
// They may block or have effects, and the program may never call them.
func Describe(value any) string {
	if value == nil {
		return "nil"
	}
	typeName := reflect.TypeOf(value).String()
	if v := reflect.ValueOf(value); v.Kind() == reflect.String {
		return v.String()
	}
	if v, ok := value.(error); ok {
		isRuntimes := strings.HasPrefix(strings.TrimPrefix(typeName, "*"), "runtime.")
		if isRuntimes || typeName == "*errors.errorString" || typeName == "*fmt.wrapError" {
			return v.Error()
		}
	}
	return "a value of type " + typeName
}
