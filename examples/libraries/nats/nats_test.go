//go:build dst

package nats

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

func connect() (jetstream.JetStream, error) {
	nc, err := nats.Connect("nats://nats:4222", nats.MaxReconnects(-1), nats.PingInterval(3*time.Second))
	if err != nil {
		return nil, err
	}
	return jetstream.New(nc)
}

func messaging(w *dst.World) {
	w.Host("nats", dst.Main("github.com/nats-io/nats-server/v2@v2.15.3", "-js", "-sd=/var/lib/nats")).WaitTCP(4222)
	orders := oracle.NewEffects[string](oracle.ExactlyOnce | oracle.InOrder)
	dst.Embed(w.Host("worker"), func() (js jetstream.JetStream, err error) {
		var c jetstream.Consumer
		if js, err = connect(); err == nil {
			_, err = js.CreateStream(context.Background(), jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders"}})
		}
		if err == nil {
			c, err = js.OrderedConsumer(context.Background(), "ORDERS", jetstream.OrderedConsumerConfig{})
		}
		if err == nil {
			_, err = c.Consume(func(m jetstream.Msg) { orders.Observe(string(m.Data())) })
		}
		return js, err
	}, nil)
	producer := dst.Embed(w.Host("producer"), connect, nil)
	op := func(name string, publish func(context.Context, jetstream.JetStream, string) error) dst.Op {
		return dst.Op{Name: name, Do: func(ctx context.Context, c dst.Call) error {
			id := fmt.Sprint(c.ID)
			return orders.Request(id, func() error { return producer.Do(func(js jetstream.JetStream) error { return publish(ctx, js, id) }) })
		}}
	}
	clients := w.Host("producer").Clients(dst.Workload{Interval: time.Second / 2, Checks: dst.AllChecks &^ dst.Deadlines},
		op("publish", func(ctx context.Context, js jetstream.JetStream, id string) error {
			_, err := js.Publish(ctx, "orders", []byte(id), jetstream.WithMsgID(id))
			return err
		}),
		op("publish async", func(_ context.Context, js jetstream.JetStream, id string) error {
			f, err := js.PublishAsync("orders", []byte(id), jetstream.WithMsgID(id))
			if err != nil {
				return err
			}
			select {
			case <-f.Ok():
			case err = <-f.Err():
			}
			return err
		}))
	w.Chaos(dst.Chaos{Down: -1, Split: true, Kinds: dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks)})
	clients.Wait()
	w.Eventually("acknowledged messages are consumed", 3*time.Minute, orders.Check)
}

func TestMessaging(t *testing.T) {
	dst.Run(t, messaging, dst.KnownFailure("connection leak"), dst.ExpectFailure(`"publish async" has not returned`))
}
