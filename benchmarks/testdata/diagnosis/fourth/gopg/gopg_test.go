//go:build dst

package gopg_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/go-pg/pg/v10"
)

var control = os.Getenv("CONTROL") != ""

const schema = `
CREATE TABLE wallets (id int PRIMARY KEY, balance int);
CREATE TABLE topups (id int, wallet int);
INSERT INTO wallets VALUES (0, 0), (1, 0), (2, 0);`

func topUp(ctx context.Context, c dst.Call, db *pg.DB) error {
	return db.RunInTransaction(ctx, func(tx *pg.Tx) error {
		if _, err := tx.ExecContext(ctx, "UPDATE wallets SET balance = balance + 10 WHERE id = ?", c.Client); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, "INSERT INTO topups VALUES (?, ?)", c.ID, c.Client)
		return err
	})
}

func TestTopUps(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		settings := map[string]string{"statement_timeout": "2s"}
		if control {
			settings["idle_in_transaction_session_timeout"] = "10s"
		}
		simpostgres.Start(w, "db", simpostgres.Options{Schema: schema, Settings: settings})
		app := dst.Embed(w.Host("wallet"), func() (*pg.DB, error) {
			return pg.Connect(&pg.Options{Addr: "db:5432", User: "postgres", ReadTimeout: 3 * time.Second, WriteTimeout: 3 * time.Second}), nil
		}, (*pg.DB).Close)
		clients := w.Host("wallet").Clients(dst.Workload{Interval: time.Second, Checks: dst.Returns | dst.Recovers}, app.Op("top up", topUp))
		w.Chaos(dst.Chaos{Clients: []string{"wallet"}})
		clients.Wait()
	})
}
