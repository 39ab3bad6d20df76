//go:build dst

package nats_test

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const config = `
server_name: {{.Name}}
ping_interval: "5s"
jetstream { store_dir: /var/lib/nats, sync_interval: %q }
cluster { name: shop, port: 6222, routes: [{{peers "nats://%%s:6222"}}] }`

// A stream has a replica on each of three servers.
type stream struct {
	*cluster.Cluster[jetstream.JetStream]
	w *dst.World
}

func start(w *dst.World, syncInterval string) stream {
	c := cluster.New(w, cluster.Spec[jetstream.JetStream]{
		Main:  dst.Main("github.com/nats-io/nats-server/v2", "-c", "/etc/nats.conf"),
		Files: map[string]string{"/etc/nats.conf": fmt.Sprintf(config, syncInterval)},
		Open:  connect,
		Sizes: []int{3},
	})
	w.Eventually("the stream is created", time.Minute, func() error {
		return c.Do(c.Nodes()[0], func(ctx context.Context, js jetstream.JetStream) error {
			_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "orders", Replicas: 3})
			return err
		})
	})
	return stream{Cluster: c, w: w}
}

func connect(n *cluster.Node) (jetstream.JetStream, error) {
	conn, err := nats.Connect(n.Name(), nats.IgnoreDiscoveredServers(), nats.MaxReconnects(-1), nats.PingInterval(5*time.Second))
	if err != nil {
		return nil, err
	}
	return jetstream.New(conn)
}

// publish makes one attempt to publish an order through n.
func (s stream) publish(n *cluster.Node, id string, data []byte) error {
	return s.Do(n, func(ctx context.Context, js jetstream.JetStream) error {
		_, err := js.Publish(ctx, "orders", data, jetstream.WithMsgID(id))
		return err
	})
}

// mustPublish retries until the order is acknowledged.
func (s stream) mustPublish(n *cluster.Node, id string, data []byte) {
	s.w.Eventually("an order is acknowledged", time.Minute, func() error { return s.publish(n, id, data) })
}

// count returns the number of messages that the stream's leader has.
func (s stream) count(n *cluster.Node) (messages uint64) {
	s.w.Eventually("the leader responds", time.Minute, func() error {
		return s.Do(n, func(ctx context.Context, js jetstream.JetStream) error {
			orders, err := js.Stream(ctx, "orders")
			if err != nil {
				return err
			}
			messages = orders.CachedInfo().State.Msgs
			return nil
		})
	})
	return messages
}
