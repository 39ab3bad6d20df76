//go:build dst

package redigo_test

import (
	"errors"
	"log"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/gomodule/redigo/redis"
	"github.com/tidwall/redcon"
)

var control = os.Getenv("CONTROL") != ""

// serve implements the list commands that the tests use.
func serve() error {
	list := make(chan string, 1000)
	return redcon.ListenAndServe(":6379", func(c redcon.Conn, cmd redcon.Command) {
		switch string(cmd.Args[0]) {
		case "RPUSH":
			list <- string(cmd.Args[2])
			c.WriteInt(len(list))
		case "LPOP":
			select {
			case job := <-list:
				c.WriteBulkString(job)
			default:
				c.WriteNull()
			}
		default:
			c.WriteError("ERR unknown command")
		}
	}, nil, nil)
}

func newPool(timeout time.Duration) *redis.Pool {
	return &redis.Pool{MaxIdle: 2, MaxActive: 2, Wait: true, Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", "redis:6379", redis.DialReadTimeout(timeout))
	}}
}

func TestWorker(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("redis", serve)
		time.Sleep(time.Second)
		w.Host("producer").Do(func() {
			c := newPool(0).Get()
			defer c.Close()
			for i := range 40 {
				if _, err := c.Do("RPUSH", "jobs", i); err != nil {
					w.Fatalf("%v", err)
				}
			}
		})
		w.Chaos(dst.Chaos{Kinds: dst.Loss | dst.Partitions | dst.Flapping, Until: 10 * time.Second})
		w.Host("worker").Do(func() {
			timeout := 500 * time.Millisecond
			if control {
				timeout = 0
			}
			pool, done := newPool(timeout), 0
			for {
				c := pool.Get()
				_, err := redis.Int(c.Do("LPOP", "jobs"))
				c.Close()
				if errors.Is(err, redis.ErrNil) {
					break
				}
				if err != nil {
					log.Print(err)
				} else {
					done++
				}
				time.Sleep(250 * time.Millisecond)
			}
			if done != 40 {
				w.Failf("ran %d jobs, want 40", done)
			}
		})
	})
}

func enqueue(pool *redis.Pool, job int) error {
	c := pool.Get()
	if control {
		defer c.Close()
	}
	if _, err := c.Do("RPUSH", "jobs", job); err != nil {
		return err
	}
	return c.Close()
}

func TestProducer(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("redis", serve)
		chaos := w.Chaos(dst.Chaos{})
		w.Host("producer").Do(func() {
			pool := newPool(time.Second)
			for i := range 60 {
				time.Sleep(500 * time.Millisecond)
				if err := enqueue(pool, i); err != nil {
					log.Print(err)
				}
			}
		})
		chaos.Wait()
	}, dst.Limit(10*time.Minute))
}
