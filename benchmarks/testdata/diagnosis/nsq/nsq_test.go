//go:build dst

package nsq_test

import (
	"fmt"
	"log"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/nsqio/go-nsq"
	"github.com/nsqio/nsq/nsqd"
)

var control = os.Getenv("CONTROL") != ""

func start(w *dst.World, memoryQueue int64) *dst.Host {
	h := w.Host("nsqd", func() error {
		opts := nsqd.NewOptions()
		opts.DataPath, opts.MemQueueSize = "/var/lib", memoryQueue
		n, err := nsqd.New(opts)
		if err != nil {
			return err
		}
		if err := n.LoadMetadata(); err != nil {
			return err
		}
		return n.Main()
	})
	time.Sleep(time.Second)
	return h
}

func publish(w *dst.World) (accepted int64) {
	w.Host("shop").Do(func() {
		p, err := nsq.NewProducer("nsqd:4150", nsq.NewConfig())
		if err != nil {
			w.Fatalf("%v", err)
		}
		defer p.Stop()
		for i := range 20 {
			if p.Publish("orders", fmt.Append(nil, "order", i)) == nil {
				accepted++
			}
			time.Sleep(270 * time.Millisecond)
		}
	})
	return accepted
}

// consume starts a consumer and returns its count of handled messages.
func consume(w *dst.World, timeout time.Duration) *atomic.Int64 {
	var handled atomic.Int64
	w.Host("packer").Do(func() {
		config := nsq.NewConfig()
		config.MsgTimeout = timeout
		c, err := nsq.NewConsumer("orders", "packing", config)
		if err != nil {
			w.Fatalf("%v", err)
		}
		c.AddHandler(nsq.HandlerFunc(func(m *nsq.Message) error {
			log.Printf("packing %s", m.Body)
			time.Sleep(400 * time.Millisecond)
			handled.Add(1)
			return nil
		}))
		if err := c.ConnectToNSQD("nsqd:4150"); err != nil {
			w.Fatalf("%v", err)
		}
	})
	return &handled
}

func checkOrders(w *dst.World, want int64) {
	time.Sleep(time.Second)
	handled := consume(w, time.Minute)
	time.Sleep(15 * time.Second)
	if got := handled.Load(); got < want {
		w.Failf("packed %d orders, want %d", got, want)
	}
}

func TestAcceptedOrders(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		start(w, 10000)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.Crashes | dst.Pauses, Until: 6 * time.Second})
		if control {
			chaos.Stop()
		}
		accepted := publish(w)
		chaos.Wait()
		checkOrders(w, accepted)
	})
}

func TestDiskBackedOrders(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := start(w, 0)
		accepted := publish(w)
		if control {
			time.Sleep(time.Minute)
		}
		h.PowerLoss()
		h.Restart()
		checkOrders(w, accepted)
	})
}

func TestPackedOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		start(w, 10000)
		want := publish(w)
		timeout := time.Second
		if control {
			timeout = time.Minute
		}
		handled := consume(w, timeout)
		w.Chaos(dst.Chaos{Kinds: dst.Loss | dst.Flapping | dst.SlowLinks, Until: 10 * time.Second}).Wait()
		time.Sleep(20 * time.Second)
		if got := handled.Load(); got > want {
			w.Failf("packed %d orders, want %d", got, want)
		}
	})
}
