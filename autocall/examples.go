package autocall

import (
	"cmp"
	"fmt"
	"go/token"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
)

// examples holds the values of [API.Examples] in the form that a run uses.
type examples struct {
	parts  []part
	makers []maker
	types  map[string]reflect.Type // that interfaces may hold, by their names in a value
}

// A maker is a function whose result can be an argument.
type maker struct {
	name string
	f    reflect.Value
}

func (m maker) result() reflect.Type { return m.f.Type().Out(0) }

func newExamples(values []any) *examples {
	e := &examples{types: map[string]reflect.Type{}}
	note := func(t reflect.Type) bool {
		e.types[literalName(t)] = t
		return true
	}
	for _, basic := range []any{"", false, 0, int32(0), int64(0), uint32(0), uint64(0), 0.0, []byte{}, []any{}, map[string]any{}} {
		note(reflect.TypeOf(basic))
	}
	for i, value := range values {
		v := reflect.ValueOf(value)
		if !v.IsValid() || v.Kind() == reflect.Func && v.IsNil() {
			panic(fmt.Sprintf("autocall: expected a value for API.Examples[%d], found nil", i))
		}
		note(v.Type())
		at := placeOf(calls.Examples, calls.Examples).at(strconv.Itoa(i), 0)
		f := flattener{mayHold: note}
		f.flatten(v, at)
		e.parts = append(e.parts, f.parts...)
		if v.Kind() == reflect.Func && v.Type().NumOut() == 1 {
			e.makers = append(e.makers, maker{name: cmp.Or(functionName(v), at.reference.String()), f: v})
		}
	}
	e.makers = append(e.makers,
		maker{name: "strings.NewReader", f: reflect.ValueOf(strings.NewReader)},
		maker{name: "time.Now", f: reflect.ValueOf(time.Now)}, //dst:ignore wallclock virtual: it runs in a world
	)
	return e
}

// functionName returns a name such as "kv.WithTTL", or "" for a function literal or a method.
func functionName(f reflect.Value) string {
	dir, name := path.Split(runtime.FuncForPC(f.Pointer()).Name())
	pkg, function, _ := strings.Cut(name, ".")
	if majorVersion.MatchString(pkg) {
		pkg = path.Base(dir)
	}
	pkg = pkg[strings.LastIndex(pkg, "-")+1:] // as for go-redis
	if !token.IsIdentifier(pkg) || !token.IsIdentifier(function) {
		return ""
	}
	return pkg + "." + function
}

var majorVersion = regexp.MustCompile(`^v\d+$`)
