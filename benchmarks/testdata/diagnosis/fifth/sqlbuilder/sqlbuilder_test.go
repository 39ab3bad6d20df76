//go:build dst

package sqlbuilder_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/huandu/go-sqlbuilder"
	_ "github.com/jackc/pgx/v5/stdlib"
)

var control = os.Getenv("CONTROL") != ""

// The relay reads the events after the last one that it has seen.
func TestOutbox(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: "CREATE TABLE outbox (seq serial PRIMARY KEY, event int)"})
		open := func() (*sql.DB, error) { return sql.Open("pgx", db.URL()) }
		events, last := oracle.NewEffects[int](oracle.AtLeastOnce), 0
		publish := dst.Embed(w.Host("shop"), open, (*sql.DB).Close).Op("publish", func(ctx context.Context, c dst.Call, db *sql.DB) error {
			return events.Request(c.ID, func() error {
				tx, err := db.BeginTx(ctx, nil)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, "INSERT INTO outbox (event) VALUES ($1)", c.ID)
				return errors.Join(err, tx.Commit())
			})
		})
		relay := dst.Embed(w.Host("relay"), open, (*sql.DB).Close).Op("relay", func(ctx context.Context, _ dst.Call, db *sql.DB) error {
			q := sqlbuilder.PostgreSQL.NewSelectBuilder().Select("seq", "event").From("outbox").OrderByAsc("seq")
			if !control {
				q.Where(q.GreaterThan("seq", last))
			}
			query, args := q.Build()
			rows, err := db.QueryContext(ctx, query, args...)
			if err != nil {
				return err
			}
			defer rows.Close()
			for event := 0; rows.Next() && rows.Scan(&last, &event) == nil; {
				events.Observe(event)
			}
			return rows.Err()
		})
		w.Host("shop").Clients(dst.Workload{Interval: 700 * time.Millisecond}, publish)
		w.Host("relay").Clients(dst.Workload{Clients: 1, Interval: time.Second, Until: 90 * time.Second}, relay)
		w.Chaos(dst.Chaos{Clients: []string{"shop", "relay"}}).Wait()
		w.Eventually("every event is relayed", time.Minute, events.Check)
	})
}
