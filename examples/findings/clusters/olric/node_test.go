//go:build dst

package olric_test

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/olric-data/olric"
	"github.com/olric-data/olric/config"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

type node struct {
	*olric.EmbeddedClient
	db      *olric.Olric
	closing atomic.Bool
}

func (n *node) Close() error {
	n.closing.Store(true)
	ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second)
	defer cancel()
	return n.db.Shutdown(ctx)
}

type settings struct {
	replicas, writeQuorum int
	partitions, tableSize uint64
	readRepair            bool
}

func pick[T any](w *dst.World, choices ...T) T { return choices[w.Rand().IntN(len(choices))] }

func start(w *dst.World, chaos dst.Chaos) *cluster.Cluster[*node] {
	s := settings{
		replicas: pick(w, 2, 3), writeQuorum: pick(w, 1, 2), readRepair: pick(w, false, true),
		partitions: pick[uint64](w, 7, 13), tableSize: pick[uint64](w, 256, 512, 1<<16),
	}
	w.Logf("%+v", s)
	var booted sync.Map
	open := func(n *cluster.Node) (*node, error) {
		c := s.config(n)
		_, restarts := booted.Swap(n, true)
		for _, peer := range n.Peers {
			if peer != n && (peer.Index < n.Index || restarts) {
				c.Peers = append(c.Peers, peer.Addr().String()+":3322")
			}
		}
		if !restarts { // the first node has to be the oldest
			time.Sleep(time.Duration(n.Index) * 100 * time.Millisecond)
		}
		return serve(w, n, c)
	}
	load := dst.Workload{Timeout: 5 * time.Second, Patience: time.Minute}
	return cluster.New(w, cluster.Spec[*node]{Open: open, Sizes: []int{3}, Chaos: chaos, Load: load})
}

func (s settings) config(n *cluster.Node) *config.Config {
	c := config.New("lan")
	c.BindAddr = n.Addr().String()
	c.MemberlistConfig.BindAddr = c.BindAddr
	c.ReplicaCount = s.replicas
	c.WriteQuorum = s.writeQuorum
	c.PartitionCount = s.partitions
	c.ReadRepair = s.readRepair
	c.MaxJoinAttempts = 60
	c.RoutingTablePushInterval = 10 * time.Second
	c.TriggerBalancerInterval = 3 * time.Second
	c.DMaps.TriggerCompactionInterval = 5 * time.Second
	c.DMaps.CheckEmptyFragmentsInterval = 5 * time.Second
	c.DMaps.NumEvictionWorkers = 1
	c.DMaps.Engine = config.NewEngine()
	c.DMaps.Engine.Config = map[string]any{"tableSize": s.tableSize}
	return c
}

func serve(w *dst.World, host *cluster.Node, c *config.Config) (*node, error) {
	db, err := olric.New(c)
	if err != nil {
		return nil, err
	}
	n := &node{EmbeddedClient: db.NewEmbeddedClient(), db: db}
	go func() {
		if err := db.Start(); err != nil && !n.closing.Load() {
			w.Logf("Start: %v", err)
			host.Restart() // as a supervisor would
		}
	}()
	return n, nil
}
