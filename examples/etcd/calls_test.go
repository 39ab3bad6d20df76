//go:build dst

package etcd_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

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

// writeAfterRead writes in a transaction that also reads a recent revision, which may be gone.
func writeAfterRead(ctx context.Context, c *clientv3.Client, key, value string) (int64, error) {
	current, err := c.Get(ctx, key)
	if err != nil || value == "" {
		return write(ctx, c, key, value)
	}
	read := clientv3.OpGet(key, clientv3.WithRev(max(current.Header.Revision-rand.Int64N(4), 1)))
	resp, err := c.Txn(ctx).Then(read, clientv3.OpPut(key, value)).Commit()
	if errors.Is(err, rpctypes.ErrCompacted) {
		return 0, oracle.NotDone(err)
	} else if err != nil {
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
	return deliver(ctx, c.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(from)), receive)
}

// watchWithProgress requests a progress notification when it starts, and also gets the periodic ones.
func watchWithProgress(ctx context.Context, c *clientv3.Client, from int64, receive func(oracle.Change)) error {
	responses := c.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(from), clientv3.WithProgressNotify())
	_ = c.RequestProgress(ctx) // the watch reports any lasting error
	return deliver(ctx, responses, receive)
}

func deliver(ctx context.Context, responses clientv3.WatchChan, receive func(oracle.Change)) error {
	for resp := range responses {
		if err := resp.Err(); err != nil {
			return err
		}
		if resp.IsProgressNotify() {
			receive(oracle.Change{Revision: resp.Header.Revision})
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
