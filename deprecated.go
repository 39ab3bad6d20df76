package dst

import (
	"fmt"
	"reflect"
)

// PerProcess checks that its arguments are pointers to variables, and has no other effect.
//
// Deprecated: Each simulated process has its own package variables, so remove the call. Variables
// declared in _test.go files are always shared: move those to another file.
func PerProcess(vars ...any) {
	for _, v := range vars {
		if p := reflect.ValueOf(v); p.Kind() != reflect.Pointer || p.IsNil() {
			panic(fmt.Sprintf("dst: PerProcess: expected a pointer to a variable, found %T(%v)", v, v))
		}
	}
}
