//go:build dst

package recipes_test

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/recipes/orders"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simpostgres"
)

func TestDatabase(t *testing.T) { dst.Run(t, database) }

func database(w *dst.World) { // runs once for each seed
	db := simpostgres.Start(w, "db", simpostgres.Options{Schema: orders.Schema})
	w.Host("api", dst.Main("./cmd/orders")).Env("DATABASE_URL=" + db.URL()).WaitTCP(80)

	placed := oracle.NewEffects[int](oracle.ExactlyOnce)
	place := dst.Op{Name: "place", Do: func(ctx context.Context, c dst.Call) error {
		return placed.Request(c.ID, func() error { return orders.Place(ctx, c.ID) })
	}}
	clients := w.Host("client").Clients(dst.Workload{Checks: dst.AllChecks}, place)
	w.Chaos(dst.Chaos{}) // crashes, power losses, partitions, full disks and more
	clients.Wait()

	w.Host("client").Do(func() {
		w.Eventually("each order is stored once", time.Minute, func() error {
			ids, err := orders.List(context.Background())
			return cmp.Or(err, placed.Compare(ids))
		})
	})
}
