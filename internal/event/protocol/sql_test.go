package protocol

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// outline formats statements as in "UPDATE: UPDATE t, SELECT u; COMMIT".
func outline(q *event.Query) string {
	var list []string
	for _, s := range q.Statements {
		var tables []string
		for _, a := range s.Tables {
			tables = append(tables, fmt.Sprint(a.Verb, " ", a.Table))
		}
		list = append(list, strings.TrimSuffix(string(s.Verb)+": "+s.Savepoint+strings.Join(tables, ", "), ": "))
	}
	return strings.Join(list, "; ")
}

func TestParseQuery(t *testing.T) {
	for _, c := range []struct{ sql, want string }{
		{"", ""},
		{"-- name: Add\n/* update x */ insert into public.\"Orders\"(a) values ($1), ($2)", "INSERT: INSERT orders"},
		{"INSERT IGNORE INTO `app`.`t` (n) VALUES (1) ON DUPLICATE KEY UPDATE n = 2, m = 3", "INSERT: INSERT t"},
		{"INSERT INTO t SELECT a, b FROM u ON CONFLICT (a) DO UPDATE SET a = 1, b = 2", "INSERT: INSERT t, SELECT u"},
		{"insert t set n = lower(replace('a', 'a', 'b'))", "INSERT: INSERT t"},
		{"REPLACE INTO t VALUES (';'); UPDATE LOW_PRIORITY IGNORE u SET n = 1, m = 2;", "INSERT: INSERT t; UPDATE: UPDATE u"},
		{"UPDATE ONLY t SET n = (SELECT max(n) FROM v) FROM u WHERE a IS DISTINCT FROM b RETURNING a, b", "UPDATE: UPDATE t, SELECT u, SELECT v"},
		{"DELETE a FROM t a JOIN u USING (id)", "DELETE: DELETE t, SELECT u"},
		{"DELETE QUICK FROM t", "DELETE: DELETE t"},
		{"MERGE INTO t USING u ON a = b WHEN MATCHED THEN UPDATE SET a = 1, b = 2", "MERGE: MERGE t, SELECT u"},
		{"LOAD DATA LOCAL INFILE 'f' INTO TABLE t", "INSERT: INSERT t"},
		{"SELECT extract(day from a), 'DELETE FROM x', t.from FROM t AS a, u FOR UPDATE OF a, u", "SELECT: SELECT t, SELECT u"},
		{"SELECT * FROM (SELECT 1 FROM t) a, generate_series(1, 2) b ORDER BY c, d", "SELECT: SELECT t"},
		{"(SELECT a FROM t) UNION (SELECT a FROM u)", "SELECT: SELECT t, SELECT u"},
		{"WITH start AS (DELETE FROM t RETURNING *) SELECT 1", "SELECT: DELETE t"},
		{"WITH a(n) AS (SELECT 1 FROM u) UPDATE t SET n = 1", "UPDATE: UPDATE t, SELECT u"},
		{"begin isolation level serializable; start transaction; XA START 'x'", "BEGIN; BEGIN; BEGIN"},
		{"commit work; end; XA COMMIT 'x'; abort; ROLLBACK AND CHAIN", "COMMIT; COMMIT; COMMIT; ROLLBACK; ROLLBACK"},
		{`SAVEPOINT "A"; ROLLBACK WORK TO SAVEPOINT a; ROLLBACK TO b`, "SAVEPOINT: a; ROLLBACK TO: a; ROLLBACK TO: b"},
		{"KILL QUERY 7", "KILL"},

		// These only look like the statements above.
		{"START REPLICA; XA END 'x'; XA", "; ; "},
		{"CREATE OR REPLACE VIEW v AS SELECT 1; EXPLAIN UPDATE t SET n = 1", "; "},
		{"ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES u (n) ON DELETE CASCADE", ""},
		{"CREATE PROCEDURE p() BEGIN DELETE FROM t; DELETE FROM u; END", ""},
		{"BEGIN NOT ATOMIC DELETE FROM t; END", ""},
		{"DO $$ BEGIN DELETE FROM t; END $$", ""},
		{`INSERT INTO t VALUES ('a\'; DELETE FROM u')`, "INSERT: INSERT t"},
	} {
		if got := outline(ParseQuery(c.sql, nil)); got != c.want {
			t.Errorf("%s\n got %s\nwant %s", c.sql, got, c.want)
		}
		for n := range len(c.sql) { // malformed SQL must not panic
			ParseQuery(c.sql[:n], nil)
			ParseQuery(c.sql[n:], nil)
		}
	}
}

// The captures are of real clients and servers.
func TestDecodedQueries(t *testing.T) {
	want := map[string]string{
		"testdata/pgx.txt":      `INSERT: INSERT t ["a" "00000001"] open`,
		"testdata/psql.txt":     `BEGIN; SELECT [] doomed`,
		"testdata/mysql-go.txt": `SELECT: SELECT t ["-7"] idle`,
	}
	states := map[event.TransactionState]string{event.Idle: "idle", event.InTransaction: "open", event.Doomed: "doomed"}
	eachCapture(t, func(t *testing.T, c capture) {
		var got strings.Builder
		messages := play(c.chunks, 1).Messages()
		for _, m := range messages {
			if sql := m.Protocol == Postgres || m.Protocol == MySQL; sql && m.Role == event.Command && m.Query == nil {
				t.Errorf("%q has no query", m.Text)
			}
			if m.Session != nil && m.Request >= 0 && messages[m.Request].Query != nil {
				q := messages[m.Request].Query
				var values []string
				for _, v := range q.Parameters {
					values = append(values, v.Text)
				}
				fmt.Fprintf(&got, "%s %q %s\n", outline(q), values, states[m.Session.Transaction])
			}
		}
		if !strings.Contains(got.String(), want[c.path]) {
			t.Errorf("got\n%swant a line %s", &got, want[c.path])
		}
	})
}
