package event

import (
	"slices"
	"strings"
)

// A Query is what a client asks an SQL server to execute. Unlike the text of an event, it is not
// redacted, so reports must not print it.
type Query struct {
	Text       string // at most the first few kilobytes; "" if the statement's preparation was not seen
	Parameters []Value
	Statements []Statement
}

// First returns the verb of the first statement, if there is one.
func (q *Query) First() Verb {
	if len(q.Statements) == 0 {
		return ""
	}
	return q.Statements[0].Verb
}

// A Statement is one SQL statement of a [Query].
type Statement struct {
	Verb      Verb
	Tables    []Access // its own, and then those of its subqueries
	Savepoint string   // that it sets or rolls back to, in lower case
}

// A Verb says what a statement does. It is empty for other statements, such as SET and CREATE.
type Verb string

// The verbs.
const (
	Select     Verb = "SELECT"
	Insert     Verb = "INSERT" // also an upsert, REPLACE and LOAD DATA
	Update     Verb = "UPDATE"
	Delete     Verb = "DELETE"
	Merge      Verb = "MERGE"
	Begin      Verb = "BEGIN"
	Commit     Verb = "COMMIT"
	Rollback   Verb = "ROLLBACK"
	Savepoint  Verb = "SAVEPOINT"
	RollbackTo Verb = "ROLLBACK TO"
	Kill       Verb = "KILL"
)

// An Access is a statement's use of a table, a view, or a name that WITH defines.
type Access struct {
	Verb   Verb     // Select if it only reads
	Schema string   // in lower case; "" if the statement does not name it
	Table  string   // in lower case
	Keys   []RowKey // that all of its rows have, before and after the statement
}

// A RowKey restricts a column to some values, as "id = $1" or "id IN (1, 2)" does.
type RowKey struct {
	Column string // in lower case
	Values []Value
}

// Overlaps reports whether two accesses may concern the same row.
func (a Access) Overlaps(b Access) bool {
	for _, x := range a.Keys {
		for _, y := range b.Keys {
			if x.Column == y.Column && !slices.ContainsFunc(x.Values, func(v Value) bool { return slices.ContainsFunc(y.Values, v.mayEqual) }) {
				return false
			}
		}
	}
	return a.Table == b.Table && (a.Schema == b.Schema || a.Schema == "" || b.Schema == "")
}

// A Value is a parameter or a literal.
type Value struct {
	Format Format
	Text   string
}

// mayEqual allows for collations that ignore case, and for integers of different sizes.
func (v Value) mayEqual(w Value) bool {
	return v.Format == 0 || v.Format != w.Format || strings.EqualFold(strings.TrimLeft(v.Text, "0"), strings.TrimLeft(w.Text, "0"))
}

// A Format says how a [Value] is spelled.
type Format uint8

// The formats. A value that is unknown has the zero Format.
const (
	Null    Format = iota + 1
	Textual        // a number in decimal, or a string without its quotes
	Binary         // PostgreSQL's binary format, or bytes for MySQL that are not text, in hexadecimal
)

// A Session is the state of an SQL connection after a result, as the server reports it.
type Session struct {
	Transaction TransactionState
	Autocommit  bool
	NoRows      bool // the request has not matched, changed or returned any row
}

// A TransactionState says whether a connection is in a transaction. It is zero if the server has
// not said: PostgreSQL does only after the last result of a batch.
type TransactionState uint8

// The states.
const (
	Idle          TransactionState = iota + 1
	InTransaction                  // and it can commit
	Doomed                         // an error has aborted it, so PostgreSQL accepts only a rollback
)
