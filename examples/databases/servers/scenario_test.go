//go:build dst && planted

package servers_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
	"github.com/jackc/pgx/v5/pgxpool"
)

// This test fails, because the server acknowledges commits that a power loss can take. The suite for
// arm64 saves its failure on amd64, and replays it there.
func TestLostCommit(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: bank, Settings: map[string]string{"synchronous_commit": "off"}})
		app := w.Host("app")
		var pool *pgxpool.Pool
		app.Do(func() {
			var err error
			pool, err = pgxpool.New(ctx, db.URL())
			check(w, err)
		})
		stored := oracle.NewEffects[int](oracle.ExactlyOnce)
		clients := app.Clients(dst.Workload{Until: 3 * time.Second}, dst.Op{Name: "insert", Do: func(ctx context.Context, c dst.Call) error {
			return stored.Request(c.ID, func() error {
				_, err := pool.Exec(ctx, "INSERT INTO transfer VALUES ($1)", c.ID)
				return err
			})
		}})
		w.Chaos(dst.Chaos{Until: 3 * time.Second})
		clients.Wait()
		db.WaitReady()
		app.Do(func() {
			check(w, stored.Compare(query[[]int](w, connect(w, db), "SELECT coalesce(array_agg(id), '{}') FROM transfer")))
		})
	}, dst.Seeds(20))
}
