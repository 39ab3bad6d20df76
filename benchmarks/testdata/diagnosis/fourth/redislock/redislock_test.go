//go:build dst

package redislock_test

import (
	"context"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/redis/go-redis/v9"
)

var control = os.Getenv("CONTROL") != ""

// next returns the next invoice number.
func next(ctx context.Context, r *redis.Client) (int, error) {
	ttl := time.Second
	if control {
		ttl = 10 * time.Second
	}
	lock, err := redislock.Obtain(ctx, r, "invoice-lock", ttl, &redislock.Options{RetryStrategy: redislock.LinearBackoff(100 * time.Millisecond)})
	if err != nil {
		return 0, err
	}
	defer lock.Release(ctx)
	n, err := r.Get(ctx, "invoice").Int()
	if err != nil && err != redis.Nil {
		return 0, err
	}
	return n + 1, r.Set(ctx, "invoice", n+1, 0).Err()
}

func TestInvoices(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		app := dst.Embed(w.Host("billing"), func() (*redis.Client, error) {
			return redis.NewClient(&redis.Options{Addr: "redis:6379", MaxRetries: -1, ContextTimeoutEnabled: true}), nil
		}, (*redis.Client).Close)
		var issued sync.Map
		clients := w.Host("billing").Clients(dst.Workload{Interval: 500 * time.Millisecond, Checks: dst.AllChecks},
			app.Op("invoice", func(ctx context.Context, _ dst.Call, r *redis.Client) error {
				n, err := next(ctx, r)
				if err != nil {
					return err
				}
				if _, again := issued.LoadOrStore(n, true); again {
					w.Fatalf("invoice number %d was issued twice", n)
				}
				return nil
			}))
		w.Chaos(dst.Chaos{Clients: []string{"billing"}})
		clients.Wait()
	})
}
