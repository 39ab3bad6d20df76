package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
)

// A statement is an SQL statement or a Redis command of a run.
type statement struct {
	*event.Event
	response *event.Event // the last one, or nil
	of       *transaction
	canceled bool // its client gave up while it ran
	undone   bool // by a rollback to a savepoint
	writes   []event.Access
}

// A transaction is the statements of one connection from BEGIN to its end, or a single statement.
type transaction struct {
	statements []*statement
	commits    bool       // the last statement asks for the changes to be kept
	rollsBack  bool       // it asks for them to be undone
	stray      *statement // a write that its client sent as if an error had not ended it
}

// transactionsOf returns the database transactions among some events, in the order of their start.
func transactionsOf(events []*event.Event) (list []*transaction) {
	responses := map[*event.Event]*event.Event{}
	for _, e := range events {
		if e.Request != nil {
			responses[e.Request] = e
		}
	}
	cancellations := filter(events, func(e *event.Event) bool { return e.Role == event.Cancellation })
	connections := map[[2]string]*connection{}
	for _, e := range filter(events, func(e *event.Event) bool { return e.Role == event.Command || responses[e] != nil }) {
		key := [2]string{e.Src, e.Dst}
		c := cmp.Or(connections[key], new(connection))
		if connections[key] = c; e.Role != event.Command {
			c.observe(responses[e].Session)
			continue
		}
		s := &statement{Event: e, response: responses[e]}
		// A cancellation has a connection of its own, and its key is not recorded.
		s.canceled = s.isSQL() && s.response != nil && s.response.At-e.At > prompt && slices.ContainsFunc(cancellations, func(c *event.Event) bool {
			return c.Host == e.Host && c.To == e.To && e.At < c.At && c.At < s.response.At
		})
		if s.isSQL() {
			c.add(s)
		} else {
			new(transaction).add(s)
		}
		if len(s.of.statements) == 1 {
			list = append(list, s.of)
		}
	}
	return list
}

// A connection follows the transactions of one SQL connection. Their limits come from the state
// that the server reports. In MySQL, statements such as ALTER TABLE commit too, without autocommit
// any statement begins a transaction, and only some errors end one.
type connection struct {
	open   *transaction
	undone *transaction // the previous one, if an error ended it and the client has not reacted
	manual bool         // autocommit is off
}

// observe notes the state after a request that is no statement, if the server has reported it.
// A login or a reset ends a transaction.
func (c *connection) observe(after *event.Session) {
	if after == nil {
		return
	}
	if c.manual = !after.Autocommit; after.Transaction == event.Idle {
		c.open, c.undone = nil, nil
	}
}

// add appends s to the open transaction, or to a new one.
func (c *connection) add(s *statement) {
	after := event.Session{Autocommit: !c.manual}
	if s.response != nil && s.response.Session != nil {
		after = *s.response.Session
	}
	begins, commits, rollsBack := s.Query.First() == event.Begin, false, false
	for _, part := range s.Query.Statements {
		commits, rollsBack = part.Verb == event.Commit, part.Verb == event.Rollback
		for _, a := range part.Tables {
			// The rows of a SELECT say nothing about the writes in its WITH clause.
			if a.Verb != event.Select && (!after.NoRows || part.Verb == event.Select) {
				s.writes = append(s.writes, a)
			}
		}
	}
	if begins && c.open != nil && s.isMySQL() { // it commits the open transaction
		c.open.add(&statement{Event: s.Event, response: s.response})
		c.open.commits, c.open = true, nil
	}
	if begins || commits || rollsBack {
		c.undone = nil
	} else if c.undone != nil && len(s.writes) > 0 && !s.rejected() {
		c.undone.stray, c.undone = s, nil
	}
	t, alone := cmp.Or(c.open, new(transaction)), c.open == nil && !begins && !c.manual
	t.followSavepoints(s)
	t.add(s)
	c.open, c.manual = nil, !after.Autocommit
	switch {
	case commits || rollsBack:
		t.commits, t.rollsBack = commits, rollsBack
	case after.Transaction == 0 && !alone, after.Transaction == event.InTransaction, after.Transaction == event.Doomed:
		c.open = t
	case s.rejected() && !alone:
		c.undone = t
	default:
		t.commits = true
	}
}

func (s *statement) isSQL() bool { return s.Query != nil }

func (s *statement) isMySQL() bool { return s.Proto == string(protocol.MySQL) }

// repeats reports whether s has the text and the values of another statement.
func (s *statement) repeats(other *statement) bool {
	return s.Text == other.Text && s.Body == other.Body
}

// sameCaller reports whether one goroutine has sent s and another statement.
func (s *statement) sameCaller(other *statement) bool { return s.Go != 0 && s.Go == other.Go }

// answered reports whether the client has received a response in time.
func (s *statement) answered() bool {
	return s.response != nil && s.response.Fate == event.Delivered && !s.canceled
}

func (s *statement) rejected() bool { return s.response != nil && s.response.Role == event.Rejection }

// reads reports whether s is a query that may return the rows of a write.
func (s *statement) reads(rows event.Access) bool {
	return len(s.writes) == 0 && s.answered() && !s.rejected() && slices.ContainsFunc(s.Query.Statements, func(part event.Statement) bool {
		return slices.ContainsFunc(part.Tables, func(a event.Access) bool { return a.Verb == event.Select && a.Overlaps(rows) })
	})
}

func (t *transaction) add(s *statement) { t.statements, s.of = append(t.statements, s), t }

func (t *transaction) final() *statement { return t.statements[len(t.statements)-1] }

// followSavepoints marks the statements that s undoes, if it rolls back to a savepoint.
func (t *transaction) followSavepoints(s *statement) {
	for _, part := range s.Query.Statements {
		if part.Verb != event.RollbackTo || s.response == nil || s.rejected() {
			continue
		}
		for i, old := range slices.Backward(t.statements) {
			if slices.ContainsFunc(old.Query.Statements, func(p event.Statement) bool { return p.Verb == event.Savepoint && p.Savepoint == part.Savepoint }) {
				for _, later := range t.statements[i:] {
					later.undone = true
				}
				break
			}
		}
	}
}

// lasting returns the statements that no rollback to a savepoint has undone.
func (t *transaction) lasting() []*statement {
	return filter(t.statements, func(s *statement) bool { return !s.undone })
}

// writes returns the statements that change tables.
func (t *transaction) writes() []*statement {
	return filter(t.statements, func(s *statement) bool { return len(s.writes) > 0 })
}

// committed returns when the server reported the commit, or 0.
func (t *transaction) committed() time.Duration {
	end := t.final()
	// PostgreSQL responds to the COMMIT of a doomed transaction with the tag ROLLBACK.
	if !t.commits || end.response == nil || end.rejected() || end.response.Text == "ROLLBACK" {
		return 0
	}
	return end.response.At
}
