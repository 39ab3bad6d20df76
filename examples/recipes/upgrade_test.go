//go:build dst

package recipes_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nsqio/go-nsq"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

func TestUpgrade(t *testing.T) {
	dst.Run(t, upgrade(func(h *dst.Host, next func() error) { h.Upgrade(next) }))
}

func upgrade(deploy func(h *dst.Host, next func() error)) func(*dst.World) {
	return func(w *dst.World) {
		release, next := dst.Main("github.com/nsqio/nsq/apps/nsqd@v1.2.1"), dst.Main("github.com/nsqio/nsq/apps/nsqd@v1.3.0")
		queue := w.Host("queue", release).WaitTCP(4150)

		published := oracle.NewEffects[string](oracle.AtLeastOnce)
		// go-nsq leaves its closed connections to the garbage collector.
		clients := w.Host("producer").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks &^ dst.NoLeaks}, dst.Op{
			Name: "publish",
			Do: func(_ context.Context, c dst.Call) error {
				p, _ := nsq.NewProducer("queue:4150", nsq.NewConfig()) // the default config is valid
				defer p.Stop()
				return published.Request(fmt.Sprint(c.ID), func() error { return p.Publish("orders", fmt.Append(nil, c.ID)) })
			},
		})
		for _, version := range []func() error{next, release} { // an upgrade and its rollback
			time.Sleep(time.Duration(w.Rand().Int64N(int64(15 * time.Second))))
			deploy(queue, version)
		}
		clients.Wait()

		w.Host("consumer").Do(func() {
			c, _ := nsq.NewConsumer("orders", "audit", nsq.NewConfig())
			c.AddHandler(nsq.HandlerFunc(func(m *nsq.Message) error { published.Observe(string(m.Body)); return nil }))
			w.Eventually("the consumer connects", time.Minute, func() error { return c.ConnectToNSQD("queue:4150") })
			w.Eventually("acknowledged messages arrive", time.Minute, published.Check)
			c.Stop()
		})
	}
}
