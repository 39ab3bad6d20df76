//go:build dst

package gocron_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simredis"
	"github.com/go-co-op/gocron/v2"
	"github.com/gomodule/redigo/redis"
)

var control = os.Getenv("CONTROL") != ""

// announce lists this worker for as long as it keeps renewing its entry.
func announce() (gocron.Scheduler, error) {
	if _, err := command("SET", "workers:1", "idle", "EX", 6); err != nil {
		return nil, err
	}
	s, _ := gocron.NewScheduler()
	_, err := s.NewJob(gocron.DurationJob(2*time.Second), gocron.NewTask(func() {
		if control {
			command("SET", "workers:1", "idle", "EX", 6)
		} else {
			command("EXPIRE", "workers:1", 6)
		}
	}))
	s.Start()
	return s, err
}

func command(name string, args ...any) (any, error) {
	conn, err := redis.Dial("tcp", "redis:6379", redis.DialConnectTimeout(time.Second), redis.DialReadTimeout(time.Second))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.Do(name, args...)
}

func TestRegistry(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		dst.Embed(w.Host("worker"), announce, gocron.Scheduler.Shutdown)
		clients := w.Host("dispatcher").Clients(dst.Workload{Clients: 1, Interval: 2 * time.Second, Checks: dst.AllChecks},
			dst.Op{Name: "find worker", Do: func(context.Context, dst.Call) error {
				_, err := redis.String(command("GET", "workers:1"))
				return err
			}})
		w.Chaos(dst.Chaos{Clients: []string{"worker"}})
		clients.Wait()
	})
}
