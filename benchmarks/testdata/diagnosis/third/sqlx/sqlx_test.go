//go:build dst

package sqlx_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/jmoiron/sqlx"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE comments (id int PRIMARY KEY, author int);
CREATE TABLE activity (comment int, kind text);`

func comment(ctx context.Context, db *sqlx.DB, id, author int) error {
	tx, err := db.Beginx()
	if err != nil {
		return err
	}
	if control {
		defer tx.Rollback()
	}
	if _, err := tx.ExecContext(ctx, "INSERT INTO comments VALUES ($1, $2)", id, author); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "INSERT INTO activity VALUES ($1, 'posted')", id); err != nil {
		return err
	}
	return tx.Commit()
}

func TestComments(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		pg := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		app := dst.Embed(w.Host("forum"), func() (*sqlx.DB, error) { return sqlx.Connect("pgx", pg.URL()) }, (*sqlx.DB).Close)
		clients := w.Host("forum").Clients(dst.Workload{Interval: time.Second, Checks: dst.Recovers | dst.NoLeaks},
			dst.Op{Name: "comment", Do: func(ctx context.Context, c dst.Call) error {
				return app.Do(func(db *sqlx.DB) error { return comment(ctx, db, c.ID, c.Client) })
			}})
		w.Chaos(dst.Chaos{Clients: []string{"forum"}})
		clients.Wait()
	})
}
