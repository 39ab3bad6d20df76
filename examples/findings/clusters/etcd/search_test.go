//go:build dst

package etcd_test

import (
	"context"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

func etcd(w *dst.World) { // runs once for each seed
	c := cluster.New(w, cluster.Spec[*clientv3.Client]{
		Main:    dst.Main("go.etcd.io/etcd/server/v3"),
		Args:    flags, // addresses, and frequent snapshots
		Open:    connect,
		Sizes:   []int{3},
		Quorum:  true,
		Durable: true,
	})
	c.Run(cluster.Log(put, list)) // every member must keep every acknowledged put
}

func TestSearchSnapshotRename(t *testing.T) {
	options := []dst.Option{dst.Seeds(1000)}
	if !finding.Fixed() {
		options = append(options, dst.ExpectFailure("durability violated"))
	}
	dst.Run(t, etcd, options...)
}

func put(ctx context.Context, c *clientv3.Client, key string) error {
	_, err := c.Put(ctx, key, "")
	return err
}

// list returns a member's keys in the order of their creation.
func list(ctx context.Context, c *clientv3.Client) ([]string, error) {
	resp, err := c.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithSort(clientv3.SortByCreateRevision, clientv3.SortAscend))
	if err != nil {
		return nil, err
	}
	var keys []string
	for _, kv := range resp.Kvs {
		keys = append(keys, string(kv.Key))
	}
	return keys, nil
}
