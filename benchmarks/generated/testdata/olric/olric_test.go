//go:build dst

package olric

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/buraksezer/olric"
	"github.com/buraksezer/olric/config"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/autocall"
	"github.com/dstkit/dst/cluster"
)

var api = autocall.API[*node]{
	Ready: func(ctx context.Context, n *node) error {
		if !n.started.Load() {
			return olric.ErrServerGone
		}
		_, err := n.client.RoutingTable(ctx)
		return err
	},
	Client:   func(_ context.Context, n *node) (any, func(), error) { return n.client, nil, nil },
	Examples: []any{olric.NX, olric.XX, olric.EX, olric.PX, olric.Count, olric.Match, olric.ToAddress, olric.CollectRuntime},
}

func TestGenerated(t *testing.T) {
	calls := api.Workload()
	none := func(context.Context, *node, *cluster.Node) error { return nil }
	dst.Run(t, func(w *dst.World) { start(w).Run(calls, cluster.Membership(none, none)) })
}

// The settings below are those of benchmarks/causes/testdata/olric.

type node struct {
	db               *olric.Olric
	client           *olric.EmbeddedClient
	started, closing atomic.Bool
}

func (n *node) Close() error {
	n.closing.Store(true)
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second)
	defer cancel()
	return n.db.Shutdown(ctx)
}

func start(w *dst.World) *cluster.Cluster[*node] {
	coin := func() int { return w.Rand().IntN(2) }
	replicas, partitions, repair, table, quorum := 2+coin(), uint64(7+6*coin()), coin() == 0, uint64(512<<(7*coin())), 1+coin()
	var booted [26]atomic.Bool
	open := func(n *cluster.Node) (*node, error) {
		if w.Elapsed() < time.Second { // the first node has to be the oldest
			time.Sleep(time.Duration(n.Index) * 100 * time.Millisecond)
		}
		c := config.New("lan")
		c.BindAddr, c.MemberlistConfig.BindAddr = n.Addr().String(), n.Addr().String()
		again := booted[n.Index].Swap(true)
		for _, p := range n.Peers {
			if p != n && (p.Index < n.Index || again) {
				c.Peers = append(c.Peers, p.Addr().String()+":3322")
			}
		}
		if again {
			c.Peers = append(c.Peers, "d:3322")
		}
		c.ReplicaCount, c.PartitionCount, c.ReadRepair, c.WriteQuorum, c.MaxJoinAttempts = replicas, partitions, repair, quorum, 60
		c.RoutingTablePushInterval, c.TriggerBalancerInterval = 10*time.Second, 3*time.Second
		c.DMaps.TriggerCompactionInterval, c.DMaps.CheckEmptyFragmentsInterval, c.DMaps.NumEvictionWorkers = 5*time.Second, 5*time.Second, 1
		c.DMaps.Engine = config.NewEngine()
		c.DMaps.Engine.Config = map[string]any{"tableSize": table}
		self := new(node)
		c.Started = func() { self.started.Store(true) }
		db, err := olric.New(c)
		if err != nil {
			return nil, err
		}
		self.db, self.client = db, db.NewEmbeddedClient()
		go func() {
			if err := db.Start(); err != nil && !self.closing.Load() {
				n.Restart()
			}
		}()
		return self, nil
	}
	load := dst.Workload{Timeout: 5 * time.Second, Patience: 90 * time.Second, Checks: dst.Returns | dst.NoLeaks}
	return cluster.New(w, cluster.Spec[*node]{Open: open, Sizes: []int{3}, Load: load})
}
