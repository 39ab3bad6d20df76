package inhost

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// Bounds of a quotation, in bytes.
const (
	maxQuote    = 500
	maxRemark   = 150 // the message that a test adds to an assertion
	minLinePart = 60  // that is kept of a long line
)

// stackHeading may start the stack with which loggers and assertion libraries end a message.
var stackHeading = regexp.MustCompile(`(?m)^\s*(goroutine \d+ .*\]:|stack:)$`)

// timestamp matches the start of a line of package log or of slog's text handler.
var timestamp = regexp.MustCompile(`^(\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(\.\d+)? |time=\S+ )`)

// quote returns a message as one line of bounded length.
func quote(message string) string {
	a, ok := event.ParseAssertion(message)
	if !ok {
		return joinLines(withoutStack(message))
	}
	failed := a.Error
	// Short values say more than their diff, and long ones less.
	if values, diff, ok := strings.Cut(failed, "\nDiff:\n"); ok && len(values) <= maxQuote {
		failed = values
	} else if ok {
		failed = text.FirstLine(values) + "\n" + diff
	}
	if remark := joinLines(a.Remark); remark != "" {
		return joinLines(failed) + "; Messages: " + text.Shorten(remark, maxRemark)
	}
	return joinLines(failed)
}

// withoutStack returns a message without the stack at its end.
func withoutStack(message string) string {
	if at := stackHeading.FindStringIndex(message); at != nil {
		message = message[:at[0]]
	}
	if calls := event.ParseDump(message); len(calls) > 0 && filepath.IsAbs(calls[0].File) {
		message = message[:calls[0].Offset]
	}
	return message
}

// joinLines joins the lines of a message. If they are too long, it drops the unchanged lines of a
// diff and shortens the longest lines, so that one value does not hide the next.
func joinLines(message string) string {
	var lines []string
	for line := range strings.Lines(message) {
		if words := strings.Fields(line); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	tooLong := func() bool { return len(strings.Join(lines, " ")) > maxQuote }
	changed := func(line string) bool { return line[0] == '-' || line[0] == '+' }
	if len(lines) > 1 && tooLong() && slices.ContainsFunc(lines[1:], changed) {
		lines = append(lines[:1], slices.DeleteFunc(lines[1:], func(line string) bool { return !changed(line) })...)
	}
	for most := maxQuote; most >= minLinePart && tooLong(); most -= most / 8 {
		for i := range lines {
			lines[i] = text.Shorten(lines[i], most)
		}
	}
	if n := len(lines) - 1; n > 0 && tooLong() { // a wrapped error ends with its cause
		return text.Shorten(strings.Join(lines[:n], " "), maxQuote-len(lines[n])-1) + " " + lines[n]
	}
	return text.Shorten(strings.Join(lines, " "), maxQuote)
}

// expand returns f with a fuller message. Baselines go on holding the present one, since the rest of
// an error tends to contain values that vary between runs.
func expand(f event.Failure, message string) event.Failure {
	if full := failure(f.Kind, f.Place, message).Message; message != "" && full != f.Message {
		f.Brief, f.Message, f.Text = f.Headline(), full, message
	}
	return f
}
