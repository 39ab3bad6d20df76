package inhost

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A write is the text that a goroutine has printed at one moment.
type write struct {
	at   time.Duration
	text []byte
}

// lastWrites holds the latest output of each goroutine. Others may print between a message and the
// exit or the failure that it explains.
type lastWrites map[uint32]write

// add records a line.
func (l lastWrites) add(goroutine uint32, at time.Duration, line []byte) {
	w, start := l[goroutine], string(line[:min(len(line), 32)])
	switch {
	case w.at == at && len(w.text) < 8*maxQuote:
		w.text = append(w.text, line...)
	case w.at == at, strings.HasPrefix(start, "goroutine "): // some loggers end with a dump
	case strings.HasPrefix(start, "=== "), strings.HasPrefix(start, "--- "): // by package testing
		w = write{at, w.text[:0]}
	default:
		w = write{at, append(w.text[:0], line...)}
	}
	l[goroutine] = w
}

// of quotes the latest output of a goroutine, or returns "".
func (l lastWrites) of(goroutine uint32) string {
	return quote(timestamp.ReplaceAllString(string(l[goroutine].text), ""))
}

// An exitCall is the call with which the tests' process has ended itself.
type exitCall struct {
	code      int
	goroutine uint32
	stack     []event.Frame
}

// explain adds the line and the last words of the call to the failure of the process. If that gives
// the failure another identity, former is the original.
func (e *exitCall) explain(original event.Failure, words, module string) (f, former *event.Failure) {
	place := userLine(e.stack, module)
	if original.Kind == event.Panic || original.Kind == event.ToolError || words == "" && place.File == "" {
		return &original, nil
	} else if words == "" {
		original.Brief, original.Message = original.Headline(), original.Message+" at "+place.String()
		return &original, nil
	}
	message := fmt.Sprintf("os.Exit(%d) after the output: %s", e.code, words)
	for _, frame := range slices.Backward(e.stack[:max(slices.Index(e.stack, place), 0)]) {
		if name := frame.Func(); strings.Contains(name, ".Fatal") {
			message = name + ": " + words
			break
		}
	}
	if place.File == "" {
		return new(expand(original, message)), nil
	}
	return new(expand(failure(original.Kind, place, fmt.Sprint("exit status ", e.code)), message)), &original
}
