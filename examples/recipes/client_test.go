//go:build dst

package recipes_test

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simredis"
)

func TestClient(t *testing.T) { dst.Run(t, client(-1), dst.Seeds(20)) } // -1 turns go-redis's retries off

func client(maxRetries int) func(*dst.World) {
	return func(w *dst.World) {
		durable := map[string]string{"appendonly": "yes", "appendfsync": "always"}
		simredis.Start(w, "redis", simredis.Options{Settings: durable})
		app := dst.Embed(w.Host("app"), func() (*redis.Client, error) {
			return redis.NewClient(&redis.Options{Addr: "redis:6379", MaxRetries: maxRetries, ContextTimeoutEnabled: true}), nil
		}, (*redis.Client).Close)

		pushed := oracle.NewEffects[int](oracle.ExactlyOnce | oracle.InOrder)
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks},
			app.Op("push", func(ctx context.Context, c dst.Call, r *redis.Client) error {
				return pushed.Request(c.ID, func() error { return r.RPush(ctx, "list", c.ID).Err() })
			}))
		w.Chaos(dst.Chaos{Clients: []string{"app"}})
		clients.Wait()

		var ids []int
		w.Eventually("the list is read", time.Minute, func() error {
			return app.Do(func(r *redis.Client) error { return r.LRange(context.Background(), "list", 0, -1).ScanSlice(&ids) })
		})
		if err := pushed.Compare(ids); err != nil {
			w.Failf("%v", err)
		}
	}
}
