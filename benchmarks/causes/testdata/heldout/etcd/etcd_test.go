//go:build dst

// Package etcd tests etcd v3.4.13.
package etcd

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

// Small thresholds make snapshots and batches frequent.
const config = `
name: {{.Name}}
data-dir: /var/lib/etcd
listen-client-urls: http://0.0.0.0:2379
listen-peer-urls: http://0.0.0.0:2380
advertise-client-urls: http://{{.Name}}:2379
initial-advertise-peer-urls: http://{{.Name}}:2380
initial-cluster: {{peers "%s=http://%s:2380"}}
initial-cluster-state: {{if .Joining}}existing{{else}}new{{end}}
snapshot-count: {{pick 5 20 100 10000}}
SnapshotCatchUpEntries: {{pick 1 10 100}}
experimental-compaction-batch-limit: {{pick 1 10 1000}}
`

// Reads and writes are linearizable and durable, and watches deliver each change in order.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c := cluster.New(w, cluster.Spec[*clientv3.Client]{
			// The module's path has no /v3, so the release needs a pseudo-version.
			Main:    dst.Main("go.etcd.io/etcd@v0.5.0-alpha.5.0.20200910180754-dd1b699fc489", "--config-file=/etc/etcd.yaml"),
			Files:   map[string]string{"/etc/etcd.yaml": config},
			Open:    connect,
			Quorum:  true,
			Durable: true,
			Load:    dst.Workload{Checks: dst.AllChecks},
		})
		c.Run(
			cluster.Map(put, get, swap),
			cluster.Feed(write, list, watch, compact),
			cluster.Op("defragment", 3, defragment),
			cluster.Membership(join, leave),
		)
	})
}

func connect(n *cluster.Node) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints:            []string{n.Name() + ":2379"},
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 5 * time.Second,
		Logger:               zap.NewNop(),
	})
}

func put(ctx context.Context, c *clientv3.Client, key, value string) error {
	_, err := c.Put(ctx, key, value)
	return err
}

func get(ctx context.Context, c *clientv3.Client, key string) (string, error) {
	resp, err := c.Get(ctx, key)
	if err != nil || len(resp.Kvs) == 0 {
		return "", err
	}
	return string(resp.Kvs[0].Value), nil
}

func swap(ctx context.Context, c *clientv3.Client, key, old, value string) (bool, error) {
	resp, err := c.Txn(ctx).If(clientv3.Compare(clientv3.Value(key), "=", old)).Then(clientv3.OpPut(key, value)).Commit()
	if err != nil {
		return false, err
	}
	return resp.Succeeded, nil
}

func write(ctx context.Context, c *clientv3.Client, key, value string) (int64, error) {
	if value == "" {
		resp, err := c.Delete(ctx, key)
		if err != nil || resp.Deleted == 0 {
			return 0, err
		}
		return resp.Header.Revision, nil
	}
	resp, err := c.Put(ctx, key, value)
	if err != nil {
		return 0, err
	}
	return resp.Header.Revision, nil
}

func list(ctx context.Context, c *clientv3.Client, at int64) (map[string]string, int64, error) {
	resp, err := c.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(at))
	if err != nil {
		return nil, 0, err
	}
	values := map[string]string{}
	for _, kv := range resp.Kvs {
		values[string(kv.Key)] = string(kv.Value)
	}
	return values, resp.Header.Revision, nil
}

func watch(ctx context.Context, c *clientv3.Client, from int64, receive func(oracle.Change)) error {
	for resp := range c.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(from)) {
		if err := resp.Err(); err != nil {
			return err
		}
		for _, e := range resp.Events {
			receive(oracle.Change{Revision: e.Kv.ModRevision, Key: string(e.Kv.Key), Value: string(e.Kv.Value)})
		}
	}
	return ctx.Err()
}

func compact(ctx context.Context, c *clientv3.Client, revision int64) error {
	_, err := c.Compact(ctx, revision)
	return err
}

func defragment(ctx context.Context, c *clientv3.Client) error {
	_, err := c.Defragment(ctx, c.Endpoints()[0])
	return err
}

func peerURL(n *cluster.Node) string { return "http://" + n.Name() + ":2380" }

func join(ctx context.Context, c *clientv3.Client, n *cluster.Node) error {
	_, err := c.MemberAdd(ctx, []string{peerURL(n)})
	if errors.Is(err, rpctypes.ErrPeerURLExist) {
		return nil
	}
	return markRefusal(err)
}

func leave(ctx context.Context, c *clientv3.Client, n *cluster.Node) error {
	resp, err := c.MemberList(ctx)
	if err != nil {
		return err
	}
	for _, member := range resp.Members {
		if slices.Contains(member.PeerURLs, peerURL(n)) {
			_, err = c.MemberRemove(ctx, member.ID)
		}
	}
	return markRefusal(err)
}

// markRefusal marks the error with which etcd postpones a change while its members are newly connected.
func markRefusal(err error) error {
	if errors.Is(err, rpctypes.ErrUnhealthy) {
		return oracle.NotDone(err)
	}
	return err
}
