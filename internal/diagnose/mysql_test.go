package diagnose

import (
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
)

// explainMySQL is like explain, for exchanges of the form "client request | response". A response may
// have the words "open" (in a transaction), "manual" (no autocommit) and "none" (no rows). The
// request "login" is not a statement.
func explainMySQL(exchanges ...string) string {
	q := &inquiry{scene: scene{run: new(event.Run), failure: event.Failure{At: time.Minute}}}
	for i, exchange := range exchanges {
		client, rest, _ := strings.Cut(exchange, " ")
		text, result, answered := strings.Cut(rest, " | ")
		at := time.Duration(i+1) * 100 * time.Millisecond
		request := &event.Event{
			Kind: event.Message, At: at, End: at + 1, Fate: event.Delivered, Proto: string(protocol.MySQL),
			Host: client, Src: client, To: "db", Dst: "db", Text: text, IsRequest: true,
		}
		if text != "login" {
			request.Role, request.Query = event.Command, parse(text)
		}
		if q.past = append(q.past, request); !answered {
			continue
		}
		has := func(word string) bool { return strings.Contains(result, word) }
		response := &event.Event{
			Kind: event.Message, At: at + 2, End: at + 3, Fate: event.Delivered, Src: "db", Dst: client, Text: result, Request: request,
			Session: &event.Session{Transaction: event.Idle, Autocommit: !has("manual"), NoRows: has("none")},
		}
		if has("open") {
			response.Session.Transaction = event.InTransaction
		}
		if has("ERROR") {
			response.Role = event.Rejection
		}
		q.past = append(q.past, response)
	}
	q.explainDatabases()
	var lines []string
	for _, v := range q.evidence {
		lines = append(append(lines, v.Clause), v.Details...)
	}
	return strings.Join(lines, "; ")
}

func TestMySQLAnomalies(t *testing.T) {
	const (
		begin, read, write, other = "a BEGIN | open", "a SELECT n FROM `app`.`t` | 1 row", "UPDATE `t` SET n = ?", "DELETE FROM u"

		subject    = "a's transaction on db with \"UPDATE `t` SET n = ?\""
		ambiguous  = "no response arrived in time for the commit of " + subject
		lostUpdate = "a read \"SELECT n FROM `app`.`t`\" and later wrote \"UPDATE `t` SET n = ?\"; in between, another connection from b committed \"UPDATE `t` SET n = ?\""
	)
	// race has b's exchanges between a's read and write.
	race := func(b ...string) []string { return append(append([]string{read}, b...), "a "+write+" | OK") }
	for _, c := range []struct {
		name      string
		exchanges []string
		want      string
	}{
		{"ambiguous commit", []string{begin, "a " + write + " | open", "a /* id */ commit work"}, ambiguous},
		{"ambiguous autocommit", []string{"a " + write}, ambiguous},
		{"lock wait", []string{begin, "a " + write}, subject + " was abandoned before its commit"},
		{"no autocommit", []string{"a login | manual", "a " + write}, subject + " was abandoned before its commit"},
		{"commit without autocommit", []string{"a SET autocommit=0 | manual", "a " + write + " | open manual", "a COMMIT"}, ambiguous},
		{"new connection from the same port", []string{begin, "a login | OK", "a " + write}, ambiguous},
		{"deadlock", []string{begin, "a " + write + " | ERROR 1213", "a ROLLBACK | OK", "a " + other + " | OK"}, subject + " failed: ERROR 1213"},
		{"write after a deadlock", []string{begin, "a SELECT 1 FOR UPDATE | ERROR 1213", "a " + other + " | OK", "a COMMIT | OK"},
			`a committed "DELETE FROM u" after db had rolled its transaction back; "SELECT 1 FOR UPDATE" had failed: ERROR 1213`},
		{"write after a failed autocommit", []string{"a SELECT 1 | ERROR 1213", "a " + other + " | OK"}, ""},
		{"commit after a lock wait timeout", []string{begin, "a " + other + " | open", "a " + write + " | ERROR 1205 open", "a COMMIT | OK"},
			"a committed a transaction on db with \"DELETE FROM u\" but without \"UPDATE `t` SET n = ?\"; that statement had failed: ERROR 1205 open"},
		{"commit after a rollback to a savepoint", []string{begin, "a " + other + " | open", "a SAVEPOINT s | open", "a " + write + " | ERROR 1205 open", "a ROLLBACK TO s | open", "a COMMIT | OK"}, ""},
		{"retried statement", []string{begin, "a " + write + " | ERROR 1205 open", "a " + write + " | open", "a COMMIT | OK"}, ""},
		{"lost update", race("b " + write + " | OK"), lostUpdate},
		{"no matching row", race("b " + write + " | none"), ""},
		{"rolled back", race("b BEGIN | open", "b "+write+" | open", "b ROLLBACK | OK"), ""},
		{"never committed", race("b login | manual", "b "+write+" | open manual"), ""},
		{"write before a savepoint", race("b BEGIN | open", "b "+write+" | open", "b SAVEPOINT s | open", "b ROLLBACK TO SAVEPOINT s | open", "b COMMIT | OK"), lostUpdate},
		{"write after a savepoint", race("b BEGIN | open", "b SAVEPOINT s | open", "b "+write+" | open", "b ROLLBACK TO SAVEPOINT s | open", "b COMMIT | OK"), ""},
		{"committed by DDL", race("b BEGIN | open", "b "+write+" | open", "b DROP TABLE v | OK", "b ROLLBACK | OK"), lostUpdate},
		{"committed by BEGIN", race("b BEGIN | open", "b "+write+" | open", "b BEGIN | open", "b ROLLBACK | OK"), lostUpdate},
	} {
		if got := explainMySQL(c.exchanges...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}
