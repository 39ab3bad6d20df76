//go:build dst

package nats_test

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

func TestConsumer(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := start(w, "always", dst.DefaultKinds)
		create(w, c, func(ctx context.Context, s server) error {
			_, err := s.CreateOrUpdateConsumer(ctx, "orders", jetstream.ConsumerConfig{Durable: "billing", AckWait: 2 * time.Second})
			return err
		})
		c.Run(cluster.Of(cluster.QueueCalls[server]{Send: publishWithID, Receive: fetch}))
	}, known)
}

func create(w *dst.World, c *cluster.Cluster[server], call func(context.Context, server) error) {
	w.Eventually("the test's asset is created", time.Minute, func() error { return c.Do(c.Nodes()[0], call) })
}

func fetch(ctx context.Context, s server, deliver func(string, func() error)) error {
	consumer, err := s.Consumer(ctx, "orders", "billing")
	if err != nil {
		return err
	}
	batch, err := consumer.Fetch(3, jetstream.FetchMaxWait(200*time.Millisecond))
	if err != nil {
		return err
	}
	for m := range batch.Messages() {
		deliver(string(m.Data()), func() error { return m.DoubleAck(ctx) })
	}
	return batch.Error()
}
