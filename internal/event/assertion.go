package event

import (
	"regexp"
)

var (
	// section starts a section of a message of package testify.
	section = regexp.MustCompile(`(?m)^ *\t([A-Z][A-Za-z ]*): *\t`)

	// margin precedes the further lines of a section.
	margin = regexp.MustCompile(`(?m)^ *\t +\t`)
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
