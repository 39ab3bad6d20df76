//go:build dst

package goredis_test

import (
	"context"
	"os"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simredis"
	"github.com/redis/go-redis/v9"
)

var control = os.Getenv("CONTROL") != ""

func TestPayouts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		app := dst.Embed(w.Host("app"), func() (*redis.Client, error) {
			opts := &redis.Options{Addr: "redis:6379", ContextTimeoutEnabled: true}
			if control {
				opts.MaxRetries = -1
			}
			return redis.NewClient(opts), nil
		}, (*redis.Client).Close)
		payouts := oracle.NewEffects[int](oracle.ExactlyOnce)
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.Recovers}, dst.Op{Name: "pay", Do: func(ctx context.Context, c dst.Call) error {
			return app.Do(func(r *redis.Client) error {
				return payouts.Request(c.ID, func() error { return r.RPush(ctx, "payouts", c.ID).Err() })
			})
		}})
		w.Chaos(dst.Chaos{Clients: []string{"app"}})
		clients.Wait()
		var queued []int
		if err := app.Do(func(r *redis.Client) error {
			return r.LRange(context.Background(), "payouts", 0, -1).ScanSlice(&queued)
		}); err != nil {
			w.Fatalf("reading the queue: %v", err)
		}
		if err := payouts.Compare(queued); err != nil {
			w.Failf("%v", err)
		}
	})
}
