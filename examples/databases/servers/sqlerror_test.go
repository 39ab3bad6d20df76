//go:build dst

package servers_test

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
)

const (
	inFailedTransaction = "25P02"

	debit = "UPDATE account SET balance = balance - $1"
	total = "SELECT sum(balance) FROM account"
)

var codes = map[dst.SQLError]string{dst.SQLTimeout: queryCanceled, dst.SQLDeadlock: deadlockDetected}

// A coded is an error of either driver.
type coded interface {
	error
	SQLState() string
}

func wantCode(w *dst.World, what string, err error, code string) {
	if e, ok := errors.AsType[coded](err); !ok || e.SQLState() != code {
		w.Fatalf("%s: got %v, want error %s", what, err, code)
	}
}

func withOption(url, option string) string {
	if strings.Contains(url, "?") {
		return url + "&" + option
	}
	return url + "?" + option
}

// checkDriver fails statements on one connection, which must stay usable throughout.
func checkDriver(w *dst.World, app *dst.Host, conn *sql.Conn, fault dst.SQLError) {
	exec := func(text string, args ...any) error {
		_, err := conn.ExecContext(ctx, text, args...)
		return err
	}
	var sum int

	w.At(app.BeforeRequest("SELECT FROM account")).SQLError(fault)
	wantCode(w, "a query", conn.QueryRowContext(ctx, total+" WHERE id >= $1", 0).Scan(&sum), codes[fault])

	w.At(app.BeforeRequest("UPDATE account").Nth(2)).SQLError(fault)
	check(w, exec("BEGIN"))
	check(w, exec(debit, 1))
	wantCode(w, "an update", exec(debit, 1), codes[fault])
	wantCode(w, "the next statement", exec(total), inFailedTransaction)
	check(w, exec("ROLLBACK"))

	w.At(app.BeforeRequest("COMMIT")).SQLError(fault)
	tx, err := conn.BeginTx(ctx, nil)
	check(w, err)
	_, err = tx.Exec(debit, 1)
	check(w, err)
	wantCode(w, "a commit", tx.Commit(), codes[fault])

	w.At(app.BeforeRequest("DELETE FROM transfer")).SQLError(fault)
	prepared, err := conn.PrepareContext(ctx, "DELETE FROM transfer WHERE id = $1")
	check(w, err)
	_, err = prepared.Exec(1)
	wantCode(w, "a prepared statement", err, codes[fault])
	_, err = prepared.Exec(1)
	check(w, errors.Join(err, prepared.Close()))

	w.At(app.AfterResponse("SELECT FROM account")).Do(func() {}) // responses still have their names
	if check(w, conn.QueryRowContext(ctx, total).Scan(&sum)); sum != 400 {
		w.Fatalf("the balances add up to %d, so a failed transaction had an effect", sum)
	}
}

func TestSQLErrorInDrivers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, app := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank}), w.Host("app")
		for _, c := range []struct{ driver, option string }{
			{"postgres", "binary_parameters=no"},
			{"postgres", "binary_parameters=yes"},
			{"pgx", "default_query_exec_mode=cache_statement"},
			{"pgx", "default_query_exec_mode=cache_describe"},
			{"pgx", "default_query_exec_mode=describe_exec"},
			{"pgx", "default_query_exec_mode=exec"},
			{"pgx", "default_query_exec_mode=simple_protocol"},
		} {
			app.Do(func() {
				w.Logf("%+v", c)
				pool, err := sql.Open(c.driver, withOption(db.URL(), c.option))
				check(w, err)
				conn, err := pool.Conn(ctx)
				check(w, err)
				checkDriver(w, app, conn, dst.SQLTimeout)
				checkDriver(w, app, conn, dst.SQLDeadlock)
				check(w, errors.Join(conn.Close(), pool.Close()))
			})
		}
	}, dst.Seeds(1))
}

// outcome sends a batch in a transaction or outside one, and describes its error and the session.
func outcome(w *dst.World, conn *pgx.Conn, inTransaction bool, statements []string) string {
	if inTransaction {
		execute(w, conn, "BEGIN")
	}
	var batch pgx.Batch
	for _, s := range statements {
		batch.Queue(s)
	}
	err := conn.SendBatch(ctx, &batch).Close()
	e, ok := errors.AsType[coded](err)
	if !ok {
		w.Fatalf("%q: got %v, want an error of the server", statements, err)
	}
	status := conn.PgConn().TxStatus()
	execute(w, conn, "ROLLBACK")
	return fmt.Sprintf("error %s, status %c, total %d", e.SQLState(), status, query[int](w, conn, total))
}

// An injected timeout leaves the session as a real one does.
func TestSQLErrorInBatches(t *testing.T) {
	const first, second = "UPDATE account SET balance = 0 WHERE id = 0", "UPDATE account SET balance = 0 WHERE id = 1"
	dst.Run(t, func(w *dst.World) {
		db, app := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank}), w.Host("app")
		app.Do(func() {
			rival := connect(w, db)
			for _, mode := range []string{"cache_statement", "cache_describe", "describe_exec", "exec", "simple_protocol"} {
				conn, err := pgx.Connect(ctx, withOption(db.URL(), "statement_timeout=1000&default_query_exec_mode="+mode))
				check(w, err)
				for _, batch := range [][]string{{first}, {first, second}, {first, "COMMIT"}, {first, "ROLLBACK"}} {
					for _, inTransaction := range []bool{false, true} {
						execute(w, rival, "BEGIN; "+first)
						want := outcome(w, conn, inTransaction, batch)
						execute(w, rival, "ROLLBACK")
						w.At(app.BeforeRequest("UPDATE")).SQLError(dst.SQLTimeout)
						if got := outcome(w, conn, inTransaction, batch); got != want {
							w.Fatalf("%s, %q, in a transaction: %t: got %s, want %s", mode, batch, inTransaction, got, want)
						}
					}
				}
			}
		})
	}, dst.Seeds(1))
}

// The client sends the rows without waiting for the server to accept the statement.
func TestSQLErrorInCopy(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, app := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank}), w.Host("app")
		app.Do(func() {
			conn := connect(w, db)
			copyRows := func() error {
				_, err := conn.CopyFrom(ctx, pgx.Identifier{"transfer"}, []string{"id"}, pgx.CopyFromRows([][]any{{1}, {2}}))
				return err
			}
			w.At(app.BeforeRequest("COPY")).SQLError(dst.SQLDeadlock)
			wantCode(w, "a copy", copyRows(), deadlockDetected)
			w.At(app.BeforeRequest("SELECT FROM account")).SQLError(dst.SQLTimeout)
			_, err := conn.Exec(ctx, total)
			wantCode(w, "the next statement", err, queryCanceled)
			check(w, copyRows())
		})
	}, dst.Seeds(1))
}
