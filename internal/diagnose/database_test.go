package diagnose

import (
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
)

// explain returns the database evidence for exchanges of the form "client>server request | response",
// 100 ms apart. A missing response is lost, and the server "redis" speaks that protocol. A client
// may have a port. A request that starts with "+" is in one write with the one before. A response
// of PostgreSQL may end with " | " and the status of ReadyForQuery.
func explain(exchanges ...string) string { return explainEvery(100*time.Millisecond, exchanges...) }

// explainEvery is explain with another interval. The failure follows the last exchange by as much.
func explainEvery(interval time.Duration, exchanges ...string) string {
	q := &inquiry{scene: scene{run: new(event.Run), failure: event.Failure{At: time.Duration(len(exchanges)+1) * interval, Message: "got NOSCRIPT No matching script"}}}
	for i, exchange := range exchanges {
		hosts, rest, _ := strings.Cut(exchange, " ")
		client, server, _ := strings.Cut(hosts, ">")
		host, _, _ := strings.Cut(client, ":")
		text, result, answered := strings.Cut(rest, " | ")
		at, proto := time.Duration(i+1)*interval, protocol.Postgres
		text, pipelined := strings.CutPrefix(text, "+")
		if pipelined {
			at -= interval
		}
		if server == "redis" {
			proto = protocol.Redis
		}
		request := &event.Event{
			Kind: event.Message, At: at, End: at + 1, Fate: event.Delivered, Proto: string(proto),
			Host: host, Src: client, To: server, Dst: server, Text: text, IsRequest: true, Role: event.Command,
		}
		if proto == protocol.Postgres {
			request.Query = parse(text)
		}
		if q.past = append(q.past, request); answered {
			response := &event.Event{Kind: event.Message, At: at + 2, End: at + 3, Fate: event.Delivered, Text: result, Request: request}
			if proto == protocol.Postgres {
				result, status, _ := strings.Cut(result, " | ")
				state := map[string]event.TransactionState{"I": event.Idle, "T": event.InTransaction, "E": event.Doomed}[status]
				response.Text, response.Session = result, &event.Session{Transaction: state, Autocommit: true, NoRows: strings.HasSuffix(result, " 0")}
			}
			if strings.HasPrefix(result, "ERROR") {
				response.Role = event.Rejection
			}
			q.past = append(q.past, response)
		}
	}
	q.explainDatabases()
	var lines []string
	for _, v := range q.evidence {
		lines = append(append(lines, v.Clause), v.Details...)
	}
	return strings.Join(lines, "; ")
}

// parse returns the query for SQL that may end with " @ " and its parameters.
func parse(text string) *event.Query {
	sql, parameters, _ := strings.Cut(text, " @ ")
	var values []event.Value
	for _, s := range strings.Fields(parameters) {
		v := event.Value{Format: event.Textual, Text: s}
		if digits, ok := strings.CutPrefix(s, "0x"); ok {
			v = event.Value{Format: event.Binary, Text: digits}
		}
		values = append(values, v)
	}
	return protocol.ParseQuery(sql, values)
}

// A client that is told of a broken connection retries long before a response is overdue.
func TestQuickRetries(t *testing.T) {
	const twice = `a sent "INCR k" to redis again on another connection, although redis had received it`
	for _, c := range []struct {
		name      string
		exchanges []string
		want      string
	}{
		{"command", []string{"a>redis INCR k", "a:2>redis INCR k | 2"}, twice},
		{"pipeline", []string{"a>redis INCR k | 1", "a>redis +EXPIRE k 9", "a:2>redis INCR k | 2"}, twice},
		{"next request", []string{"a>redis INCR k | 1", "a>redis EXPIRE k 9", "a:2>redis INCR k | 2"}, ""},
		{"two clients", []string{"a>redis INCR k | 1", "a:2>redis INCR k | 2"}, ""},
		{"query", []string{"a>redis GET k", "a:2>redis GET k | 2"}, ""},
		{"commit", []string{"a>db INSERT INTO t VALUES (1)", "a:2>db INSERT INTO t VALUES (1) | INSERT 0 1"},
			`no response arrived in time for the commit of a's transaction on db with "INSERT INTO t VALUES (1)"; a later ran that statement with the same values`},
	} {
		if got := explainEvery(time.Millisecond, c.exchanges...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestDatabaseAnomalies(t *testing.T) {
	const read, write = "SELECT n FROM public.t", "UPDATE t SET n = $1"
	for _, c := range []struct {
		name      string
		exchanges []string
		want      string
	}{
		{"ambiguous commit", []string{"a>db begin | BEGIN", "a>db INSERT INTO t VALUES (1) | INSERT 0 1", "a>db commit", "a>db INSERT INTO t VALUES (1) | INSERT 0 1"},
			`no response arrived in time for the commit of a's transaction on db with "INSERT INTO t VALUES (1)"; a later ran that statement with the same values`},
		{"error", []string{"a>db " + write + " | ERROR 40001"}, `a's transaction on db with "UPDATE t SET n = $1" failed: ERROR 40001`},
		{"unanswered query", []string{"a>db " + read + " FOR UPDATE OF t"}, ""},
		{"lost update", []string{"a>db " + read + " | SELECT 1", "b>db " + write + " | UPDATE 1", "a>db " + write + " | UPDATE 1"},
			`a read "SELECT n FROM public.t" and later wrote "UPDATE t SET n = $1"; in between, another connection from b committed "UPDATE t SET n = $1"`},
		{"failed compare-and-swap", []string{"a>db " + read + " | SELECT 1", "b>db " + write + " | UPDATE 1", "a>db " + write + " | UPDATE 0"}, ""},
		{"rolled back", []string{"a>db " + read + " | SELECT 1", "b>db BEGIN | BEGIN", "b>db " + write + " | UPDATE 1", "b>db ROLLBACK | ROLLBACK", "a>db " + write + " | UPDATE 1"}, ""},
		{"serial", []string{"b>db " + write + " | UPDATE 1", "a>db " + read + " | SELECT 1", "a>db " + write + " | UPDATE 1"}, ""},
		{"stale read", []string{"a>new " + write + " | UPDATE 1", "a>old " + read + " | SELECT 1"},
			`a read "SELECT n FROM public.t" from old, after "UPDATE t SET n = $1" had committed on new`},
		{"read from the new primary", []string{"a>old " + write + " | UPDATE 1", "a>new DELETE FROM u | DELETE 1", "a>new " + read + " | SELECT 1"}, ""},
		{"lost publication", []string{"a>redis GET k", "a>redis PUBLISH c m", "a>redis PING"}, `a got no response to "PUBLISH c m" from redis`},
		{"expired lock", []string{"a>redis SET l 1 PX 5 NX | OK", "b>redis SET l 2 PX 5 NX | (nil)", "b>redis SET l 2 PX 5 NX | OK"},
			`b got the lock "SET l 2 PX 5 NX" that a had taken 200ms earlier and not released`},
		{"resubscribed", []string{"a>db LISTEN c | LISTEN", "a2>db LISTEN c | LISTEN", "a:2>db LISTEN c | LISTEN"},
			`a repeated "LISTEN c" on a new connection to db, which keeps no messages for a subscriber that is away`},
		{"nothing published", []string{"a>redis SUBSCRIBE c | subscribe", "a:2>redis SUBSCRIBE c | subscribe"}, ""},
		{"subscribed twice", []string{"a>redis SUBSCRIBE c | subscribe", "b>redis PUBLISH c m | 1", "a>redis SUBSCRIBE c | subscribe"}, ""},
		{"quoted response", []string{"a>redis EVALSHA f 0 | NOSCRIPT No matching script", "a>redis PING | PONG"},
			`the failure mentions a part of a's traffic with redis; "EVALSHA f 0": NOSCRIPT No matching script`},
		{"released lock", []string{"a>redis SET l 1 NX | OK", "a>redis EVALSHA f 1 l 1 | 1", "b>redis SET l 2 NX | OK"}, ""},
	} {
		if got := explain(c.exchanges...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestSavepoints(t *testing.T) {
	const (
		begin, first, savepoint = "a>db BEGIN | BEGIN | T", "a>db DELETE FROM u | DELETE 1 | T", "a>db SAVEPOINT s | SAVEPOINT | T"
		fails, back, commit     = "a>db INSERT INTO t VALUES (1) | ERROR 23505 | E", "a>db ROLLBACK TO SAVEPOINT s | ROLLBACK | T", "a>db COMMIT | COMMIT | I"
		refused                 = "a>db COMMIT | ROLLBACK | I"
		read, write             = "b>db SELECT n FROM u | SELECT 1 | I", "UPDATE u SET n = 1 | UPDATE 1"

		failed = `a's transaction on db with "DELETE FROM u" failed: `
	)
	for _, c := range []struct {
		name      string
		exchanges []string
		want      string
	}{
		{"commit after a rollback to a savepoint", []string{begin, first, savepoint, fails, back, commit}, ""},
		{"commit without one", []string{begin, first, savepoint, fails, refused}, failed + "ERROR 23505"},
		{"unknown savepoint", []string{begin, first, fails, "a>db ROLLBACK TO s | ERROR 3B001 | E", refused}, failed + "ERROR 23505"},
		{"second error", []string{begin, first, savepoint, fails, back, "a>db DELETE FROM v | ERROR 40P01 | E", refused}, failed + "ERROR 40P01"},
		{"rollback of the rest", []string{begin, first, savepoint, fails, back, "a>db ROLLBACK | ROLLBACK | I"}, failed + "ERROR 23505"},
		{"undone write", []string{read, begin, savepoint, "a>db " + write, back, commit, "b>db " + write}, ""},
		{"write before the savepoint", []string{read, begin, "a>db " + write, savepoint, fails, back, commit, "b>db " + write},
			`b read "SELECT n FROM u" and later wrote "UPDATE u SET n = 1"; in between, another connection from a committed "UPDATE u SET n = 1"`},
	} {
		if got := explain(c.exchanges...); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// In each case, a reads the whole table, b commits an update, and then a does.
func TestLostUpdateNeedsSameRow(t *testing.T) {
	// It has one dimension, no NULL, and two values of type int4 from index 1: 7 and 8.
	const binaryArray = "0x" + "00000001" + "00000000" + "00000017" + "0000000200000001" + "0000000400000007" + "0000000400000008"
	for _, c := range []struct {
		a, b string // what follows "UPDATE t"
		lost bool
	}{
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id = 2", false},
		{"SET n = 1 WHERE id = 1", "SET n = 2 WHERE id = 1", true},
		{"SET n = $1 WHERE id = $2 @ 5 a", "SET n = $1 WHERE id = $2 @ 5 b", false},
		{"SET n = $1 WHERE id = $2 @ 5 a", "SET n = $1 WHERE id = $2 @ 6 a", true},
		{"SET n = ? WHERE `t`.`id` = ? @ 5 a", "SET n = 1 WHERE id = 'b' LIMIT 1", false},
		{"SET n = ? WHERE `t`.`id` = ? @ 5 a", "SET n = 1 WHERE id = 'A' LIMIT 1", true},
		{"SET n = 1 WHERE (shop = 1 AND id = $1::bigint) AND x IS NULL @ 0x01", "SET n = 1 WHERE shop = 1 AND id = $1 @ 0x02", false},
		{"SET n = 1 WHERE id = $1 @ 0x0001", "SET n = 1 WHERE id = $1 @ 0x00000001", true},
		{"SET n = 1 WHERE id IN (1, 2)", "SET n = 1 WHERE id IN (3, 4)", false},
		{"SET n = 1 WHERE id IN (1, 2)", "SET n = 1 WHERE id IN (2, 3)", true},
		{"SET n = 1 WHERE id = ANY($1) @ {1,2}", "SET n = 1 WHERE id = ANY($1::int[]) @ {\"3\",4}", false},
		{"SET n = 1 WHERE id = ANY($1) @ {1,2}", "SET n = 1 WHERE id = ANY($1::int[]) @ {\"2\",4}", true},
		{"SET n = 1 WHERE id = ANY($1) @ " + binaryArray, "SET n = 1 WHERE id = $1 @ 0x00000009", false},
		{"SET n = 1 WHERE id = ANY($1) @ " + binaryArray, "SET n = 1 WHERE id = $1 @ 0x00000008", true},

		// These may be the same row.
		{"SET n = 1 WHERE id = ANY($1) @ " + binaryArray[:len(binaryArray)-4], "SET n = 1 WHERE id = $1 @ 0x00000009", true},
		{"SET n = 1 WHERE id = ANY($1) @ {1,2", "SET n = 1 WHERE id = 3", true},
		{"SET n = 1 WHERE id = ANY($1) @ {\"a,b\"}", "SET n = 1 WHERE id = 'a,b'", true},
		{"SET n = 1 WHERE id = ANY($1 || ids) @ {1}", "SET n = 1 WHERE id = 3", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE name = 2", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id = $1", true},
		{"SET n = 1 WHERE id = 10", "SET n = 1 WHERE id = $1 @ 0x0a", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id = 2 - 1", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id IN (2 - 1)", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE NOT id = 2", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id = 2 AND x OR y", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE id = 2 AND x = $$a$$ OR y", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 WHERE (SELECT x FROM u WHERE y AND id = 2)", true},
		{"SET n = 1 WHERE id = 1", "SET n = 1 FROM u WHERE u.id = 2", true},
		{"SET n = 3 WHERE n = 2", "SET n = 2 WHERE n = 1", true},
		{"SET m = 3 WHERE n = 2", "SET (m, n) = (2, 2) WHERE n = 1", true},
	} {
		for server, got := range []string{
			explain("a>db SELECT n FROM t | SELECT 2", "b>db UPDATE t "+c.b+" | UPDATE 1", "a>db UPDATE t "+c.a+" | UPDATE 1"),
			explainMySQL("a SELECT n FROM t | 2 rows", "b UPDATE t "+c.b+" | OK", "a UPDATE t "+c.a+" | OK"),
		} {
			if strings.Contains(got, "in between") != c.lost {
				t.Errorf("server %d, %q after %q: got %q, want a lost update: %t", server, c.a, c.b, got, c.lost)
			}
		}
	}
}

func TestLostUpdateNeedsSameSchema(t *testing.T) {
	for other, lost := range map[string]bool{"two.t": false, `"one".t`: true, "t": true} {
		got := explain("a>db SELECT n FROM one.t | SELECT 1", "b>db UPDATE "+other+" SET n = 1 | UPDATE 1", "a>db UPDATE one.t SET n = 1 | UPDATE 1")
		if strings.Contains(got, "in between") != lost {
			t.Errorf("%s: got %q, want a lost update: %t", other, got, lost)
		}
	}
}

func TestLostUpdateQuotesReadOfItsRow(t *testing.T) {
	const read, write = "a>db SELECT n FROM t WHERE id = ", ">db UPDATE t SET n = 1 WHERE id = 1 | UPDATE 1"
	if got := explain(read+"1 | SELECT 1", read+"2 | SELECT 1", "b"+write, "a"+write); !strings.HasPrefix(got, `a read "SELECT n FROM t WHERE id = 1"`) {
		t.Errorf("after reads of two rows, got %q, want the one of row 1", got)
	}
	if got := explain(read+"2 | SELECT 1", "b"+write, "a"+write); got != "" {
		t.Errorf("after a read of another row, got %q, want nothing", got)
	}
}
