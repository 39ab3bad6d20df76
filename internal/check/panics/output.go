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
	crashes  bool     // a line since the last stack has begun like the runtime's report of a crash
	intro    string   // the text before the current stack
	dump     []string // its lines so far, or nil outside of a stack
}

var (
	dumpHeader  = regexp.MustCompile(`goroutine \d+ \[running.*\]:$`)
	loggedValue = regexp.MustCompile(`panic serving \S+: (.*)|(runtime error: .*)`) // the rest is the program's own text
)

// Add takes the next line, and returns a panic if that line ends its stack.
func (o *Output) Add(line string) (logged event.Traceback, ok bool) {
	previous := o.previous
	o.previous = line
	header := dumpHeader.FindStringIndex(line)
	switch {
	case header != nil && o.crashes && previous == "":
		o.crashes, o.dump = false, nil
	case header != nil:
		o.intro = cmp.Or(strings.TrimSpace(line[:header[0]]), previous)
		o.crashes, o.dump = false, []string{line[header[0]:]}
	case o.dump == nil:
		o.crashes = o.crashes || event.BeginsCrash(line)
	default:
		o.dump = append(o.dump, line)
		isOutermost := strings.HasPrefix(previous, "created by ") || strings.HasPrefix(previous, "main.main(")
		isCutOff := !strings.HasPrefix(line, "\t") && !strings.HasPrefix(previous, "\t") && len(o.dump) > 2
		if isOutermost || isCutOff {
			return o.endDump()
		}
	}
	return logged, false
}

func (o *Output) endDump() (logged event.Traceback, ok bool) {
	dump := strings.Join(o.dump, "\n")
	o.dump = nil
	if !strings.Contains(dump, "\npanic(") || strings.Contains(o.intro, abortHandler) {
		return logged, false
	}
	logged = event.Traceback{Message: "see its output", Text: dump, Stack: event.PanicStack(dump)}
	if m := loggedValue.FindStringSubmatch(o.intro); m != nil {
		logged.Message = cmp.Or(m[1], m[2])
	}
	return logged, true
}
