//go:build dst

package olric_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/olric-data/olric"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// known matches the failures in README.md.
var known = dst.KnownFailure(`Expire changes|Lease loses|(linearizability|scan agreement) violated|the replicas converge|still running|nil pointer|busy in olric_test.scan`)

// Under faults, olric promises only that its nodes converge. A stable cluster also has atomic operations.
// Each seed picks some of the calls, since a bug in one would hide the others.
func TestFaults(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		kinds := dst.DefaultKinds &^ (dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce | dst.FullDisks | dst.FailingDisks)
		kinds &^= dst.BlackHoles // each of the many lasting failures would wait until TCP gives up
		start(w, dst.Chaos{Kinds: kinds, Down: 1}).Run(
			cluster.Of(cluster.StoreCalls[*node]{Put: put, Get: get, Delete: pick(w, deleteWith(), nil), Scan: pick(w, scan, nil, nil)}),
			cluster.Getters[*node](routes),
			cluster.AfterFaults(pick(w,
				cluster.Of(cluster.MapCalls[*node]{Put: put, Get: get, Delete: deleteWith("x", "y")}),
				cluster.Of(cluster.CounterCalls[*node]{Add: add, Read: count}),
				cluster.Op("expire", 1, expireKeepsValue(w)),
				cluster.Op("lock", 1, leaseKeepsLock(w)),
			)),
		)
	}, known)
}

// With a replica, one node that restarts or is replaced loses no acknowledged change.
func TestChurn(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		store := cluster.Of(cluster.MapCalls[*node]{Put: put, Get: get, Delete: pick(w, deleteWith(), nil), Scan: pick(w, scan, nil, nil)})
		if pick(w, true, false) {
			start(w, dst.Chaos{Kinds: dst.Restarts | dst.Crashes, Down: 1, MaxFaults: 1}).Run(store)
			return
		}
		byItself := func(context.Context, *node, *cluster.Node) error { return nil }
		start(w, dst.Chaos{Kinds: dst.Stalls}).Run(store, cluster.Membership(byItself, byItself))
	}, known)
}

func expireKeepsValue(w *dst.World) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		err := n.with(func(m olric.DMap) error { return errors.Join(m.Put(ctx, "ttl", "v"), m.Expire(ctx, "ttl", time.Hour)) })
		value, getErr := get(ctx, n, "ttl")
		if err == nil && getErr == nil && value != "v" {
			w.Fatalf("Expire changes a value to %q", value)
		}
		return errors.Join(err, getErr)
	}
}

func leaseKeepsLock(w *dst.World) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		return n.with(func(m olric.DMap) error {
			lock, err := m.LockWithTimeout(ctx, "lock", time.Minute, time.Second)
			if err != nil {
				return err
			}
			err = errors.Join(lock.Lease(ctx, time.Minute), lock.Unlock(ctx))
			if errors.Is(err, olric.ErrNoSuchLock) {
				w.Fatalf("Lease loses the lock")
			}
			return err
		})
	}
}
