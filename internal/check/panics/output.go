package panics

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// An Output finds the panics that an ordinary executable has recovered from and logged. Its stacks cannot be
// inspected, but a catch-all usually prints one, and code that expects a panic does not.
type Output struct {
	previous string
	message  string
	dump     []string // the lines so far, or nil outside of a stack
}

var (
	dumpHeader = regexp.MustCompile(`goroutine \d+ \[running.*\]:$`)
	httpPrefix = regexp.MustCompile(`^.*http2?: panic serving \S+: `)
)

// Add takes the next line, and returns a panic if that line ends its stack.
func (o *Output) Add(line string) (logged event.Traceback, ok bool) {
	previous := o.previous
	o.previous = line
	if header := dumpHeader.FindStringIndex(line); header != nil {
		o.message = httpPrefix.ReplaceAllString(cmp.Or(strings.TrimSpace(line[:header[0]]), previous), "")
		o.dump = []string{line[header[0]:]}
		return logged, false
	}
	if o.dump == nil {
		return logged, false
	}
	o.dump = append(o.dump, line)
	isPosition := strings.HasPrefix(line, "\t")
	isOutermost := strings.HasPrefix(previous, "created by ") || strings.HasPrefix(previous, "main.main(")
	isCutOff := !isPosition && !strings.HasPrefix(previous, "\t") && len(o.dump) > 2
	if !isOutermost && !isCutOff {
		return logged, false
	}
	dump := strings.Join(o.dump, "\n")
	o.dump = nil
	isCrash := o.message == "" // the runtime prints an empty line before the stack
	if isCrash || !strings.Contains(dump, "\npanic(") || strings.Contains(o.message, abortHandler) {
		return logged, false
	}
	return event.Traceback{Message: o.message, Text: dump, Stack: event.PanicStack(dump)}, true
}
