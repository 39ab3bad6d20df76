package leaks

import (
	"cmp"
	"fmt"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// A Leak is a class that has been shown to leak.
type Leak struct {
	*Resource    // an example
	Count, Usual int
	Evidence     string
	Presumed     bool // see [event.Failure]
}

// Evidence describes the growth of a trend.
func (t Trend) Evidence() string {
	return fmt.Sprintf("the number grew from %d to %d in %s of the workload", t[0], t.Peak(), text.Count(len(t)-1, "repetition"))
}

// Stack returns where in the program a goroutine is blocked, or a descriptor was opened.
func (r *Resource) Stack() []event.Frame {
	if r.Goroutine != nil {
		return r.Goroutine.Frames
	}
	return r.Descriptor.Requester.Frames
}

// Innermost returns the first frame of Stack, or else the one that has created the resource.
func (r *Resource) Innermost() event.Frame { return cmp.Or(event.Innermost(r.Stack()), r.Created) }

// Clause returns a description that can follow "host api has".
func (l Leak) Clause() string {
	subject, usual := text.Count(l.Count, l.Kind.String()), fmt.Sprintf("and had %d in a quiet state", l.Usual)
	if g := l.Goroutine; g != nil {
		in := cmp.Or(event.Innermost(g.Frames), event.Frame{Function: g.Callee})
		return fmt.Sprintf("%s blocked in %s (%s), %s; started in %s (%v); %s", subject, in.Func(), g.State, usual, l.Created.Func(), l.Created, l.Evidence)
	}
	switch d := l.Descriptor; l.Kind {
	case File:
		subject += " open (" + d.Path + ")"
	case Dialed:
		subject += fmt.Sprintf(" open (to %s:%d)", d.Connection.Server, d.Connection.ServerAddr.Port())
	case Accepted:
		subject += fmt.Sprintf(" to its port %d open", d.Connection.ServerAddr.Port())
	default:
		subject += " open"
	}
	if l.Broken {
		subject += " after the other end has gone"
	}
	if l.Usual == 0 {
		usual = "and had none in a quiet state"
	}
	if l.unwatched() {
		return fmt.Sprintf("%s, %s; %s", subject, usual, l.Evidence)
	}
	return fmt.Sprintf("%s, %s; opened in %s (%v); %s", subject, usual, l.Innermost().Func(), l.Innermost(), l.Evidence)
}
