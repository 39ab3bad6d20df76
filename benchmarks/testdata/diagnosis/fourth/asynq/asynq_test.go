//go:build dst

package asynq_test

import (
	"context"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simredis"
	"github.com/hibiken/asynq"
)

var control = os.Getenv("CONTROL") != ""

// Tasks are never retried, so that nobody gets a receipt twice. Rendering one takes a second.
func TestReceipts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		simredis.Start(w, "redis", simredis.Options{Settings: map[string]string{"appendonly": "yes", "appendfsync": "always"}})
		broker := asynq.RedisClientOpt{Addr: "redis:6379"}
		receipts := oracle.NewEffects[string](oracle.AtLeastOnce)
		w.Host("mailer", func() error {
			s := asynq.NewServer(broker, asynq.Config{Concurrency: 2, TaskCheckInterval: 2 * time.Second})
			return s.Run(asynq.HandlerFunc(func(_ context.Context, task *asynq.Task) error {
				time.Sleep(time.Second)
				receipts.Observe(string(task.Payload()))
				return nil
			}))
		})
		retries := 0
		if control {
			retries = 5
		}
		shop := dst.Embed(w.Host("shop"), func() (*asynq.Client, error) { return asynq.NewClient(broker), nil }, (*asynq.Client).Close)
		clients := w.Host("shop").Clients(dst.Workload{Clients: 1, Interval: time.Second, Checks: dst.Returns | dst.Recovers},
			shop.Op("checkout", func(ctx context.Context, c dst.Call, queue *asynq.Client) error {
				order := "order" + strconv.Itoa(c.ID)
				return receipts.Request(order, func() error {
					_, err := queue.EnqueueContext(ctx, asynq.NewTask("receipt", []byte(order)), asynq.MaxRetry(retries))
					return err
				})
			}))
		w.Chaos(dst.Chaos{Hosts: []string{"mailer"}})
		clients.Wait()
		w.Eventually("every order has a receipt", 5*time.Minute, receipts.Check)
	})
}
