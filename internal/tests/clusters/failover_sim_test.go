//go:build dst

package clusters

import (
	"context"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const noFailover = "[no-failover]"

func quorumSpec(size int) cluster.Spec[string] {
	spec := idleSpec(size)
	spec.Quorum = true
	return spec
}

func TestFailover(t *testing.T) {
	needs := func(votes, size int, chaos dst.Chaos) func(*dst.World) {
		return func(w *dst.World) {
			spec := quorumSpec(size)
			spec.Chaos = chaos
			c := cluster.New(w, spec)
			gate := failsIf(func(node string) bool {
				return count(c.Nodes(), func(n *cluster.Node) bool { return reaches(w, node, n) }) < votes
			})
			c.Run(newIdeal(gate, gate).mapLoad())
		}
	}
	t.Run("needs all", func(t *testing.T) { fails(t, "failover violated", needs(3, 3, dst.Chaos{})) })
	t.Run("needs four of five", func(t *testing.T) { fails(t, "failover violated", needs(4, 5, dst.Chaos{})) })
	t.Run("twin", func(t *testing.T) { sweep(t, needs(3, 5, dst.Chaos{})) })
	t.Run("respects Down", func(t *testing.T) { sweep(t, needs(4, 5, dst.Chaos{Down: 1})) })
	t.Run("respects Kinds", func(t *testing.T) { sweep(t, needs(3, 3, dst.Chaos{Kinds: dst.ClockDrift})) })
}

func TestFixedLeader(t *testing.T) {
	// The service needs node a until that has restarted a number of times.
	needsLeader := func(restarts int) func(*dst.World) {
		return func(w *dst.World) {
			nodes := &census{w: w}
			spec := quorumSpec(3)
			spec.Main = nodes.main
			spec.Chaos = dst.Chaos{Kinds: dst.Crashes, Until: time.Nanosecond}
			c := cluster.New(w, spec)
			gate := failsIf(func(string) bool { return isDown(c.Nodes()[0]) && nodes.restarts(primary) < restarts })
			c.Run(newIdeal(gate, gate).mapLoad())
		}
	}
	t.Run("by design", func(t *testing.T) { notices(t, "no progress without node a", needsLeader(100)) })
	t.Run("only once", func(t *testing.T) { fails(t, "does in a second outage", needsLeader(1)) })
	t.Run("on TCP, which backs off", func(t *testing.T) {
		testbin.ExpectNotice(t, noFailover)
		test := storeTest{design{leaderOnly: true}, design.program, []storeLoad{mapLoad}, dst.Partitions, []int{3}}
		dst.Run(t, test.run, dst.Seeds(4), dst.AllowMissed())
	})
}

func TestFollowersMustHaveJoined(t *testing.T) {
	run := func(elect func(w *dst.World, nodes []*cluster.Node) string) func(*dst.World) {
		return func(w *dst.World) {
			spec := quorumSpec(3)
			spec.Durable = true
			c := cluster.New(w, spec)
			gate := func(node string) error {
				if node != elect(w, c.Nodes()) {
					return errRefused
				}
				return nil
			}
			c.Run(newIdeal(gate, gate).mapLoad())
		}
	}
	fails(t, "never joined the cluster", run(func(*dst.World, []*cluster.Node) string { return primary }))
	sweep(t, run(func(w *dst.World, nodes []*cluster.Node) string {
		if reaches(w, "client", nodes[0]) {
			return primary
		}
		return "b"
	}))
}

func TestDegradedCutsPowerOnlyIfSelected(t *testing.T) {
	cutsPower := func(kinds dst.Kinds) func(*dst.World) bool {
		return func(w *dst.World) bool {
			cluster.New(w, idleSpec(3))
			faults := w.Chaos(dst.Chaos{Kinds: kinds, Until: time.Nanosecond, Degraded: true})
			faults.Wait()
			if len(faults.Broken()) != 1 {
				w.Fatalf("the broken hosts are %v, want one", faults.Broken())
			}
			return faults.Count(dst.PowerLosses) > 0
		}
	}
	happens(t, cutsPower(dst.DefaultKinds))
	never(t, cutsPower(dst.Crashes|dst.Pauses))
	never(t, cutsPower(dst.Loss))
}

func TestDegradedCountsRecoveringHosts(t *testing.T) {
	sweep(t, func(w *dst.World) {
		nodes := &census{w: w}
		spec := idleSpec(3)
		spec.Main = nodes.main
		c := cluster.New(w, spec)
		faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Degraded: true, Ready: func() error { return errDown }})
		faults.Wait()
		lost := func(n *cluster.Node) bool { return nodes.restarts(n.Name()) > 0 || n.Name() == faults.Broken()[0] }
		if n := count(c.Nodes(), lost); n != 1 {
			w.Failf("%d hosts are broken or not ready, want one", n)
		}
	})
}

// The followers refuse reads, and come back empty. They vote again after a while.
func TestUpgradeOfRefusingFollowers(t *testing.T) {
	const recovery = 3 * time.Second
	sweep(t, func(w *dst.World) {
		nodes := &census{w: w}
		var upgraded [3]atomic.Bool
		var lastUpgrade, writesSince atomic.Int64
		spec := cluster.Spec[string]{Main: nodes.main, Sizes: []int{3}, Quorum: true}
		spec.Noisy = true // the load starts at once
		spec.Chaos.Hosts = []string{"b", "c"}
		spec.Upgrade = func() error {
			if !upgraded[indexOf(os.Args[0])].Swap(true) {
				lastUpgrade.Store(int64(w.Elapsed()))
				writesSince.Store(0)
			}
			return nodes.main()
		}
		c := cluster.New(w, spec)
		isEmpty := func(n *cluster.Node) bool {
			return isDown(n) || nodes.restarts(n.Name()) > 0 && nodes.uptime(n.Name()) < recovery
		}
		mayWrite := failsIf(func(string) bool {
			writesSince.Add(1)
			followers := c.Nodes()[1:]
			if count(followers, isEmpty) == 2 {
				w.Failf("a majority has lost its state")
			}
			return count(followers, func(n *cluster.Node) bool { return isEmpty(n) || n.Paused() }) == 2
		})
		c.Run(newIdeal(mayWrite, onlyLeader).mapLoad())
		if at := time.Duration(lastUpgrade.Load()); at > time.Minute || writesSince.Load() < 5 {
			w.Failf("the last upgrade was at %v, before %d writes", at, writesSince.Load())
		}
	})
}

// The followers refuse reads, so only an outage of one shows whether the other has rejoined.
func TestRestartedFollowerMustRejoin(t *testing.T) {
	run := func(recovery time.Duration) func(*dst.World) {
		return func(w *dst.World) {
			nodes := &census{w: w}
			spec := quorumSpec(3)
			spec.Main = nodes.main
			spec.Chaos.Hosts = []string{"b", "c"}
			c := cluster.New(w, spec)
			votes := func(n *cluster.Node) bool {
				return reaches(w, primary, n) && (nodes.restarts(n.Name()) == 0 || nodes.uptime(n.Name()) > recovery)
			}
			mayWrite := func(node string) error {
				if node == primary && count(c.Nodes()[1:], votes) == 0 {
					return errDown
				}
				return onlyLeader(node)
			}
			for _, n := range c.Nodes() { // they exchange no packets, so each has to serve some call
				_ = c.Do(n, func(context.Context, string) error { return nil })
			}
			c.Run(newIdeal(mayWrite, onlyLeader).mapLoad())
		}
	}
	t.Run("bug", func(t *testing.T) { fails(t, "failover violated", run(24*time.Hour)) })
	t.Run("twin", func(t *testing.T) { sweep(t, run(40*time.Second)) })
}
