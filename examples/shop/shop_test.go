//go:build dst

package shop_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simpostgres"
	"github.com/dstkit/dst/simredis"
	"github.com/jackc/pgx/v5"
)

// TestShop places orders during faults and a failover. SHOP_BUG selects a planted bug.
func TestShop(t *testing.T) { dst.Run(t, shop(os.Getenv("SHOP_BUG")), dst.Seeds(5)) }

func shop(bug string) func(*dst.World) {
	return func(w *dst.World) {
		w.HTTPS("pay.example.com", provider(w))
		db := simpostgres.Start(w, "db", simpostgres.Options{Migrations: os.DirFS("migrations"), Settings: map[string]string{"synchronous_standby_names": "standby"}})
		standby := db.Replica("standby")
		queue := simredis.Start(w, "queue", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		env := []string{"SHOP_BUG=" + bug, "REDIS_URL=" + queue.URL(), "PAYMENTS_URL=https://pay.example.com",
			"DATABASE_URL=postgres://postgres@standby,db/postgres?sslmode=disable&target_session_attrs=read-write"}
		w.Host("worker1", dst.Main("./cmd/worker")).Env(env...)
		w.Host("worker2", dst.Main("./cmd/worker")).Env(env...)
		w.Host("api", dst.Main("./cmd/api")).Env(env...).WaitTCP(80)

		const duration = 15 * time.Second
		clients := w.Host("customer").Clients(dst.Workload{Until: duration, Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "order", Do: func(ctx context.Context, c dst.Call) error {
			if status, err := call(ctx, http.MethodPut, c.ID); status != http.StatusCreated {
				return fmt.Errorf("status %d: %v", status, err)
			}
			if status, _ := call(ctx, http.MethodGet, c.ID); status == http.StatusNotFound {
				w.Fatalf("order %d was accepted and then not found", c.ID)
			}
			return nil
		}})
		w.Chaos(dst.Chaos{Until: duration, NetworkOnly: []string{"pay.example.com"}})
		time.Sleep(duration/2 + time.Duration(w.Rand().Int64N(int64(duration/2))))
		standby.Promote()
		clients.Wait()

		w.Host("auditor").Do(func() {
			w.Eventually("the books balance", 90*time.Second, func() error {
				ctx := context.Background()
				conn, err := pgx.Connect(ctx, standby.URL())
				if err != nil {
					return err
				}
				defer conn.Close(ctx) //nolint:errcheck // it only reads
				var units, orders, requests, paid, invoices int
				switch err := conn.QueryRow(ctx, `SELECT (SELECT units FROM stock), count(*), count(DISTINCT request), count(invoice), count(DISTINCT invoice) FROM orders`).Scan(&units, &orders, &requests, &paid, &invoices); {
				case err != nil:
					return err
				case orders > requests:
					w.Fatalf("duplicate orders: %d for %d requests", orders, requests)
				case orders < clients.Succeeded("order") || units+orders != 1000:
					w.Fatalf("wrong stock: %d units after %d orders, of which %d were accepted", units, orders, clients.Succeeded("order"))
				case invoices < paid:
					w.Fatalf("duplicate invoice numbers: %d for %d paid orders", invoices, paid)
				case paid < orders:
					return fmt.Errorf("unpaid orders: %d", orders-paid)
				}
				return nil
			})
		})
	}
}
