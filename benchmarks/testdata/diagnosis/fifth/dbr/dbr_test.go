//go:build dst

package dbr_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/gocraft/dbr/v2"
	_ "github.com/jackc/pgx/v5/stdlib"
)

var control = os.Getenv("CONTROL") != ""

// The table of carts was tuned for fast writes.
func TestCarts(t *testing.T) {
	schema := "CREATE UNLOGGED TABLE carts (item int)"
	if control {
		schema = "CREATE TABLE carts (item int)"
	}
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: schema})
		app := dst.Embed(w.Host("shop"), func() (*dbr.Connection, error) { return dbr.Open("pgx", db.URL(), nil) }, (*dbr.Connection).Close)
		items := oracle.NewEffects[int](oracle.AtLeastOnce)
		clients := w.Host("shop").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			app.Op("add", func(ctx context.Context, c dst.Call, conn *dbr.Connection) error {
				return items.Request(c.ID, func() error {
					_, err := conn.NewSession(nil).InsertInto("carts").Pair("item", c.ID).ExecContext(ctx)
					return err
				})
			}))
		w.Chaos(dst.Chaos{Clients: []string{"shop"}})
		clients.Wait()
		var stored []int
		w.Eventually("the carts are readable", time.Hour, func() error {
			return app.Do(func(conn *dbr.Connection) error {
				stored = nil
				_, err := conn.NewSession(nil).Select("item").From("carts").Load(&stored)
				return err
			})
		})
		if err := items.Compare(stored); err != nil {
			w.Fatalf("%v", err)
		}
	})
}
