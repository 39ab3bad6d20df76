//go:build dst

package idempotency_test

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simredis"
	"github.com/gomodule/redigo/redis"
	"github.com/sethvargo/go-retry"
)

var control = os.Getenv("CONTROL") != ""

// charge reserves the idempotency key of a payment, and then calls the bank.
// A payment whose key exists has been made before.
func charge(id int, bank func(int)) error {
	conn, err := redis.Dial("tcp", "redis:6379", redis.DialConnectTimeout(time.Second), redis.DialReadTimeout(time.Second))
	if err != nil {
		return err
	}
	defer conn.Close()
	fresh, err := redis.Bool(conn.Do("SETNX", fmt.Sprint("payment:", id), 1))
	if err == nil && (fresh || control) {
		bank(id)
	}
	return err
}

func TestPayments(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		payments := oracle.NewEffects[int](oracle.ExactlyOnce)
		clients := w.Host("checkout").Clients(dst.Workload{Clients: 2, Interval: time.Second, Checks: dst.AllChecks},
			dst.Op{Name: "pay", Do: func(ctx context.Context, c dst.Call) error {
				return payments.Request(c.ID, func() error {
					return retry.Do(ctx, retry.WithMaxRetries(3, retry.NewConstant(200*time.Millisecond)), func(context.Context) error {
						return retry.RetryableError(charge(c.ID, payments.Observe))
					})
				})
			}})
		w.Chaos(dst.Chaos{Clients: []string{"checkout"}})
		clients.Wait()
		if err := payments.Check(); err != nil {
			w.Fatalf("%v", err)
		}
	})
}
