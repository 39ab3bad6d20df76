//go:build dst

package nats_test

import (
	"context"
	"errors"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// Any replica may serve a get, so a bucket is not linearizable.
func TestBucket(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := start(w, "always", dst.DefaultKinds)
		create(w, c, func(ctx context.Context, s server) error {
			_, err := s.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "prices", Replicas: len(c.Nodes())})
			return err
		})
		c.Run(cluster.Of(cluster.StoreCalls[server]{Put: put, Get: get, Delete: remove, Causal: true}))
	}, known)
}

func inBucket(ctx context.Context, s server, call func(jetstream.KeyValue) error) error {
	bucket, err := s.KeyValue(ctx, "prices")
	if err != nil {
		return oracle.NotDone(err)
	}
	return call(bucket)
}

func put(ctx context.Context, s server, key, value string) error {
	return inBucket(ctx, s, func(bucket jetstream.KeyValue) error {
		_, err := bucket.PutString(ctx, key, value)
		return err
	})
}

func get(ctx context.Context, s server, key string) (value string, err error) {
	err = inBucket(ctx, s, func(bucket jetstream.KeyValue) error {
		entry, err := bucket.Get(ctx, key)
		if err == nil {
			value = string(entry.Value())
		}
		return err
	})
	if errors.Is(err, jetstream.ErrKeyNotFound) {
		return "", nil
	}
	return value, err
}

func remove(ctx context.Context, s server, key string) error {
	return inBucket(ctx, s, func(bucket jetstream.KeyValue) error { return bucket.Delete(ctx, key) })
}
