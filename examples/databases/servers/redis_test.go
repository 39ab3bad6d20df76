//go:build dst

package servers_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/redis/go-redis/v9"
)

func redisClient(w *dst.World, server *simredis.Server) *redis.Client {
	options, err := redis.ParseURL(server.URL())
	check(w, err)
	return redis.NewClient(options)
}

// redisPowerLoss checks expiry, and cuts the power after a rewrite of the log, which forks.
func redisPowerLoss(appendfsync string) func(*dst.World) {
	return func(w *dst.World) {
		server := simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": appendfsync}})
		w.Host("app").Do(func() {
			client := redisClient(w, server)
			check(w, client.Set(ctx, "short", 1, time.Second).Err())
			time.Sleep(900 * time.Millisecond)
			check(w, client.Get(ctx, "short").Err())
			time.Sleep(200 * time.Millisecond)
			if err := client.Get(ctx, "short").Err(); !errors.Is(err, redis.Nil) {
				w.Fatalf("the key has not expired: %v", err)
			}
			for i := range 100 {
				if check(w, client.SAdd(ctx, "set", fmt.Sprint("member", i)).Err()); i == 50 {
					check(w, client.BgRewriteAOF(ctx).Err())
				}
				time.Sleep(5 * time.Millisecond)
			}
			check(w, client.SRandMemberN(ctx, "set", 3).Err()) // the responses are part of the fingerprint
			check(w, client.Info(ctx, "everything").Err())
			server.PowerLoss()
			server.Restart()
			server.WaitReady()
			if n, err := redisClient(w, server).SCard(ctx, "set").Result(); n != 100 {
				w.Fatalf("%d writes are lost (error %v)", 100-n, err)
			}
		})
		server.Stop()
	}
}

func TestRedisPowerLoss(t *testing.T) { dst.Run(t, redisPowerLoss("always"), dst.Seeds(5)) }

func TestRedisEverySecond(t *testing.T) {
	dst.Run(t, redisPowerLoss("everysec"), dst.ExpectFailure(`writes are lost \(error <nil>\)`))
}

func TestRedisFailover(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		primary := simredis.Start(w, "primary", simredis.Options{Settings: map[string]string{"requirepass": "secret", "port": "7000", "appendonly": "yes"}})
		replica, app := primary.Replica("replica"), w.Host("app")
		app.Do(func() {
			client := redisClient(w, primary)
			check(w, client.Set(ctx, "key", "replicated", 0).Err())
			time.Sleep(2 * time.Second)
			w.Net().Cut("primary", "replica")
			check(w, client.Set(ctx, "key", "lost", 0).Err())
		})
		replica.Promote()
		replica.Restart()
		replica.WaitReady()
		app.Do(func() {
			if old, err := redisClient(w, replica).GetSet(ctx, "key", "new").Result(); old != "replicated" {
				w.Fatalf("found %q, %v", old, err)
			}
		})
	}, dst.Seeds(2))
}
