package diagnose

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
)

// A statement is an SQL statement or a Redis command of a run.
type statement struct {
	*event.Event
	response *event.Event // the last one, or nil
	of       *transaction
	canceled bool     // its client gave up while it ran
	writes   []string // tables
	updates  []string // those that it writes with UPDATE
}

// A transaction is the statements of one connection from BEGIN to its end, or a single statement.
type transaction struct {
	statements []*statement
	commits    bool       // the last statement asks for the changes to be kept
	stray      *statement // a write that its client sent as if an error had not ended it
}

var (
	sqlBegin    = regexp.MustCompile(`(?i)^(BEGIN|START TRANSACTION)\b`)
	sqlCommit   = regexp.MustCompile(`(?i)(^|; ?)(COMMIT|END)\W*$`)
	sqlRollback = regexp.MustCompile(`(?i)^(ROLLBACK|ABORT)\W*$`)
	sqlSelect   = regexp.MustCompile(`(?i)\bSELECT\b`)
	sqlWrite    = regexp.MustCompile(`(?i)(\bFOR (?:NO KEY )?|\bDO )?\b(INSERT INTO|UPDATE|DELETE FROM|MERGE INTO) (?:ONLY )?(?:[\w"]+\.)?"?(\w+)`)
	noRows      = regexp.MustCompile(`^(INSERT 0|UPDATE|DELETE|MERGE) 0$`)
)

// transactionsOf returns the database transactions among some events, in the order of their start.
func transactionsOf(events []*event.Event) (list []*transaction) {
	responses := map[*event.Event]*event.Event{}
	for _, e := range events {
		if e.Request != nil {
			responses[e.Request] = e
		}
	}
	cancellations := filter(events, func(e *event.Event) bool { return e.Role == event.Cancellation })
	open := map[[2]string]*transaction{}
	mysql := map[[2]string]*mysqlConnection{}
	for _, e := range events {
		if c := mysql[[2]string{e.Dst, e.Src}]; c != nil && e.Session != nil {
			c.observe(e)
		}
		connection := [2]string{e.Src, e.Dst}
		if e.Kind == event.Message && e.Proto == string(protocol.MySQL) && mysql[connection] == nil {
			mysql[connection] = new(mysqlConnection)
		}
		if e.Role != event.Command {
			continue
		}
		s := &statement{Event: e, response: responses[e]}
		// A cancellation has a connection of its own, and its key is not recorded.
		s.canceled = s.isSQL() && s.response != nil && s.response.At-e.At > prompt && slices.ContainsFunc(cancellations, func(c *event.Event) bool {
			return c.Host == e.Host && c.To == e.To && e.At < c.At && c.At < s.response.At
		})
		switch {
		case !s.isSQL():
			new(transaction).add(s)
		case s.isMySQL():
			mysql[connection].add(s)
		default:
			open[connection] = addPostgres(open[connection], s)
		}
		if len(s.of.statements) == 1 {
			list = append(list, s.of)
		}
	}
	return list
}

// addPostgres appends s to the open transaction t, or to a new one. It returns the transaction that
// is open afterwards, or nil.
func addPostgres(t *transaction, s *statement) *transaction {
	begins, commits := sqlBegin.MatchString(s.Text), sqlCommit.MatchString(s.Text)
	alone := t == nil && !begins
	if t == nil || begins {
		t = new(transaction)
	}
	t.add(s)
	if s.response == nil || !noRows.MatchString(s.response.Text) {
		s.noteWrites(sqlWrite, s.Text)
	}
	if t.commits = commits || alone; t.commits || sqlRollback.MatchString(s.Text) {
		return nil
	}
	return t
}

// noteWrites finds the tables that sql changes. The groups of the pattern are a word that gives the
// verb another meaning, the verb, and the table.
func (s *statement) noteWrites(pattern *regexp.Regexp, sql string) {
	for _, m := range pattern.FindAllStringSubmatch(sql, -1) {
		if m[1] == "" {
			table := strings.ToLower(m[3])
			if s.writes = append(s.writes, table); strings.EqualFold(m[2], "UPDATE") {
				s.updates = append(s.updates, table)
			}
		}
	}
}

func (s *statement) isSQL() bool { return s.Proto == string(protocol.Postgres) || s.isMySQL() }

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

// reads reports whether s is a query that names a table.
func (s *statement) reads(table string) bool {
	names := func(word string) bool { return word == table || strings.HasSuffix(word, "."+table) }
	return len(s.writes) == 0 && s.answered() && !s.rejected() && sqlSelect.MatchString(s.Text) &&
		slices.ContainsFunc(event.Words(strings.ToLower(s.Text)), names)
}

func (t *transaction) add(s *statement) { t.statements, s.of = append(t.statements, s), t }

func (t *transaction) final() *statement { return t.statements[len(t.statements)-1] }

// writes returns the statements that change tables.
func (t *transaction) writes() []*statement {
	return slices.DeleteFunc(slices.Clone(t.statements), func(s *statement) bool { return len(s.writes) == 0 })
}

// committed returns when the server reported the commit, or 0.
func (t *transaction) committed() time.Duration {
	failed := func(s *statement) bool { return s.response == nil || s.rejected() }
	// In PostgreSQL, any error dooms the transaction.
	if !t.commits || failed(t.final()) || !t.final().isMySQL() && slices.ContainsFunc(t.statements, failed) {
		return 0
	}
	return t.final().response.At
}
