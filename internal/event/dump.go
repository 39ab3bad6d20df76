package event

import (
	"regexp"
	"runtime"
	"strconv"
)

// A DumpedCall is a call in the text of a stack.
type DumpedCall struct {
	Frame
	Creator bool // it is the go statement that started the goroutine
	Offset  int  // of its first line in the text
}

// dumpedCall matches a function, with its arguments if the dump has them, and its position on the next
// line. The path may contain spaces and colons.
var dumpedCall = regexp.MustCompile(`(?m)^(created by )?(\S+?)(?:\([^()\n]*\))?(?: in goroutine \d+)?\n\t(\S.*):(\d+)(?: |$)`)

// ParseDump returns the calls in a text with stacks, as the runtime and loggers print them. It skips
// all other lines.
func ParseDump(dump string) (calls []DumpedCall) {
	for _, m := range dumpedCall.FindAllStringSubmatchIndex(dump, -1) {
		group := func(n int) string { return dump[m[2*n]:m[2*n+1]] }
		line, _ := strconv.Atoi(group(4)) // it has only digits
		f := FrameOf(runtime.Frame{Function: group(2), File: group(3), Line: line})
		calls = append(calls, DumpedCall{Frame: f, Creator: m[2] >= 0, Offset: m[0]})
	}
	return calls
}
