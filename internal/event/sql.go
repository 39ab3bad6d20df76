package event

// A Query is what a client asks an SQL server to execute. Unlike the text of an event, it is not
// redacted, so reports must not print it.
type Query struct {
	Text       string // at most the first few kilobytes; "" if the statement's preparation was not seen
	Parameters []Value
}

// A Value is a parameter or a literal.
type Value struct {
	Format Format
	Text   string
}

// A Format says how a [Value] is spelled.
type Format uint8

// The formats. A value that was not seen has the zero Format.
const (
	Null    Format = iota + 1
	Textual        // a number in decimal, or a string without its quotes
	Binary         // PostgreSQL's binary format, in hexadecimal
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
