package event

import (
	"cmp"
	"errors"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/witness"
)

// An Identity is equal for the failures of one check in all seeds, and survives most edits of the program.
type Identity struct {
	Kind     FailureKind `json:"kind"`
	Function string      `json:"function,omitempty"` // in which it began, or the host that has exited or does not serve
	Subject  string      `json:"name,omitempty"`     // see [Failure.Name]
}

// Identity returns the identity of the failure.
func (f *Failure) Identity() Identity {
	id := Identity{Kind: f.Kind, Function: f.Origin().Declaration(), Subject: f.Name}
	switch {
	case f.isBlocked(): // it is chance which check notices
		id.Kind, id.Subject = Hang, ""
		// The methods of a type tend to share a mutex, and it is chance which one finds it locked.
		if receiver, _, isMethod := strings.Cut(id.Function, ")."); isMethod && f.Locking {
			id.Function, id.Subject = receiver+")", "mutex"
		}
	case f.Kind == EarlyExit, f.Kind == TimedOut && f.Host != "":
		id.Function = cmp.Or(f.ReplicaOf, f.Host)
	case f.Kind == Runaway && f.Name != "": // the pace of a loop decides whether it is a spin or a livelock
		id.Subject = Spin
	}
	return id
}

// isBlocked reports whether a check has given up on a goroutine.
func (f *Failure) isBlocked() bool { return f.Kind == TimedOut && f.Goroutine != 0 && len(f.Stack) > 0 }

// Origin returns the line at which the failure began.
func (f *Failure) Origin() Frame {
	if f.isBlocked() {
		return f.Stack[0]
	}
	return f.Place
}

// closure matches the end of the name of a closure, and the declared function before that. The compiler
// prefixes both with the name of any function into which it has inlined that one.
var closure = regexp.MustCompile(`((?:\(\*[^()]+\)\.)?[^.]+?(?:\[\.\.\.\])?)(?:\.(?:func|gowrap|deferwrap)?\d+|-range\d+)+$`)

// Declaration is like [Frame.Func], but gives a closure the name of the function around it.
func (f Frame) Declaration() string {
	name, _, _ := strings.Cut(f.Func(), "#") // which marks the copy in another program
	pkg, rest, _ := strings.Cut(name, ".")
	if m := closure.FindStringSubmatch(rest); m != nil {
		return pkg + "." + m[1]
	}
	return name
}

// A Violation is an error of an oracle.
type Violation interface {
	error
	Guarantee() string
}

// Reporting returns f as the report of a violation, if one of the values in its message is or wraps one.
// The label is what the test calls its check, or "".
func (f Failure) Reporting(label string, values ...any) Failure {
	for _, v := range values {
		err, _ := v.(error)
		if violation, ok := errors.AsType[Violation](err); ok {
			f.Name = strings.TrimPrefix(label+": "+violation.Guarantee(), ": ")
			f.Mentions, _ = errors.AsType[witness.Mentions](violation)
			headline, _, _ := strings.Cut(err.Error(), "\n") // the rest is its evidence
			if start := strings.Index(f.Text, headline); start >= 0 {
				f.Text = f.Text[:start] + strings.TrimSuffix(headline, ":")
			}
			break
		}
	}
	return f
}
