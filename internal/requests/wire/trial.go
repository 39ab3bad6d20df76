package wire

import (
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/service"
)

// The descriptors on which a simulation reads commands and writes outcomes, in the encoding gob.
const (
	CommandFD = 3
	OutcomeFD = 4
)

// A Command has one of its fields set, except that a plan comes with a setup. The simulation responds to it
// with an [Outcome].
type Command struct {
	Setup *Setup // ends the current world, and starts a new one
	Trial *Trial
	Plan  *Plan
	Bound *Request // responds to a [Binding]; nil if it lacks a capture
}

// Pause is the virtual time between two requests. Times in whole seconds then differ, and most rate
// limits are kept.
const Pause = 1100 * time.Millisecond

// A Setup describes a world.
type Setup struct {
	service.Description
	Ports      []Port // the first one gets the requests whose URLs name none of them
	Background Background
}

// A Port is one at which the service serves HTTP.
type Port struct {
	Number uint16
	TLS    bool
}

// Background is what the service does while it has no request.
type Background struct {
	Sites      []Site
	Tables     []string // that its statements name
	Messages   []string // their labels, without variable parts
	Unanswered []string // those of calls for which there is no fixed response
}

// A Site identifies the statements with one stack and one label. It is the same in all worlds.
type Site uint64

// A Point is an execution of a statement by one request.
type Point struct {
	Site Site
	Nth  int // from 0
}

// An Action is what a trial does at a statement.
type Action string

// The actions.
const (
	Clean Action = "clean" // nothing
	Error Action = "error" // the statement fails; over TLS, its connection is reset
	Cut   Action = "cut"   // its connection is reset after the first of its rows
	Lost  Action = "lost"  // it runs, and its connection is reset before the response
	Kill  Action = "kill"  // it runs, and the service is killed before the response
	Hold  Action = "hold"  // it waits until a rival request has ended or is blocked

	// Deadlock rolls back the statement's transaction, and then fails the statement, as InnoDB does.
	Deadlock Action = "deadlock"
)

// Rejects reports whether the action makes the server return an error for the statement.
func (a Action) Rejects() bool { return a == Error || a == Deadlock }

// A Trial sends a request and observes its effects. It starts from the saved state: the rows, the
// keys of Redis and the cookies after the last trial with Keep.
type Trial struct {
	Pause   time.Duration // before it, in which background jobs run
	Jump    time.Duration // by which all wall clocks are then set forward; it applies with Continue too
	Request *Request      // nil to only pause

	Action   Action
	At       Point
	Rival    *Request      // of Hold
	Patience time.Duration // after which the rival counts as blocked

	Continue bool // it starts from the end of the previous trial, and its changes include that one's
	Keep     bool // its end becomes the saved state
	Blind    bool // with Keep: the changes are not needed
	Learn    bool // what happens in the pause is background from now on
	Patient  bool // background jobs wait much longer for the request
	Advance  bool // it gets other generated IDs and random numbers than it would
}

// An Outcome is what a trial has observed.
type Outcome struct {
	Action     Action
	Safe       bool    // the request is a GET or a HEAD
	Idempotent bool    // the request is a PUT or a DELETE
	Replies    []Reply // to the request, and to its rival
	Steps      []Step
	Changes    []Change

	Hit       bool // the action has happened
	UsedCache bool // the service has sent a command to Redis
	Disturbed bool // a background job has run during the trial

	Obstacle string // why the statement got a reset in place of an error, or ""
	Altered  string // with Learn: an object that the request has created, altered or dropped, or ""

	SQLError string // the last one that a server has returned, unless the trial injects one
	Deadlock bool   // a server has reported one

	Crash   *event.Failure // the first runtime error, or else the exit of the service; or nil
	Down    bool           // the service has ended
	Unended *Step          // the start of a transaction that has stayed open, or nil

	Open int // connections of the service to SQL servers, apart from those of background jobs
	Used int // those of them on which requests have sent statements

	// These fields are for a plan. If Binding is set, the plan has not ended.
	Binding  *Binding
	Findings []Finding
	Trials   int

	Background  Background // with Learn: all that is known
	Output      []string   // the last lines of the service
	Fingerprint uint64
	Err         string // why there is no outcome; the world has then ended
}

// HitLate reports whether a fault has hit work that follows the response.
func (o *Outcome) HitLate() bool {
	return o.Action != Hold && slices.ContainsFunc(o.Steps, func(s Step) bool { return s.Hit && s.Late })
}

// A Reply is what the client got for a request.
type Reply struct {
	First Response // without a body if it is a redirect that the client has followed
	Last  Response
	Hung  bool // the client gave up
	Took  time.Duration
}

// OK reports whether the request and its redirects have succeeded.
func (r Reply) OK() bool { return r.First.OK() && r.Last.OK() }

// A Step is an SQL statement of a request, or a message to another host.
type Step struct {
	Point        // zero for a message
	Actor int    // an index into Outcome.Replies
	Label string // such as "UPDATE users"
	SQL   string
	Stack []event.Frame // in the service's own module, innermost first

	Tables     []string // that it names, in lower case
	Written    []string // those of them that it writes
	OuterLabel string   // if Label comes from a WITH clause, the label of the outer statement

	Locks      bool // it takes row locks in MySQL
	Writes     bool
	Commits    bool // its writes, or those of its transaction, become visible
	HasRows    bool // its result has several rows, between which it can be cut
	Escapes    bool // it commits a write while its request has a transaction on another connection
	Redirected bool // it belongs to a redirect that the client has followed
	Late       bool // its result arrived after the client had its response
	Overtakes  bool // it was sent while the other request was held
	Unanswered bool // it is a call for which there is no fixed response
	Hit        bool // the action happened here
}

// An Op is the kind of a [Change].
type Op string

// The kinds.
const (
	Insert Op = "insert"
	Update Op = "update"
	Delete Op = "delete"
	Mail   Op = "mail"
	Call   Op = "call" // an HTTP request to another host
)

// A Change is a row that differs from the saved state, or a message to another host.
type Change struct {
	Op       Op
	Table    string  // for a call, its method and its host
	Key      []Field // of a row; all columns if its table has no key
	Old, New []Field
}

// BareName returns the name of a change's table as [Step.Tables] has it.
func BareName(table string) string {
	name := table[strings.LastIndexByte(table, '.')+1:]
	return strings.ToLower(strings.Trim(name, `"`))
}

// The fields of messages.
const (
	MailTo         = "to"
	MailSubject    = "subject"
	CallTarget     = "target"
	CallBody       = "body"
	IdempotencyKey = "Idempotency-Key"
)

// A Field is a column of a row, or a part of a message.
type Field struct {
	Name, Value string
	Null        bool
}
