package autocall

import (
	"context"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// A clusterPlan spreads the operations of a run over the nodes of a cluster.
type clusterPlan[C any] struct {
	api     API[C]
	run     *run
	cluster *cluster.Cluster[C]
}

// nodeOf depends only on the seed and the members, so that a listed call keeps its node.
func (p *clusterPlan[C]) nodeOf(call dst.Call) *cluster.Node {
	nodes := p.cluster.Nodes()
	return nodes[p.run.random("node", call.ID).IntN(len(nodes))]
}

// on returns a function for [cluster.Cluster.CallNode] that gives f a context of its own. On an embedded
// node, the caller's would run the functions of context.AfterFunc on another host.
func (p *clusterPlan[C]) on(n *cluster.Node, timeout time.Duration, f func(context.Context, node) error) func(context.Context, C) error {
	return func(caller context.Context, c C) error {
		if err := caller.Err(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout) //dst:ignore wallclock virtual: it runs in a world
		defer cancel()
		return f(ctx, p.api.node(n.Name(), c))
	}
}

func (p *clusterPlan[C]) timeout() time.Duration {
	return max(p.cluster.Spec().Load.Timeout, p.run.Patience)
}

func (p *clusterPlan[C]) operate(ctx context.Context, call dst.Call) error {
	const downtime = 2 * time.Second
	n := p.nodeOf(call)
	operate := func(ctx context.Context, target node) error { return p.run.operate(ctx, target, call.ID) }
	err := p.cluster.CallNode(ctx, n, p.on(n, p.timeout(), operate))
	if p.run.hasStopped(call.ID) {
		time.AfterFunc(downtime, func() { //dst:ignore wallclock virtual: it runs in a world
			if slices.Contains(p.cluster.Nodes(), n) {
				_ = n.Err() // its exit is no surprise, and needs no notice
				n.Restart()
			}
		})
	}
	return err
}

func (p *clusterPlan[C]) checkReady(ctx context.Context, call dst.Call) error {
	n := p.nodeOf(call)
	err := p.cluster.CallNode(ctx, n, p.on(n, p.timeout(), p.run.checkReady))
	if !n.Running() { // an embedded node has not got as far as Ready
		p.run.noteUnready(ctx, err)
	}
	return err
}

func (p *clusterPlan[C]) catchUp(nodes []*cluster.Node) func() error {
	check := func(ctx context.Context, target node) error {
		if !p.cluster.Healed() {
			return target.ready(ctx)
		}
		return p.run.checkRecovery(ctx, target)
	}
	return func() error {
		for _, n := range nodes {
			if err := p.cluster.Do(n, p.on(n, (1+mostProbes)*p.timeout(), check)); err != nil {
				return err
			}
		}
		return nil
	}
}
