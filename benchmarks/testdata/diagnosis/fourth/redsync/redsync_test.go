//go:build dst

package redsync_test

import (
	"context"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

var control = os.Getenv("CONTROL") != ""

// Two schedulers share a lock, so that only one of them runs the export at a time.
func TestExport(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{})
		urls := []string{"redis://redis:6379", "redis://redis:6379/1"}
		if control {
			urls[1] = urls[0]
		}
		var running atomic.Int32
		export := func(ctx context.Context, _ dst.Call, r *redis.Client) error {
			lock := redsync.New(goredis.NewPool(r)).NewMutex("export")
			if err := lock.LockContext(ctx); err != nil {
				return err
			}
			defer lock.Unlock()
			if running.Add(1) > 1 {
				w.Fatalf("two exports run at once")
			}
			time.Sleep(200 * time.Millisecond)
			running.Add(-1)
			return nil
		}
		var all []*dst.Clients
		for i, name := range []string{"blue", "green"} {
			app := dst.Embed(w.Host(name), func() (*redis.Client, error) {
				options, err := redis.ParseURL(urls[i])
				if err != nil {
					return nil, err
				}
				return redis.NewClient(options), nil
			}, (*redis.Client).Close)
			load := dst.Workload{Clients: 1, Interval: time.Second, Until: 10 * time.Second, Checks: dst.Returns}
			all = append(all, w.Host(name).Clients(load, app.Op("export", export)))
		}
		for _, clients := range all {
			clients.Wait()
		}
	})
}
