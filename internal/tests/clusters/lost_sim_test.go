//go:build dst

package clusters

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// emptyBoots counts how often each node has booted without its data.
type emptyBoots [26]atomic.Int64

func (b *emptyBoots) spec(size int) cluster.Spec[string] {
	spec := idleSpec(size)
	spec.Main = nil
	spec.Open = func(n *cluster.Node) (string, error) {
		if os.Mkdir("/data", 0o700) == nil {
			b[n.Index].Add(1)
		}
		return n.Name(), nil
	}
	spec.Quorum = true
	spec.Durable = true
	spec.Chaos = dst.Chaos{LostDisks: true, Kinds: dst.Crashes | dst.Partitions}
	return spec
}

// emptied returns how many nodes have come back empty.
func (b *emptyBoots) emptied() (nodes int) {
	for i := range b {
		if b[i].Load() > 1 {
			nodes++
		}
	}
	return nodes
}

func TestLostDisks(t *testing.T) {
	exceeds := func(limit, size int, ready func() error) func(*dst.World) bool {
		return func(w *dst.World) bool {
			var boots emptyBoots
			spec := boots.spec(size)
			spec.Chaos.Ready = ready
			cluster.New(w, spec).Run(ping(works))
			return boots.emptied() > limit
		}
	}
	t.Run("one node", func(t *testing.T) { happens(t, exceeds(0, 3, nil)) })
	t.Run("no other", func(t *testing.T) { never(t, exceeds(1, 5, nil)) })
	t.Run("unless ready", func(t *testing.T) { happens(t, exceeds(1, 3, func() error { return nil })) })
	t.Run("too few nodes", func(t *testing.T) { never(t, exceeds(0, 2, nil)) })
}

func TestLostDiskIsReplaced(t *testing.T) {
	replacements := func(w *dst.World) int {
		var boots emptyBoots
		var left [len(boots)]atomic.Bool
		leave := func(_ context.Context, _ string, n *cluster.Node) error {
			left[n.Index].Store(true)
			return nil
		}
		c := cluster.New(w, boots.spec(3))
		c.Run(ping(works), cluster.Membership(accept, leave))
		nodes := c.Nodes()
		if len(nodes) != 3 || boots.emptied() > 0 {
			w.Fatalf("there are %d members, and %d nodes have come back empty", len(nodes), boots.emptied())
		}
		for i := range nodes[2].Index {
			if slices.ContainsFunc(nodes, func(n *cluster.Node) bool { return n.Index == i }) == left[i].Load() {
				w.Fatalf("node %d is a member although it has left, or the reverse", i)
			}
		}
		return nodes[2].Index - 2
	}
	t.Run("repeatedly", func(t *testing.T) { happens(t, func(w *dst.World) bool { return replacements(w) > 2 }) })
	t.Run("consistently", func(t *testing.T) { never(t, func(w *dst.World) bool { return replacements(w) < 0 }) })
}

func TestRunWaitsForHeal(t *testing.T) {
	never(t, func(w *dst.World) bool {
		var active atomic.Bool
		heal := func(*dst.Host) {
			time.Sleep(time.Minute)
			active.Store(false)
		}
		c := cluster.New(w, idleSpec(3))
		w.AddFault(dst.Fault{Name: "slow", Inject: func(*dst.Host) { active.Store(true) }, Heal: heal})
		c.Run(ping(works))
		return active.Load()
	})
}

// The service needs two zones in which all nodes run.
func TestFailoverKeepsToZones(t *testing.T) {
	run := func(chaos dst.Chaos) func(*dst.World) bool {
		return func(w *dst.World) bool {
			spec := idleSpec(6)
			spec.Quorum = true
			spec.Chaos = chaos
			spec.Prepare = func(n *cluster.Node) { n.Zone(fmt.Sprint("zone", n.Index%3)) }
			c := cluster.New(w, spec)
			c.Run(ping(failsIf(func(string) bool {
				nodes := c.Nodes()
				return count(nodes[:3], func(n *cluster.Node) bool { return n.Running() && nodes[n.Index+3].Running() }) < 2
			})))
			return false
		}
	}
	t.Run("hosts", func(t *testing.T) {
		fails(t, "failover violated", func(w *dst.World) { run(dst.Chaos{Kinds: dst.Crashes})(w) })
	})
	t.Run("zones", func(t *testing.T) { never(t, run(dst.Chaos{Kinds: dst.Crashes, CountZones: true})) })
}

func TestLostDisksNeedAnotherPromise(t *testing.T) {
	fails(t, "expected Durable or Quorum", func(w *dst.World) {
		spec := idleSpec(3)
		spec.Chaos.LostDisks = true
		cluster.New(w, spec)
	})
}
