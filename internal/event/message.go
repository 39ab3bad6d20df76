package event

import (
	"path/filepath"
	"regexp"
)

var (
	// section starts a section of a message of package testify.
	section = regexp.MustCompile(`(?m)^ *\t([A-Z][A-Za-z ]*): *\t`)

	// margin precedes the further lines of a section.
	margin = regexp.MustCompile(`(?m)^ *\t +\t`)

	// stackHeading may start the stack with which loggers and assertion libraries end a message.
	stackHeading = regexp.MustCompile(`(?m)^\s*(goroutine \d+ .*\]:|stack:)$`)
)

// An Assertion is a failed assertion of package testify.
type Assertion struct {
	Before string // what precedes its sections, such as the source line
	Error  string
	Remark string // that the test has added
}

// ParseAssertion returns the assertion that a message reports, if it has one.
func ParseAssertion(message string) (a Assertion, ok bool) {
	bodies := section.Split(message, -1)
	a.Before = bodies[0]
	for i, m := range section.FindAllStringSubmatch(message, -1) {
		body := margin.ReplaceAllString(bodies[i+1], "")
		switch m[1] {
		case "Error":
			a.Error = body
			ok = true
		case "Messages":
			a.Remark = body
		}
	}
	return a, ok
}

// WithoutStack returns a message without the stack at its end.
func WithoutStack(message string) string {
	if at := stackHeading.FindStringIndex(message); at != nil {
		message = message[:at[0]]
	}
	if calls := ParseDump(message); len(calls) > 0 && filepath.IsAbs(calls[0].File) {
		message = message[:calls[0].Offset]
	}
	return message
}
