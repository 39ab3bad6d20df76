package wire

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// A Plan is the work of one world for a service without an SQL database: see package selfcheck. It refers to
// requests by their indexes in the list. With one disturbed request it has faults, and with two a race.
type Plan struct {
	Calls                    []PlannedCall // for all of the list
	Before, Disturbed, Reads []int

	Durable  bool
	Harmless []string
}

// A PlannedCall describes a request of the list.
type PlannedCall struct {
	Title             string
	Line              int
	IsRead, NotAtomic bool
}

// A Binding asks the command for a request with its variables filled in, since their syntax needs packages
// that a simulation must not link. The command responds with [Command.Bound].
type Binding struct {
	Index   int
	Earlier []Exchange
}

// An Exchange is a request of the list that has succeeded.
type Exchange struct {
	Index    int
	Request  Request
	Response Response
}

// A Finding is a wrong answer or another failure that a plan has led to.
type Finding struct {
	Clause  string
	Place   event.Frame
	Point   string // stands for the place if that is unknown
	Stack   []event.Frame
	Request int // that is blamed
	Trial   report.Trial
}
