package judge

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Kind is a way in which an outcome is wrong. Baselines hold its text.
type Kind string

// The kinds that are worth fixing.
const (
	Panic           Kind = "panic"
	Exit            Kind = "exit"
	Hang            Kind = "hang"
	OpenTransaction Kind = "open-transaction"
	ConnectionLeak  Kind = "connection-leak"
	FalseSuccess    Kind = "false-success"
	LostData        Kind = "lost-data"
	PartialWrite    Kind = "partial-write"
	RepeatedMessage Kind = "repeated-message"
	Race            Kind = "race"
)

// The kinds that are often harmless.
const (
	Incidental   Kind = "incidental"
	Orphans      Kind = "orphans"
	Leftover     Kind = "leftover"
	BestEffort   Kind = "best-effort"
	MaskedOutage Kind = "masked-outage"
	DoneTwice    Kind = "done-twice"
	SameResponse Kind = "same-response"
	LoserFails   Kind = "loser-fails"
	LoserPanics  Kind = "loser-panics"
	BothSucceed  Kind = "both-succeed"
)

// A Description explains a kind.
type Description struct {
	Clause, Remedy string
	Warning        bool
}

// Describe returns the description of a kind.
func (k Kind) Describe() Description { return descriptions[k] }

var descriptions = map[Kind]Description{
	Panic: {Clause: "the service panics", Remedy: "check the error, or the absence of the row, before using the result"},
	Exit:  {Clause: "the service exits", Remedy: "return the error to the client"},
	Hang:  {Clause: "a request never gets a response", Remedy: "release locks, connections and waiters on every path, and do not query the pool within a transaction"},

	OpenTransaction: {Clause: "a transaction stays open", Remedy: "defer Rollback right after Begin"},
	ConnectionLeak:  {Clause: "a connection never returns to its pool", Remedy: "defer Close on the rows, statement or connection; use Exec if there are no rows"},
	FalseSuccess:    {Clause: "a request reports success, but has other effects", Remedy: "return this statement's error"},
	LostData:        {Clause: "a request reports success, but its data is missing", Remedy: "return this statement's error, and check Rows.Err"},
	PartialWrite:    {Clause: "a failed request is half done, and a retry does not repair that", Remedy: "make these writes in one transaction"},
	RepeatedMessage: {Clause: "a retry repeats a mail or a call", Remedy: "send it after the commit, or with an Idempotency-Key that the retry repeats"},
	Race: {Clause: "concurrent requests have a result that no serial order has",
		Remedy: "check and write in one statement, write only the changed columns, or read the row with FOR UPDATE"},

	Incidental:   {"a side effect differs from the fault-free run", "if it must be exact, write it in the request's transaction", true},
	Orphans:      {"rows remain that refer to a deleted row", "add a foreign key, or delete them in the same transaction", true},
	Leftover:     {"a failed request leaves traces that its retry does not remove", "if nothing cleans them up, make these writes in one transaction", true},
	BestEffort:   {"a request succeeds without some of its side effects or details", "if they must happen, return the error, or store them for a job to retry", true},
	MaskedOutage: {"a database error becomes status 401, 403 or 404", "tell sql.ErrNoRows from other errors, and return status 500 for those", true},
	DoneTwice:    {"a request fails after all of its writes, so its retry repeats them", "read before the commit, or accept an idempotency key", true},
	SameResponse: {"concurrent requests get the same response, although no serial order gives that", "if the value must be unique, get it from the write with RETURNING", true},
	LoserFails:   {"the loser of a race gets a server error", "return status 404 or 409, or retry the transaction", true},
	LoserPanics:  {"a request panics when its object has just been deleted", "check for the absence of the row, and return status 404", true},
	BothSucceed:  {"two concurrent requests succeed, although the second fails in a serial order", "put the check into the write's condition, and check the number of affected rows", true},
}

// A Verdict is the judgement of an outcome. Its Kind is "" if that is right.
type Verdict struct {
	Kind Kind
	Difference
	Rule      *Rule // that has lowered it to a warning, or nil
	Repeated  bool  // the service itself has sent a statement again
	LacksAll  bool  // none of the expected changes has happened
	Untouched bool  // the failed attempt has changed no row

	undone Difference // between that attempt and the clean run
}

// Excused returns the subjects to which the verdict's rule has applied.
func (v Verdict) Excused() []string {
	own := slices.DeleteFunc(v.All(), func(f Fact) bool { return f.rule != v.Rule })
	if len(own) == 0 { // the rule is about the whole finding
		return v.Subjects()
	}
	return Difference{Extra: own}.Subjects()
}

// Remedy returns the usual fix. For some kinds, that depends on what has gone wrong.
func (v Verdict) Remedy() string {
	has := func(facts []Fact, op wire.Op) bool {
		return slices.ContainsFunc(facts, func(f Fact) bool { return f.Op == op })
	}
	switch {
	case v.Kind == FalseSuccess && v.Repeated:
		return "do not repeat work that may have been done, or make it idempotent"
	case v.Kind == PartialWrite && v.Extra == nil && (v.Untouched || every(v.Lacking, Fact.isMessage)):
		return "mark the work as done only after it is, or undo the mark on an error"
	case v.Kind != Race:
	case has(v.Extra, response):
		return "claim the row with an UPDATE or a DELETE that only one request can match, and check the affected rows"
	case has(v.Lacking, wire.Delete):
		return "do not let an update insert a row that is gone, and lock the parent row before deleting or adding its children"
	case has(v.Lacking, wire.Insert) && v.Extra == nil:
		return "check and write in one transaction, and lock the row that the check depends on with FOR UPDATE"
	case has(v.Extra, wire.Mail), has(v.Extra, wire.Call):
		return "claim the work first, with an UPDATE whose condition only one request can meet, and check the affected rows"
	case has(v.Extra, wire.Insert) && !has(v.Lacking, wire.Update):
		return "let a unique constraint refuse the second row, or lock the row that the check depends on with FOR UPDATE"
	}
	return v.Kind.Describe().Remedy
}

// Health judges what is wrong in any trial, whatever its rows.
func Health(o *wire.Outcome) Kind {
	switch {
	case o.Crash != nil && o.Crash.Kind == event.EarlyExit:
		return Exit
	case o.Crash != nil:
		return Panic
	case slices.ContainsFunc(o.Replies, func(r wire.Reply) bool { return r.Hung }):
		return Hang
	case o.Unended != nil:
		return OpenTransaction
	}
	return ""
}
