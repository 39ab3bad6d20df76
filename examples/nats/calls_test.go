//go:build dst

package nats_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst/cluster"
)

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

func publishWithID(ctx context.Context, s server, order string) error {
	return publish(ctx, s, order, jetstream.WithMsgID(order))
}

func publishWithoutID(ctx context.Context, s server, order string) error {
	return publish(ctx, s, order)
}

func publish(ctx context.Context, s server, order string, options ...jetstream.PublishOpt) (err error) {
	for range 2 {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		_, err = s.Publish(attempt, "orders", []byte(order), options...)
		cancel()
		if err == nil {
			break
		}
	}
	if errors.Is(err, jetstream.ErrNoStreamResponse) && isDeleted(ctx, s) {
		return jetstream.ErrStreamNotFound
	}
	return err
}

// isDeleted tells a stream that is gone from one without a leader.
func isDeleted(ctx context.Context, s server) bool {
	attempt, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
	defer cancel()
	_, err := s.Stream(attempt, "orders")
	return errors.Is(err, jetstream.ErrStreamNotFound)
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
	stepDown := fmt.Appendf(nil, `{"placement": {"preferred": %q}}`, s.name)
	for {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		stream, err := s.Stream(attempt, "orders")
		if err == nil && stream.CachedInfo().Cluster.Leader == s.name {
			cancel()
			return stream, nil
		}
		if err == nil {
			_, err = s.Conn().RequestWithContext(attempt, "$JS.API.STREAM.LEADER.STEPDOWN.orders", stepDown)
		}
		cancel()
		time.Sleep(300 * time.Millisecond)
		if ctx.Err() != nil {
			return nil, cmp.Or(err, errors.New("it does not become the stream's leader"))
		}
	}
}
