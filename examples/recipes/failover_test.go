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

func TestFailover(t *testing.T) {
	dst.Run(t, failover(map[string]string{"synchronous_standby_names": "standby"}))
}

func failover(settings map[string]string) func(*dst.World) {
	return func(w *dst.World) {
		db := simpostgres.Start(w, "db", simpostgres.Options{Schema: orders.Schema, Settings: settings})
		standby := db.Replica("standby")
		url := "postgres://postgres@standby,db/postgres?sslmode=disable&connect_timeout=1&target_session_attrs=read-write"
		w.Host("api", dst.Main("./cmd/orders")).Env("DATABASE_URL=" + url).WaitTCP(80)

		placed := oracle.NewEffects[int](oracle.ExactlyOnce)
		clients := w.Host("client").Clients(dst.Workload{Until: 20 * time.Second, Checks: dst.AllChecks}, dst.Op{
			Name: "place",
			Do: func(ctx context.Context, c dst.Call) error {
				return placed.Request(c.ID, func() error { return orders.Place(ctx, c.ID) })
			},
		})
		time.Sleep(time.Duration(w.Rand().Int64N(int64(10 * time.Second))))
		w.Net().Partition([]string{"db"}, []string{"standby"})
		time.Sleep(time.Second)
		db.PowerLoss() // it does not come back
		standby.Promote()
		clients.Wait()

		w.Host("client").Do(func() {
			w.Eventually("each order is stored once", time.Minute, func() error {
				ids, err := orders.List(context.Background())
				return cmp.Or(err, placed.Compare(ids))
			})
		})
	}
}
