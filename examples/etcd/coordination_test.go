//go:build dst

package etcd_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

const ttlSeconds = 2

func TestLocksAndTransactions(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		start(w).Run(
			cluster.Of(cluster.LeaseCalls[*clientv3.Client]{Acquire: lock, Renew: renew, Release: unlock, TTL: ttlSeconds * time.Second}),
			cluster.Of(cluster.TransactionCalls[*clientv3.Client]{Do: transact, Isolation: oracle.StrictSerializable}),
			cluster.Getters[*clientv3.Client]((*clientv3.Client).MemberList, (*clientv3.Client).AlarmList, (*clientv3.Client).Leases),
		)
	})
}

// lock creates a key with a lease. Its revision is the fencing token.
func lock(ctx context.Context, c *clientv3.Client, owner string) (int64, bool, error) {
	lease, err := c.Grant(ctx, ttlSeconds)
	if err != nil {
		return 0, false, oracle.NotDone(err)
	}
	isFree := clientv3.Compare(clientv3.CreateRevision("lock"), "=", 0)
	resp, err := c.Txn(ctx).If(isFree).Then(clientv3.OpPut("lock", owner, clientv3.WithLease(lease.ID))).Commit()
	if err != nil {
		return 0, false, err
	}
	return resp.Header.Revision, resp.Succeeded, nil
}

func renew(ctx context.Context, c *clientv3.Client, owner string) (bool, error) {
	resp, err := c.Get(ctx, "lock")
	if err != nil || len(resp.Kvs) == 0 || string(resp.Kvs[0].Value) != owner {
		return false, err
	}
	_, err = c.KeepAliveOnce(ctx, clientv3.LeaseID(resp.Kvs[0].Lease))
	if errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return false, nil
	}
	return err == nil, err
}

func unlock(ctx context.Context, c *clientv3.Client, owner string) error {
	_, err := c.Txn(ctx).If(clientv3.Compare(clientv3.Value("lock"), "=", owner)).Then(clientv3.OpDelete("lock")).Commit()
	return err
}

// transact uses the client's software transactional memory, which repeats the steps after a conflict.
func transact(ctx context.Context, c *clientv3.Client, steps []oracle.Step) error {
	_, err := concurrency.NewSTM(c, func(memory concurrency.STM) error {
		for i, step := range steps {
			list := memory.Get(step.Key)
			if step.Append == "" {
				steps[i].List = strings.Fields(list)
			} else {
				memory.Put(step.Key, list+" "+step.Append)
			}
		}
		return nil
	}, concurrency.WithAbortContext(ctx))
	return err
}
