package diagnose

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/event"
)

var (
	mysqlComment  = regexp.MustCompile(`/\*.*?\*/ ?`)
	mysqlBegin    = regexp.MustCompile(`(?i)^(BEGIN( WORK)? ?(;|$)|START TRANSACTION\b|XA (START|BEGIN)\b)`)
	mysqlCommit   = regexp.MustCompile(`(?i)(^|; ?)(XA )?COMMIT\b[^;]*\W*$`)
	mysqlRollback = regexp.MustCompile(`(?i)(^|; ?)(XA ROLLBACK\b[^;]*|ROLLBACK( WORK)?( AND( NO)? CHAIN)?(( NO)? RELEASE)?)\W*$`)
	// mysqlWrite has the groups of sqlWrite.
	mysqlWrite = regexp.MustCompile(`(?i)(\b(?:FOR|KEY|ON|OR|BEFORE|AFTER) )?\b(INSERT|REPLACE|UPDATE|DELETE|INTO TABLE) ` +
		"(?:(?:LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE) )*(?:INTO |[^ ]+ FROM |FROM )?(?:[\\w`\"]+\\.)?[`\"]?(\\w+)")
)

// A mysqlConnection follows the transactions of one connection. Their limits come from the state
// that the server reports: besides COMMIT, statements such as ALTER TABLE commit, without autocommit
// any statement begins a transaction, and only some errors end one.
type mysqlConnection struct {
	open   *transaction
	undone *transaction // the previous one, if an error ended it and the client has not reacted
	manual bool         // autocommit is off
}

// observe notes a result. Those of a login or a reset end a transaction without a statement.
func (c *mysqlConnection) observe(e *event.Event) {
	c.manual = !e.Session.Autocommit
	if e.Session.Transaction == event.Idle && e.Request != nil && e.Request.Role != event.Command {
		c.open, c.undone = nil, nil
	}
}

// add appends s to the open transaction, or to a new one.
func (c *mysqlConnection) add(s *statement) {
	sql := mysqlComment.ReplaceAllString(s.Text, "")
	begins, commits, rollsBack := mysqlBegin.MatchString(sql), mysqlCommit.MatchString(sql), mysqlRollback.MatchString(sql)
	// Without a result, the text has to tell.
	var after event.Session
	if (c.open != nil || begins || c.manual) && !commits && !rollsBack {
		after.Transaction = event.InTransaction
	}
	if s.response != nil && s.response.Session != nil {
		after = *s.response.Session
	}
	if !after.NoRows {
		s.noteWrites(mysqlWrite, sql)
	}
	if begins && c.open != nil { // it commits the open transaction
		c.open.add(&statement{Event: s.Event, response: s.response})
		c.open.commits, c.open = true, nil
	}
	if begins || commits || rollsBack {
		c.undone = nil
	} else if c.undone != nil && len(s.writes) > 0 && !s.rejected() {
		c.undone.stray, c.undone = s, nil
	}
	t, alone := c.open, c.open == nil && !begins && !c.manual
	if t == nil {
		t = new(transaction)
	}
	t.add(s)
	c.open = nil
	switch {
	case rollsBack:
	case commits:
		t.commits = true
	case after.Transaction == event.InTransaction:
		c.open = t
	case s.rejected() && !alone:
		c.undone = t
	default:
		t.commits = true
	}
}

// partialCommits finds MySQL transactions whose client went on after an error. Most errors, such as a
// lock wait timeout, undo only their statement. A deadlock undoes the transaction, so that later
// statements run without it.
func partialCommits(sql []*transaction) (list []anomaly) {
	for _, t := range sql {
		i := slices.IndexFunc(t.statements, (*statement).rejected)
		if i < 0 {
			continue
		}
		failed := t.statements[i]
		retried := slices.ContainsFunc(t.statements[i:], func(s *statement) bool { return !s.rejected() && s.repeats(failed) })
		kept := slices.DeleteFunc(t.writes(), (*statement).rejected)
		switch end := t.final(); {
		case t.stray != nil && t.stray.of.committed() != 0:
			list = append(list, anomaly{
				fmt.Sprintf("%s committed %v after %s had rolled its transaction back", end.Host, t.stray, end.To),
				[]string{fmt.Sprintf("%v had failed: %s", end, end.response.Text)},
				[]*statement{t.stray, end},
			})
		case len(kept) > 0 && !retried && t.committed() != 0:
			list = append(list, anomaly{
				fmt.Sprintf("%s committed a transaction on %s with %v but without %v", end.Host, end.To, kept[0], failed),
				[]string{"that statement had failed: " + failed.response.Text},
				[]*statement{end, failed, kept[0]},
			})
		}
	}
	return list
}
