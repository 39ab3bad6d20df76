//go:build dst

package raft

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simfs"
)

// A cluster has three nodes, on disks that promise only what POSIX does.
type cluster struct {
	w     *dst.World
	nodes map[string]*dst.Embedded[*node]
}

var names = []string{"a", "b", "c"}

func newCluster(w *dst.World, f flaw) cluster {
	c := cluster{w, map[string]*dst.Embedded[*node]{}}
	var servers []raft.Server
	for _, name := range names {
		w.Host(name).Disk().SetModel(simfs.Any)
		servers = append(servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(w.Host(name).Addr().String() + ":8300")})
	}
	for i, name := range names {
		c.nodes[name] = dst.Embed(w.Host(name), func() (*node, error) { return openNode(servers[i], servers, f) }, nil)
	}
	return c
}

// onLeader calls f on a node that believes it is the leader.
func (c cluster) onLeader(f func(*node) error) error {
	for _, i := range c.w.Rand().Perm(len(names)) {
		leads := false
		err := c.nodes[names[i]].Do(func(n *node) error {
			if leads = n.State() == raft.Leader; leads {
				return f(n)
			}
			return nil
		})
		if leads {
			return err
		}
	}
	return oracle.NotDone(raft.ErrNotLeader)
}

func (c cluster) agree() (err error) {
	states := map[string]values{}
	for _, name := range names {
		err = errors.Join(err, c.nodes[name].Do(func(n *node) error { states[name] = n.state(); return nil }))
	}
	return errors.Join(err, oracle.Agree(states))
}

func linearizable(f flaw) func(*dst.World) {
	return func(w *dst.World) {
		c, kv := newCluster(w, f), oracle.NewMap[string, string]()
		put := func(_ context.Context, call dst.Call) error {
			key, value := fmt.Sprint("k", w.Rand().IntN(3)), fmt.Sprint(call.ID)
			return kv.Put(key, value, func() error { return c.onLeader(func(n *node) error { return n.put(key, value) }) })
		}
		get := func(context.Context, dst.Call) error {
			key := fmt.Sprint("k", w.Rand().IntN(3))
			_, err := kv.Get(key, func() (value string, err error) {
				err = c.onLeader(func(n *node) (err error) { value, err = n.get(key); return err })
				return value, err
			})
			return err
		}
		transfer := func(context.Context, dst.Call) error {
			return c.onLeader(func(n *node) error { return n.LeadershipTransfer().Error() })
		}
		// The library's calls take no context, and it panics if the disk fails.
		clients := w.Host("client").Clients(dst.Workload{Checks: dst.AllChecks &^ dst.Deadlines},
			dst.Op{Name: "put", Weight: 20, Do: put}, dst.Op{Name: "get", Weight: 20, Do: get}, dst.Op{Name: "transfer", Do: transfer})
		w.Chaos(dst.Chaos{Down: 1 + w.Rand().IntN(3), Kinds: dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks)})
		clients.Wait()

		if err := kv.Check(); err != nil {
			w.Fatalf("%v", err)
		}
		w.Eventually("the replicas agree", 5*time.Minute, func() error {
			// A follower may need a newer snapshot: see TestSuffix.
			return errors.Join(c.agree(), c.onLeader(func(n *node) error { return n.put("idle", "") }))
		})
	}
}

// A leader's pipeline can block forever once its decoder has returned, and then keeps its heartbeat.
// A leadership transfer can block forever too.
var known = dst.KnownFailure(`goroutine leak: .* raft\.(\(\*netPipeline\)|\(\*Raft\)\.(heartbeat|leadershipTransfer|leaderLoop))` +
	`|still (fails|false) .*: leadership transfer in progress`)

func TestLinearizable(t *testing.T) { dst.Run(t, linearizable(none), known) }

func TestFlaws(t *testing.T) {
	const symptoms = "contradict each other|nothing that clients did|the replicas agree|still fails|panic|fatal error|returned an error"
	for _, f := range []flaw{forgetsVote, neverSyncs, trustsSnapshots, readsVerify} {
		t.Run(string(f), func(t *testing.T) { dst.Run(t, linearizable(f), known, dst.Seeds(300), dst.ExpectFailure(symptoms)) })
	}
}

// A former leader has uncommitted entries beyond the index of the others' snapshot. It installs the
// snapshot but keeps those entries, and so rejects all later ones.
func TestSuffix(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		c, old := newCluster(w, none), ""
		submit := func(n *node, count int) error {
			for i := range count {
				n.Apply(fmt.Append(nil, "k=", count, i), 0)
			}
			return nil
		}
		w.Eventually("there is a leader", time.Minute, func() error {
			return c.onLeader(func(n *node) error { _, id := n.LeaderWithID(); old = string(id); return n.put("k", "first") })
		})
		w.Net().Partition([]string{old})
		_ = c.nodes[old].Do(func(n *node) error { return submit(n, 60) }) // the host is up
		time.Sleep(10 * time.Second)
		w.Eventually("there is another leader", time.Minute, func() error { return c.onLeader(func(n *node) error { return submit(n, 40) }) })
		time.Sleep(10 * time.Second) // for a snapshot
		w.Net().Heal()
		w.Eventually("a put succeeds", time.Minute, func() error { return c.onLeader(func(n *node) error { return n.put("k", "last") }) })
		w.Eventually("the replicas agree", time.Minute, c.agree)
	}, dst.ExpectFailure("the replicas agree"))
}
