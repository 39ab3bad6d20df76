//go:build dst

package nsq_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/nsqio/go-nsq"
)

// Every acknowledged message survives a rolling upgrade and a rollback.
func TestUpgrade(t *testing.T) {
	const nsqd = "github.com/nsqio/nsq/apps/nsqd"
	dst.Run(t, func(w *dst.World) {
		old, next := dst.Main(nsqd+"@v1.2.1"), dst.Main(nsqd+"@v1.3.0")
		brokers, addrs := []*dst.Host{w.Host("a", old), w.Host("b", old)}, []string{"a:4150", "b:4150"}
		for _, h := range brokers {
			h.CopyDir("testdata/orders", "/") // the topic exists already: see TestNewTopicDuringShutdown
		}
		// nsqd keeps messages in memory, and saves them only in a graceful shutdown.
		const lossy = dst.Crashes | dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce | dst.FullDisks | dst.FailingDisks
		faults := w.Chaos(dst.Chaos{Kinds: dst.DefaultKinds &^ lossy})
		var pending sync.Map
		load := w.Host("producer").Clients(dst.Workload{Interval: time.Second}, dst.Op{Name: "publish", Do: func(_ context.Context, c dst.Call) error {
			p, _ := nsq.NewProducer(addrs[w.Rand().IntN(2)], nsq.NewConfig()) // the default config is valid
			defer p.Stop()
			err := p.Publish("orders", fmt.Append(nil, c.ID))
			if err == nil {
				pending.Store(fmt.Sprint(c.ID), true)
			}
			return err
		}})
		for _, version := range []func() error{next, old} {
			for _, h := range brokers {
				time.Sleep(6 * time.Second)
				h.Upgrade(version).WaitTCP(4150)
			}
		}
		load.Wait()
		faults.Wait()
		w.Host("consumer").Do(func() {
			for _, addr := range addrs {
				c, _ := nsq.NewConsumer("orders", "audit", nsq.NewConfig())
				c.AddHandler(nsq.HandlerFunc(func(m *nsq.Message) error { pending.Delete(string(m.Body)); return nil }))
				w.Eventually("the consumer connects", time.Minute, func() error { return c.ConnectToNSQD(addr) })
			}
		})
		w.Eventually("acknowledged messages arrive", time.Minute, func() error {
			for id := range pending.Range {
				return fmt.Errorf("message %v is missing", id)
			}
			return nil
		})
	})
}
