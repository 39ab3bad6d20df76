package panics

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// logCall matches the functions with which loggers of all kinds panic, and their closures. An
// inlined closure has only a number.
var logCall = regexp.MustCompile(`(?i)\.d?(panic|fatal)(f|ln|w|depthf?|ctx|context)?(?P<closure>\.(func)?\d+)?(#.*)?$`)

// OmitLogger moves the place of a panic to the call of the logger that has raised it, if one has. It is
// not for runtime errors, whose bug may be in the logger.
func OmitLogger(f *event.Failure) {
	f.Stack = belowLogger(f.Stack)
	f.Place = event.Innermost(f.Stack)
}

// belowLogger removes the frames of loggers from the top of a stack. A logger is a function with a name
// such as Panicf, and what that calls in its own directory tree.
func belowLogger(stack []event.Frame) []event.Frame {
	i := slices.IndexFunc(stack, func(f event.Frame) bool { return logCall.MatchString(f.Function) })
	if i < 0 {
		return stack
	}
	call := stack[i]
	isOutside := func(f event.Frame) bool { return !strings.HasPrefix(f.File, path.Dir(call.File)+"/") }
	if slices.ContainsFunc(stack[:i], isOutside) { // the logger has called the program, as to format a value
		return stack
	}
	callers := stack[i+1:]
	if len(callers) == 0 {
		return stack
	}
	// In Panic().Msg(s), it is Msg that calls a closure of Panic.
	isClosure := logCall.FindStringSubmatch(call.Function)[logCall.SubexpIndex("closure")] != ""
	if j := slices.IndexFunc(callers, isOutside); isClosure && !callers[0].InMainModule() && j >= 0 {
		callers = callers[j:]
	}
	return belowLogger(callers) // the caller may be a wrapper
}

// RecordMessage returns the message of a panic's value if that is a logger's record, and else "". Package
// fmt would print all of its fields, including addresses.
func RecordMessage(value any) string {
	switch value.(type) {
	case error, fmt.Stringer:
		return ""
	}
	record := reflect.Indirect(reflect.ValueOf(value))
	if record.Kind() != reflect.Struct {
		return ""
	}
	for field, v := range record.Fields() {
		if field.Name == "Message" && v.Kind() == reflect.String {
			return v.String()
		}
	}
	return ""
}
