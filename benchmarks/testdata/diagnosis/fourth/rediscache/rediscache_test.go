//go:build dst

package rediscache_test

import (
	"context"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/go-redis/cache/v9"
	"github.com/redis/go-redis/v9"
)

var control = os.Getenv("CONTROL") != ""

// Each seller changes the price of one product, and then looks at its page.
func TestPriceChanges(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"save": `""`}})
		var prices [3]atomic.Int64 // the system of record
		app := dst.Embed(w.Host("catalog"), func() (*redis.Client, error) {
			return redis.NewClient(&redis.Options{Addr: "redis:6379", ContextTimeoutEnabled: true}), nil
		}, (*redis.Client).Close)
		var changing [3]sync.Mutex
		reprice := func(ctx context.Context, c dst.Call, r *redis.Client) error {
			changing[c.Client].Lock()
			defer changing[c.Client].Unlock()
			pages, key := cache.New(&cache.Options{Redis: r}), "price:"+strconv.Itoa(c.Client)
			want := prices[c.Client].Add(1)
			brief, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
			defer cancel()
			if err := pages.Delete(brief, key); err != nil && control {
				return err
			}
			var got int64
			err := pages.Once(&cache.Item{Ctx: ctx, Key: key, Value: &got, TTL: time.Hour,
				Do: func(*cache.Item) (any, error) { return prices[c.Client].Load(), nil }})
			if err == nil && got != want {
				w.Fatalf("product %d was changed to cost %d, but its page shows %d", c.Client, want, got)
			}
			return err
		}
		clients := w.Host("catalog").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, app.Op("reprice", reprice))
		w.Chaos(dst.Chaos{Clients: []string{"catalog"}})
		clients.Wait()
	})
}
