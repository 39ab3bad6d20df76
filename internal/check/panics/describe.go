package panics

import (
	"reflect"
	"strings"
)

// Describe returns the text of a panic's value as far as that takes none of the program's methods.
// They may block or have effects, and the program may never call them.
func Describe(value any) string {
	if value == nil {
		return "nil"
	}
	typeName := reflect.TypeOf(value).String()
	switch v := value.(type) {
	case string:
		return v
	case error:
		isRuntimes := strings.HasPrefix(strings.TrimPrefix(typeName, "*"), "runtime.")
		if isRuntimes || typeName == "*errors.errorString" || typeName == "*fmt.wrapError" {
			return v.Error()
		}
	}
	return "a value of type " + typeName
}
