//go:build dst

package servers_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

var ctx = context.Background()

func check(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}

func connect(w *dst.World, db *simpostgres.Server) *pgx.Conn {
	conn, err := pgx.Connect(ctx, db.URL())
	check(w, err)
	return conn
}

func execute(w *dst.World, conn *pgx.Conn, sql string) {
	_, err := conn.Exec(ctx, sql)
	check(w, err)
}

func query[T any](w *dst.World, conn *pgx.Conn, sql string) (result T) {
	check(w, conn.QueryRow(ctx, sql).Scan(&result))
	return result
}

// Error codes of PostgreSQL.
const (
	serializationFailure = "40001"
	deadlockDetected     = "40P01"
	queryCanceled        = "57014"
)

func hasCode(err error, code string) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code == code
}

const bank = `
CREATE TABLE account (id int PRIMARY KEY, balance int);
INSERT INTO account SELECT generate_series(0, 3), 100;
CREATE TABLE transfer (id int PRIMARY KEY);`

func transfer(w *dst.World, conn *pgx.Conn, id int) error {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		for _, amount := range []int{-1, 1} {
			if _, err := tx.Exec(ctx, "UPDATE account SET balance = balance + $1 WHERE id = $2", amount, w.Rand().IntN(4)); err != nil {
				return err
			}
		}
		_, err := tx.Exec(ctx, "INSERT INTO transfer VALUES ($1)", id)
		return err
	})
}

// powerLoss cuts the power while two connections commit, and checks the database after recovery.
func powerLoss(settings map[string]string) func(*dst.World) {
	return func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank, Settings: settings})
		w.Host("app").Do(func() {
			var (
				clients   sync.WaitGroup
				committed = make(chan int, 1000)
				ids       []int
			)
			for first := range 2 {
				conn := connect(w, db)
				clients.Go(func() {
					for id := first; ; id += 2 {
						if err := transfer(w, conn, id); err == nil {
							committed <- id
						} else if !hasCode(err, deadlockDetected) {
							return
						}
					}
				})
			}
			for len(ids) < 50 {
				ids = append(ids, <-committed)
			}
			time.Sleep(time.Duration(w.Rand().IntN(3e6)))
			db.PowerLoss()
			clients.Wait()
			for len(committed) > 0 {
				ids = append(ids, <-committed)
			}
			db.Restart()
			db.WaitReady()
			var sum, found int
			check(w, connect(w, db).QueryRow(ctx, "SELECT sum(balance), (SELECT count(*) FROM transfer WHERE id = ANY ($1)) FROM account", ids).Scan(&sum, &found))
			if sum != 400 {
				w.Fatalf("the balances add up to %d", sum)
			} else if found < len(ids) {
				w.Fatalf("%d commits are lost", len(ids)-found)
			}
		})
	}
}

func TestPowerLoss(t *testing.T) { dst.Run(t, powerLoss(nil), dst.Seeds(5)) }

func TestAsynchronousCommit(t *testing.T) {
	dst.Run(t, powerLoss(map[string]string{"synchronous_commit": "off"}), dst.ExpectFailure("commits are lost"))
}

func TestPostgresFeatures(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank, Settings: map[string]string{"ssl": "on"}})
		w.Host("app").Do(func() {
			a, b := connect(w, db), connect(w, db)
			fails := func(conn *pgx.Conn, sql, code string) {
				if _, err := conn.Exec(ctx, sql); !hasCode(err, code) {
					w.Fatalf("%s: got %v, want code %s", sql, err, code)
				}
			}
			returns := func(conn *pgx.Conn, sql, want string) {
				if got := query[string](w, conn, sql); !strings.Contains(got, want) {
					w.Fatalf("%s: got %q, want %q", sql, got, want)
				}
			}
			returns(a, "SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()", "TLSv1.3")
			returns(a, "SELECT concat_ws(' ', now()::date, gen_random_uuid(), random())", "2026-01-01")

			fails(a, "SET LOCAL statement_timeout = '5s'; SELECT pg_sleep(3600)", queryCanceled)
			time.AfterFunc(time.Second, func() { check(w, a.PgConn().CancelRequest(ctx)) })
			fails(a, "SELECT pg_sleep(3600)", queryCanceled)

			const skew = "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(balance) FROM account; UPDATE account SET balance = 0 WHERE id = "
			execute(w, a, skew+"0")
			execute(w, b, skew+"1")
			execute(w, a, "COMMIT")
			fails(b, "COMMIT", serializationFailure)

			execute(w, a, "LISTEN news")
			execute(w, b, "DO $$ BEGIN PERFORM pg_notify('news', 'hello'); END $$")
			if n, err := a.WaitForNotification(ctx); err != nil || n.Payload != "hello" {
				w.Fatalf("notification %v, %v", n, err)
			}

			execute(w, a, "CREATE EXTENSION pgcrypto; SELECT gen_salt('bf')")
			execute(w, a, "CREATE TABLE big AS SELECT generate_series(1, 20000) i; SET parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0")
			returns(a, "EXPLAIN (ANALYZE, FORMAT YAML) SELECT count(*) FROM big", "Workers Launched: 2")
			time.Sleep(3 * time.Minute)
			returns(b, "SELECT (last_autoanalyze IS NOT NULL)::text FROM pg_stat_user_tables WHERE relname = 'big'", "true")

			// When a backend is killed, the server ends the others and recovers.
			_, _ = b.Exec(ctx, fmt.Sprintf("COPY (SELECT 1) TO PROGRAM 'kill -9 %d'", a.PgConn().PID()))
			if time.Sleep(time.Second); b.Ping(ctx) == nil {
				w.Fatalf("a backend has survived the crash of another")
			}
			returns(connect(w, db), "SELECT count(*)::text FROM big", "20000")
		})
		db.Signal(syscall.SIGINT)
		if time.Sleep(time.Second); db.Running() || db.Err() != nil {
			w.Fatalf("no clean shutdown: %v", db.Err())
		}
	}, dst.Seeds(2))
}

func TestFailover(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank})
		standby, app := db.Replica("standby"), w.Host("app")
		app.Do(func() {
			conn := connect(w, db)
			for id := range 20 {
				if id == 15 {
					time.Sleep(time.Second)
					w.Net().Cut("db", "standby")
				}
				check(w, transfer(w, conn, id))
			}
		})
		db.PowerLoss()
		standby.Promote()
		standby.Restart()
		standby.WaitReady()
		app.Do(func() {
			conn := connect(w, standby)
			if n := query[int](w, conn, "SELECT count(*) FROM transfer"); n != 15 {
				w.Fatalf("found %d transfers, want the 15 before the partition", n)
			}
			check(w, transfer(w, conn, 100))
		})
	}, dst.Seeds(2))
}
