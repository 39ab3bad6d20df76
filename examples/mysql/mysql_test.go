//go:build dst

// Package mysql_test tests package simmysql with a Go driver, on whichever server dst finds.
package mysql_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simmysql"
	"github.com/go-sql-driver/mysql"
)

func check(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}

func open(w *dst.World, dsn string) *sql.DB {
	pool, err := sql.Open("mysql", dsn+"&timeout=2s&readTimeout=3s")
	check(w, err)
	return pool
}

func hasCode(err error, code uint16) bool {
	e, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && e.Number == code
}

// Error codes of MariaDB and MySQL.
const (
	databaseDenied = 1044
	accessDenied   = 1045
	deadlock       = 1213
	readOnly       = 1290
)

const bank = `
CREATE TABLE account (id INT PRIMARY KEY, balance INT);
INSERT INTO account VALUES (0, 100), (1, 100), (2, 100), (3, 100);
CREATE TABLE transfer (id INT PRIMARY KEY);`

// A ledger remembers the transfers whose commit was acknowledged.
type ledger struct {
	mu  sync.Mutex
	ids []int
}

func (l *ledger) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.ids)
}

func (l *ledger) transfer(w *dst.World, pool *sql.DB, id int) error {
	tx, err := pool.BeginTx(context.Background(), nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() //nolint:errcheck // it fails after a commit
	for _, amount := range []int{-1, 1} {
		if _, err := tx.Exec("UPDATE account SET balance = balance + ? WHERE id = ?", amount, w.Rand().IntN(4)); err != nil {
			return err
		}
	}
	if _, err := tx.Exec("INSERT INTO transfer VALUES (?)", id); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ids = append(l.ids, id)
	return nil
}

// audit returns an error unless the money is all there, and so is each acknowledged transfer.
func (l *ledger) audit(pool *sql.DB) error {
	ids := "-1"
	for _, id := range l.ids {
		ids += fmt.Sprint(",", id)
	}
	var sum, found int
	err := pool.QueryRow("SELECT SUM(balance), (SELECT COUNT(*) FROM transfer WHERE id IN ("+ids+")) FROM account").Scan(&sum, &found)
	switch {
	case err != nil:
		return err
	case sum != 400:
		return fmt.Errorf("the balances add up to %d", sum)
	case found < len(l.ids):
		return fmt.Errorf("%d commits are lost", len(l.ids)-found)
	}
	return nil
}

// powerLoss cuts the power while two connections commit, and checks the database after recovery.
func powerLoss(settings map[string]string) func(*dst.World) {
	return func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{Schema: bank, Settings: settings})
		w.Host("app").Do(func() {
			var (
				pool    = open(w, db.DSN())
				book    ledger
				clients sync.WaitGroup
			)
			for first := range 2 {
				clients.Go(func() {
					for id := first; ; id += 2 {
						if err := book.transfer(w, pool, id); err != nil && !hasCode(err, deadlock) {
							return
						}
					}
				})
			}
			for book.count() < 30 {
				time.Sleep(time.Duration(w.Rand().IntN(3e6)))
			}
			db.PowerLoss()
			clients.Wait()
			db.Restart()
			db.WaitReady()
			check(w, book.audit(open(w, db.DSN())))
		})
	}
}

func TestPowerLoss(t *testing.T) { dst.Run(t, powerLoss(nil), dst.Seeds(2)) }

func TestUnsyncedRedoLog(t *testing.T) {
	dst.Run(t, powerLoss(map[string]string{"innodb_flush_log_at_trx_commit": "2"}), dst.ExpectFailure("commits are lost"))
}

// With a binary log, recovery rolls back the transactions that are missing from it.
func TestUnsyncedBinaryLog(t *testing.T) {
	dst.Run(t, powerLoss(map[string]string{"log_bin": "ON", "sync_binlog": "0"}), dst.ExpectFailure("commits are lost"))
}

// underChaos makes transfers on a server during the default faults.
func underChaos(w *dst.World, db *simmysql.Server) *ledger {
	const duration = 10 * time.Second
	app, book := w.Host("app"), new(ledger)
	faults := w.Chaos(dst.Chaos{Until: duration})
	end := w.Elapsed() + duration
	app.Do(func() {
		var clients sync.WaitGroup
		pool := open(w, db.DSN())
		for first := range 2 {
			clients.Go(func() {
				for id := first; w.Elapsed() < end; id += 2 {
					_ = book.transfer(w, pool, id) // only successes promise anything
					time.Sleep(time.Duration(w.Rand().IntN(6e8)))
				}
			})
		}
		clients.Wait()
	})
	faults.Wait()
	return book
}

func TestChaos(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{Schema: bank})
		book := underChaos(w, db)
		db.WaitReady()
		w.Host("app").Do(func() {
			pool := open(w, db.DSN())
			w.Eventually("all commits are kept", time.Minute, func() error { return book.audit(pool) })
		})
	}, dst.Seeds(1))
}

func TestReplicaUnderChaos(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", simmysql.Options{Schema: bank})
		replica := db.Replica("replica")
		book := underChaos(w, db)
		w.Host("app").Do(func() {
			pool := open(w, replica.DSN())
			w.Eventually("the replica has all commits", time.Minute, func() error { return book.audit(pool) })
			if err := book.transfer(w, pool, -2); !hasCode(err, readOnly) {
				w.Fatalf("a transfer on the replica returned %v, want error %d", err, readOnly)
			}
		})
	}, dst.Seeds(1))
}

func TestAccountsAndTLS(t *testing.T) {
	opts := simmysql.Options{
		User: "app", Password: `p@ss:/'"\ ?#é`, Database: "my db/`1'?",
		Roles:     map[string]string{"it's": "other"},
		Databases: map[string]string{"a_b": "it's", "axb": ""},
		Settings:  map[string]string{"require-secure-transport": "True", "loose_port": "4000"},
	}
	dst.Run(t, func(w *dst.World) {
		db := simmysql.Start(w, "db", opts)
		w.Host("app").Do(func() {
			var user, database string
			check(w, open(w, db.DSN()).QueryRow("SELECT CURRENT_USER(), DATABASE()").Scan(&user, &database))
			if user != "app@%" || database != opts.Database {
				w.Fatalf("got the account %q and the database %q", user, database)
			}
			check(w, open(w, db.DSNFor("it's", "a_b")).Ping())
			check(w, open(w, db.DSNFor("root", "axb")).Ping())
			if err := open(w, db.DSNFor("it's", "axb")).Ping(); !hasCode(err, databaseDenied) {
				w.Fatalf("another account's database: got %v, want error %d", err, databaseDenied)
			}
			for _, credentials := range []string{"app:wrong", "app", "root"} {
				if err := open(w, credentials+"@tcp(db:4000)/?tls=true").Ping(); !hasCode(err, accessDenied) {
					w.Fatalf("%s: got %v, want error %d", credentials, err, accessDenied)
				}
			}
		})
	}, dst.Seeds(1))
}
