//go:build dst

package dskit_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/oracle"
	"github.com/go-kit/log"
	"github.com/grafana/dskit/kv/memberlist"
	"github.com/grafana/dskit/ring"
)

// Two owners give their partition different states in the same second. No fault is needed.
func TestPartitionTie(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := cluster.New(w, cluster.Spec[*node]{Open: settings{rejoin: time.Minute}.open, Sizes: []int{3}})
		time.Sleep(5500 * time.Millisecond) // the partition is still pending
		for i, state := range []ring.PartitionState{ring.PartitionActive, ring.PartitionInactive} {
			do(w, c, c.Nodes()[i], func(ctx context.Context, n *node) error {
				return n.owner.ChangePartitionState(ctx, state)
			})
		}
		time.Sleep(5 * time.Minute)
		return compareViews(w, c)
	})
}

// A partition changes after a new watcher has read the ring, but before its watch begins.
func TestWatchGap(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := cluster.New(w, cluster.Spec[*node]{Open: settings{rejoin: time.Minute}.open, Sizes: []int{3}})
		time.Sleep(25 * time.Second) // the partition is active
		a := c.Nodes()[0]
		w.At(a.BeforeLine("memberlist_client.go:WatchKey+*")).Stall(time.Millisecond)
		do(w, c, a, func(ctx context.Context, n *node) error {
			store, err := memberlist.NewClient(n.kv, ring.GetPartitionRingCodec())
			if err != nil {
				return err
			}
			n.partitions = ring.NewPartitionRingWatcher("ingester", partitionsKey, store, log.NewNopLogger(), nil)
			if err := n.start(n.partitions); err != nil {
				return err
			}
			return n.owner.ChangePartitionState(ctx, ring.PartitionInactive)
		})
		time.Sleep(3 * time.Minute)
		return compareViews(w, c)
	})
}

func compareViews(w *dst.World, c *cluster.Cluster[*node]) error {
	views := map[string]map[string]string{}
	for _, host := range c.Nodes() {
		do(w, c, host, func(ctx context.Context, n *node) error {
			values, err := view(ctx, n)
			views[host.Name()] = values
			return err
		})
	}
	return oracle.Agree(views)
}

// do makes a call that has to succeed.
func do(w *dst.World, c *cluster.Cluster[*node], host *cluster.Node, call func(context.Context, *node) error) {
	if err := c.Do(host, call); err != nil {
		w.Fatalf("%v", err)
	}
}
