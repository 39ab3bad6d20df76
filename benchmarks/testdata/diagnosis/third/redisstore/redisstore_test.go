//go:build dst

package redisstore_test

import (
	"context"
	"maps"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/alexedwards/scs/redisstore"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simredis"
	"github.com/gomodule/redigo/redis"
)

var control = os.Getenv("CONTROL") != ""

// Sessions share a server with a page cache, whose entries expire.
func TestStaySignedIn(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		policy := "volatile-lru"
		if control {
			policy = "volatile-ttl"
		}
		server := simredis.Start(w, "redis", simredis.Options{
			Settings: map[string]string{"maxmemory": "3mb", "maxmemory-policy": policy, "maxmemory-samples": "64"},
		})
		app := dst.Embed(w.Host("web"), func() (*redis.Pool, error) {
			return &redis.Pool{MaxIdle: 3, Dial: func() (redis.Conn, error) { return redis.DialURL(server.URL()) }}, nil
		}, (*redis.Pool).Close)
		sessions := oracle.NewEffects[string](oracle.ExactlyOnce)
		login := func(_ context.Context, c dst.Call) error {
			token := "token" + strconv.Itoa(c.ID)
			return sessions.Request(token, func() error {
				return app.Do(func(p *redis.Pool) error {
					return redisstore.New(p).Commit(token, []byte("signed in"), time.Now().Add(24*time.Hour))
				})
			})
		}
		render := func(_ context.Context, c dst.Call) error {
			return app.Do(func(p *redis.Pool) error {
				conn := p.Get()
				defer conn.Close()
				_, err := conn.Do("SET", "page:"+strconv.Itoa(c.ID), make([]byte, 30_000), "EX", 600)
				return err
			})
		}
		w.Host("web").Clients(dst.Workload{Until: 10 * time.Second},
			dst.Op{Name: "login", Do: login}, dst.Op{Name: "render", Weight: 5, Do: render}).Wait()
		err := app.Do(func(p *redis.Pool) error {
			all, err := redisstore.New(p).All()
			if err != nil {
				return err
			}
			return sessions.Compare(slices.Sorted(maps.Keys(all)))
		})
		if err != nil {
			w.Failf("%v", err)
		}
	})
}
