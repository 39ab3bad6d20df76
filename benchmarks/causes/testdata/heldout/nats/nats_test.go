//go:build dst

// Package nats tests a replicated stream of nats-server v2.7.3.
package nats

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const config = `
server_name: {{.Name}}
ping_interval: "5s"
jetstream { store_dir: /var/lib/nats }
cluster { name: shop, port: 6222, routes: [{{peers "nats://%s:6222"}}] }`

// Each replica of a stream has each acknowledged message once, and in order.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := cluster.New(w, cluster.Spec[server]{
			Main:   dst.Main("github.com/nats-io/nats-server/v2@v2.7.3", "-c", "/etc/nats.conf"),
			Files:  map[string]string{"/etc/nats.conf": config},
			Open:   connect,
			Quorum: true, // not Durable, since this version syncs only once a minute
			// Publish ignores its context while the client reconnects. By design, SIGTERM gives status 1.
			Load: dst.Workload{Interval: time.Second, Checks: dst.AllChecks &^ (dst.Deadlines | dst.Stops)},
		})
		c.Run(cluster.Log(publish, read), cluster.Op("step down", 3, stepDown))
	})
}

// A server is a connection to one node.
type server struct {
	jetstream.JetStream
	name string
}

// connect also creates the stream if it is missing, with a replica on each node.
func connect(n *cluster.Node) (server, error) {
	conn, err := nats.Connect(n.Name(), nats.IgnoreDiscoveredServers(), nats.MaxReconnects(-1), nats.PingInterval(5*time.Second))
	if err != nil {
		return server{}, err
	}
	js, err := jetstream.New(conn)
	if err == nil {
		_, err = js.Stream(context.Background(), "orders")
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		config := jetstream.StreamConfig{Name: "orders", Replicas: len(n.Peers), Duplicates: 24 * time.Hour}
		_, err = js.CreateStream(context.Background(), config)
	}
	if err != nil {
		conn.Close()
	}
	return server{js, n.Name()}, err
}

func publish(ctx context.Context, s server, order string) error {
	_, err := s.Publish(ctx, "orders", []byte(order), jetstream.WithMsgID(order))
	return err
}

// stepDown makes the stream's leader hand over to a replica of its own choice.
func stepDown(ctx context.Context, s server) error {
	reply, err := s.Conn().RequestWithContext(ctx, "$JS.API.STREAM.LEADER.STEPDOWN.orders", nil)
	if err != nil {
		return err
	}
	var result struct{ Error *jetstream.APIError }
	if err := json.Unmarshal(reply.Data, &result); err != nil {
		return err
	}
	if result.Error != nil {
		return result.Error
	}
	return nil
}

// read returns the messages of the server's own replica.
func read(ctx context.Context, s server) ([]string, error) {
	stream, err := lead(ctx, s)
	if err != nil {
		return nil, err
	}
	var orders []string
	for seq := range stream.CachedInfo().State.LastSeq {
		m, err := stream.GetMsg(ctx, seq+1)
		switch {
		case errors.Is(err, jetstream.ErrMsgNotFound): // the oracle decides whether that is a loss
		case err != nil:
			return nil, err
		default:
			orders = append(orders, string(m.Data))
		}
	}
	return orders, nil
}

// lead makes the server the stream's leader, since only the leader serves reads.
func lead(ctx context.Context, s server) (jetstream.Stream, error) {
	for {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		stream, err := s.Stream(attempt, "orders")
		if err == nil && stream.CachedInfo().Cluster.Leader == s.name {
			cancel()
			return stream, nil
		}
		if err == nil {
			err = stepDown(attempt, s)
		}
		cancel()
		time.Sleep(300 * time.Millisecond)
		if ctx.Err() != nil {
			return nil, cmp.Or(err, errors.New("it does not become the stream's leader"))
		}
	}
}
