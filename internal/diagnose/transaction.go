package diagnose

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/protocol"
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
type transaction struct{ statements []*statement }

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
	for _, e := range filter(events, func(e *event.Event) bool { return e.Role == event.Command }) {
		connection := [2]string{e.Src, e.Dst}
		s := &statement{Event: e, response: responses[e], of: open[connection]}
		if s.of == nil || s.isSQL() && sqlBegin.MatchString(e.Text) {
			s.of = new(transaction)
			list = append(list, s.of)
		}
		if s.of.statements = append(s.of.statements, s); !s.isSQL() {
			continue
		}
		// A cancellation has a connection of its own, and its key is not recorded.
		s.canceled = s.response != nil && s.response.At-e.At > prompt && slices.ContainsFunc(cancellations, func(c *event.Event) bool {
			return c.Host == e.Host && c.To == e.To && e.At < c.At && c.At < s.response.At
		})
		for _, m := range sqlWrite.FindAllStringSubmatch(e.Text, -1) {
			if m[1] == "" && (s.response == nil || !noRows.MatchString(s.response.Text)) {
				table := strings.ToLower(m[3])
				if s.writes = append(s.writes, table); strings.EqualFold(m[2], "UPDATE") {
					s.updates = append(s.updates, table)
				}
			}
		}
		if sqlCommit.MatchString(e.Text) || sqlRollback.MatchString(e.Text) {
			delete(open, connection)
		} else if sqlBegin.MatchString(e.Text) {
			open[connection] = s.of
		}
	}
	return list
}

func (s *statement) isSQL() bool { return s.Proto == string(protocol.Postgres) }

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

func (t *transaction) final() *statement { return t.statements[len(t.statements)-1] }

// writes returns the statements that change tables.
func (t *transaction) writes() []*statement {
	return slices.DeleteFunc(slices.Clone(t.statements), func(s *statement) bool { return len(s.writes) == 0 })
}

// commits reports whether the last statement asks for the transaction's changes to be kept.
func (t *transaction) commits() bool {
	return sqlCommit.MatchString(t.final().Text) || !sqlBegin.MatchString(t.statements[0].Text)
}

// committed returns when the server reported the commit, or 0.
func (t *transaction) committed() time.Duration {
	failed := func(s *statement) bool { return s.response == nil || s.rejected() }
	if !t.commits() || slices.ContainsFunc(t.statements, failed) {
		return 0
	}
	return t.final().response.At
}
