//go:build dst

package puddle_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/gomodule/redigo/redis"
	"github.com/jackc/puddle/v2"
)

var control = os.Getenv("CONTROL") != ""

type pool = puddle.Pool[redis.Conn]

func open() (*pool, error) {
	return puddle.NewPool(&puddle.Config[redis.Conn]{
		Constructor: func(ctx context.Context) (redis.Conn, error) {
			return redis.DialContext(ctx, "tcp", "redis:6379", redis.DialConnectTimeout(2*time.Second), redis.DialReadTimeout(2*time.Second))
		},
		Destructor: func(conn redis.Conn) { conn.Close() },
		MaxSize:    2,
	})
}

func vote(ctx context.Context, c dst.Call, p *pool) error {
	res, err := p.Acquire(ctx)
	if err != nil {
		return err
	}
	_, err = res.Value().Do("SADD", "votes", c.ID)
	if err != nil && control {
		res.Destroy()
	} else {
		res.Release()
	}
	return err
}

func TestVotes(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{})
		app := dst.Embed(w.Host("polls"), open, func(p *pool) error { p.Close(); return nil })
		clients := w.Host("polls").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, app.Op("vote", vote))
		w.Chaos(dst.Chaos{Clients: []string{"polls"}})
		clients.Wait()
	})
}
