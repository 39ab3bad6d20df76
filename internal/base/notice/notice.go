// Package notice defines the messages that a test gets although it may pass, such as that a check
// could not tell. Each is of a kind in table.go, whose ID lets the user silence it or make it fail.
package notice

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
)

// An ID names a kind of notice in -dst.notices and in results.
type ID string

// A Kind is a row of the table.
type Kind struct {
	ID     ID
	Class  Class
	Format string // for package fmt
}

// A Class says when the notices of a kind matter.
type Class uint8

// The classes.
const (
	Doubt   Class = iota // a pass may mean less than it seems to
	Routine              // it confirms a choice of the user's, so all=fail leaves it alone
	Hint                 // it may explain a failure, unless a passing run has it too
)

// kinds holds the rows of the table.
var kinds []*Kind

func define(id ID, class Class, format string) *Kind {
	k := &Kind{ID: id, Class: class, Format: format}
	kinds = append(kinds, k)
	return k
}

// lookup returns the kind with an ID, or nil.
func lookup(id ID) *Kind {
	i := slices.IndexFunc(kinds, func(k *Kind) bool { return k.ID == id })
	if i < 0 {
		return nil
	}
	return kinds[i]
}

// A Host is the name of a host, or "" for the test itself. Notices that differ only in an argument
// of this type are printed as one.
type Host string

func (h Host) String() string {
	if h == "" {
		return "the test itself"
	}
	return "host " + string(h)
}

// A Notice is one occurrence of a kind.
type Notice struct {
	ID      ID     `json:"id"`
	Message string `json:"message"`
	Topic   string `json:"topic"` // the message without the name of its host
	Host    Host   `json:"host,omitempty"`
	Detail  string `json:"detail,omitempty"` // a line that may differ between seeds
}

// With returns a notice whose message has the given arguments.
func (k *Kind) With(args ...any) Notice {
	n := Notice{ID: k.ID, Message: fmt.Sprintf(k.Format, args...)}
	anonymous := slices.Clone(args)
	for i, arg := range args {
		if host, ok := arg.(Host); ok && host != "" {
			n.Host = host
			anonymous[i] = "a host"
		}
	}
	n.Topic = fmt.Sprintf(k.Format, anonymous...)
	return n
}

// Detailed returns the notice with the first line of a detail, which may be empty.
func (n Notice) Detailed(detail string) Notice {
	n.Detail = fmt.Sprintf("%.300s", text.FirstLine(text.WithoutColors(detail)))
	return n
}

// Prefixed returns the notice with a clause before its message.
func (n Notice) Prefixed(clause string) Notice {
	n.Message = clause + n.Message
	n.Topic = clause + n.Topic
	return n
}

// Text returns the message as it is printed, with the ID at the end of its first line.
func (n Notice) Text() string {
	first := text.FirstLine(n.Message)
	return fmt.Sprintf("%s [%s]%s", first, n.ID, n.Message[len(first):])
}

// A List holds the notices of a run.
type List []Notice

// Add adds a notice, unless the list has it with at most other numbers in its detail.
func (l *List) Add(n Notice) {
	isAlike := func(old Notice) bool { return old.Message == n.Message && areAlike(old.Detail, n.Detail) }
	if !slices.ContainsFunc(*l, isAlike) {
		*l = append(*l, n)
	}
}

func areAlike(a, b string) bool { return a == b || text.WithoutNumbers(a) == text.WithoutNumbers(b) }
