//go:build dst

package projects_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/golang-migrate/migrate/v4"
	migratepgx "github.com/golang-migrate/migrate/v4/database/pgx/v5"
	"github.com/golang-migrate/migrate/v4/source/iofs"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

const steps = 10

// migrations returns files that each record their number, and take a second.
func migrations(name, header string) fstest.MapFS {
	files := fstest.MapFS{}
	for i := 1; i <= steps; i++ {
		files[fmt.Sprintf(name, i)] = &fstest.MapFile{Data: fmt.Appendf(nil, "%sINSERT INTO applied SELECT %d FROM pg_sleep(1);\n", header, i)}
	}
	return files
}

// deploy has two hosts migrate at their start, and again after each error, under Chaos. They must
// succeed in the end, and apply each migration once.
func deploy(w *dst.World, up func(context.Context, *sql.DB) error) {
	db := simpostgres.Start(w, "db", simpostgres.Options{
		Schema: "CREATE TABLE applied (step integer)",
		// By default, the session of a lost client keeps its locks for two hours.
		Settings: map[string]string{"tcp_keepalives_idle": "10", "tcp_keepalives_interval": "5", "tcp_user_timeout": "60s"},
	})
	connect := func(f func(*sql.DB) error) error {
		pool, err := sql.Open("pgx", db.URL()+"&connect_timeout=5")
		check(w, err)
		defer pool.Close() //nolint:errcheck // its connections may be broken
		return f(pool)
	}
	var result atomic.Pointer[error]
	result.Store(new(errors.New("no attempt has finished")))
	for _, name := range []string{"app1", "app2"} {
		w.Host(name, func() error {
			for {
				err := connect(func(pool *sql.DB) error { return up(context.Background(), pool) })
				if result.Store(&err); err == nil {
					select {}
				}
				log.Print(err)
				time.Sleep(5 * time.Second)
			}
		})
	}
	w.Chaos(dst.Chaos{Until: duration}).Wait()
	// golang-migrate takes no deadline, and TCP needs over 15 minutes to give up on a black hole.
	w.Eventually("the migrations succeed", 20*time.Minute, func() error { return *result.Load() })
	w.Host("auditor").Do(func() {
		var all, distinct int
		w.Eventually("the database responds", time.Minute, func() error {
			return connect(func(pool *sql.DB) error {
				return pool.QueryRow("SELECT count(*), count(DISTINCT step) FROM applied").Scan(&all, &distinct)
			})
		})
		if all != steps || distinct != steps {
			w.Fatalf("%d migrations were applied, %d of them distinct; want %d", all, distinct, steps)
		}
	})
}

func TestGoose(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		deploy(w, func(ctx context.Context, db *sql.DB) error {
			locker, err := lock.NewPostgresSessionLocker()
			check(w, err)
			provider, err := goose.NewProvider(goose.DialectPostgres, db, migrations("%d_step.sql", "-- +goose Up\n"), goose.WithSessionLocker(locker))
			check(w, err)
			ctx, cancel := context.WithTimeout(ctx, time.Minute) // goose has no timeout of its own
			defer cancel()
			_, err = provider.Up(ctx)
			return err
		})
	}, dst.Seeds(2))
}

// By design, golang-migrate waits for an operator after an interrupted migration.
func TestGolangMigrate(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		deploy(w, func(_ context.Context, db *sql.DB) error {
			source, err := iofs.New(migrations("%d_step.up.sql", ""), ".")
			check(w, err)
			driver, err := migratepgx.WithInstance(db, &migratepgx.Config{})
			if err != nil {
				return err
			}
			defer driver.Close() //nolint:errcheck // its connection may be broken
			m, err := migrate.NewWithInstance("iofs", source, "pgx", driver)
			check(w, err)
			if err := m.Up(); !errors.Is(err, migrate.ErrNoChange) {
				return err
			}
			return nil
		})
	}, dst.Seeds(20), dst.ExpectFailure("Dirty database version"))
}
