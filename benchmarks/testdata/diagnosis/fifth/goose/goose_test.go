//go:build dst

package goose_test

import (
	"context"
	"database/sql"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3"
)

var control = os.Getenv("CONTROL") != ""

// migrate adds a unique index without blocking writers. It is meant to be safe to repeat.
func migrate(db *sql.DB) error {
	script := "-- +goose NO TRANSACTION\n-- +goose Up\n"
	if control {
		script += "DROP INDEX IF EXISTS one_email;\n"
	}
	script += "CREATE UNIQUE INDEX CONCURRENTLY IF NOT EXISTS one_email ON users (email);\n"
	p, _ := goose.NewProvider(goose.DialectPostgres, db, fstest.MapFS{"1_email.sql": {Data: []byte(script)}})
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	_, err := p.Up(ctx)
	return err
}

func TestUniqueEmails(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		server := simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE users (email text)"})
		open := func() *sql.DB { db, _ := sql.Open("pgx", server.URL()); return db }
		deploy := w.Host("deploy")
		faults := w.Chaos(dst.Chaos{Clients: []string{"deploy"}})
		w.Host("importer").Go(func() { // a slow import, which the index has to wait for
			open().Exec("INSERT INTO users SELECT 'bob@example.com' FROM pg_sleep(8)")
		})
		time.Sleep(2 * time.Second)
		deploy.Do(func() {
			for db := open(); migrate(db) != nil; {
				time.Sleep(2 * time.Second)
			}
		})
		faults.Wait()
		server.WaitReady()
		w.Host("signup").Do(func() {
			if _, err := open().Exec("INSERT INTO users VALUES ('ann@example.com'), ('ann@example.com')"); err == nil {
				w.Fatalf("two users have the same address after the migration")
			}
		})
	})
}
