//go:build dst

package projects_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/go-redsync/redsync/v4"
	redsyncredis "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

const lease = 5 * time.Second

// A locker takes the lock, and returns until when it is valid and how to release it.
type locker func(ctx context.Context) (until time.Time, release func(), err error)

// contend has three hosts compete for a lock under Chaos. No two may hold it while it is valid.
func contend(w *dst.World, newLocker func() locker) {
	const margin = 500 * time.Millisecond // for the steps and drift of clocks
	var heldUntil atomic.Int64            // virtual time; 0 if nobody is in the critical section
	var ops []dst.Op
	for i := range 3 {
		var lock locker
		h := w.Host(fmt.Sprint("client", i))
		h.Do(func() { lock = newLocker() })
		attempt := func(ctx context.Context) error {
			until, release, err := lock(ctx)
			if err != nil {
				return err
			}
			defer release()
			now := w.Elapsed()
			if mine := int64(now + time.Until(until) - margin); mine > int64(now) {
				if other := heldUntil.Swap(mine); other > int64(now) {
					w.Fatalf("two hosts hold the lock, and the other's is valid for %v more", time.Duration(other)-now)
				}
				time.Sleep(300 * time.Millisecond)
				heldUntil.CompareAndSwap(mine, 0)
			}
			return nil
		}
		ops = append(ops, dst.Op{Name: "lock on " + h.Name(), Do: func(ctx context.Context, _ dst.Call) (err error) {
			h.Do(func() { err = attempt(ctx) })
			return err
		}})
	}
	// go-redis ignores the deadlines of contexts by default.
	clients := w.Host("driver").Clients(dst.Workload{Until: duration, Interval: time.Second, Checks: dst.AllChecks &^ dst.Deadlines}, ops...)
	w.Chaos(dst.Chaos{Until: duration})
	clients.Wait()
}

func redsyncOn(servers simredis.Options) func(*dst.World) {
	return func(w *dst.World) {
		names := []string{"redis1", "redis2", "redis3"}
		for _, name := range names {
			simredis.Start(w, name, servers)
		}
		contend(w, func() locker {
			var pools []redsyncredis.Pool
			for _, name := range names {
				pools = append(pools, goredis.NewPool(redis.NewClient(&redis.Options{Addr: name + ":6379"})))
			}
			locks := redsync.New(pools...)
			return func(ctx context.Context) (time.Time, func(), error) {
				m := locks.NewMutex("lock", redsync.WithExpiry(lease))
				err := m.LockContext(ctx)
				return m.Until(), func() { _, _ = m.UnlockContext(ctx) }, err // it expires anyway
			}
		})
	}
}

func TestRedsync(t *testing.T) { dst.Run(t, redsyncOn(durable), dst.Seeds(2)) }

func redislockOn(server simredis.Options) func(*dst.World) {
	return func(w *dst.World) {
		simredis.Start(w, "redis", server)
		contend(w, func() locker {
			locks := redislock.New(redis.NewClient(&redis.Options{Addr: "redis:6379"}))
			return func(ctx context.Context) (time.Time, func(), error) {
				until := time.Now().Add(lease)
				l, err := locks.Obtain(ctx, "lock", lease, &redislock.Options{RetryStrategy: redislock.LinearBackoff(100 * time.Millisecond)})
				return until, func() { _ = l.Release(ctx) }, err // it expires anyway
			}
		})
	}
}

func TestRedislock(t *testing.T) { dst.Run(t, redislockOn(durable), dst.Seeds(2)) }

// With its default persistence, Redis forgets a lock when it restarts. This shows that the check
// can fail.
func TestRedislockWithoutPersistence(t *testing.T) {
	dst.Run(t, redislockOn(simredis.Options{}), dst.Seeds(200), dst.ExpectFailure("two hosts hold the lock"))
}
