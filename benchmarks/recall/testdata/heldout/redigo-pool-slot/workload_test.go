//go:build dst

package workload

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gomodule/redigo/redis"
	"github.com/tidwall/redcon"
)

// TestPool checks responses, and that the pool has its full capacity after the faults.
func TestPool(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var pool *redis.Pool
		var done atomic.Bool
		w.Host("server", serve)
		client := w.Host("client", func() error {
			pool = &redis.Pool{MaxIdle: 4, MaxActive: 4, Wait: true, Dial: dial}
			for i := 0; ; i++ {
				time.Sleep(100 * time.Millisecond)
				if !done.Load() {
					go echo(w, pool, i)
				}
			}
		})
		w.Chaos(dst.Chaos{}).Wait()
		done.Store(true)
		time.Sleep(10 * time.Second)
		w.Eventually("the pool recovers", 3*time.Minute, func() (err error) {
			client.Do(func() { err = borrowAll(pool) })
			return err
		})
	})
}

func dial() (redis.Conn, error) {
	return redis.Dial("tcp", "server:6379", redis.DialConnectTimeout(time.Second),
		redis.DialReadTimeout(time.Second), redis.DialWriteTimeout(time.Second))
}

func echo(w *dst.World, pool *redis.Pool, want int) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	conn, err := pool.GetContext(ctx)
	if err != nil {
		return
	}
	defer conn.Close()
	if got, err := redis.Int(conn.Do("ECHO", want)); err == nil && got != want {
		w.Fatalf("ECHO %d returned %d", want, got)
	}
}

func borrowAll(pool *redis.Pool) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	for i := range pool.MaxActive {
		conn, err := pool.GetContext(ctx)
		if err != nil {
			return fmt.Errorf("the pool provides only %d of %d connections: %w", i, pool.MaxActive, err)
		}
		defer conn.Close()
	}
	return nil
}

func serve() error {
	return redcon.ListenAndServe(":6379", func(conn redcon.Conn, cmd redcon.Command) {
		switch strings.ToUpper(string(cmd.Args[0])) {
		case "ECHO":
			conn.WriteBulk(cmd.Args[1])
		case "CLIENT":
			conn.WriteString("OK")
		default:
			conn.WriteError("ERR unknown command")
		}
	}, nil, nil)
}
