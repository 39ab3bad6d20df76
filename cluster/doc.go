// Package cluster tests a replicated service. The test says how a node starts, how to make a call,
// and what the service promises:
//
//	dst.Run(t, func(w *dst.World) {
//		c := cluster.New(w, cluster.Spec[*kv.Client]{
//			Main:   dst.Main("example.com/kv/cmd/kv"),
//			Args:   `-name {{.Name}} -peers {{peers "%s:7000"}}`,
//			Open:   func(n *cluster.Node) (*kv.Client, error) { return kv.Dial(n.Name() + ":7000") },
//			Quorum: true, Durable: true,
//		})
//		c.Run(cluster.Map(put, get, nil))
//	})
//
// The package supplies the hosts, the clients, the faults and the oracles. They are built on the
// exported API of packages dst and oracle, so a test can replace any part of it.
//
// # Workloads
//
// A [Workload] owns its keys, its values and its oracle: see [Map], [Feed], [Log], [Machine] and
// [Gossip], and [Of] for stores, queues, counters, IDs, leases and transactions. [Op], [NodeOp], [Getters]
// and [Membership] add operations without an oracle. Workloads can run together. To write your own,
// return a [Plan].
//
// # Calls
//
// A call gets the value that [Spec.Open] has returned for one node. Each client prefers a node of its
// own, and in most seeds passes over nodes that are down.
//
// A call that returns nil has taken place. After an error, it may or may not take place, even later.
// Wrap the error with [oracle.NotDone] if the call certainly has no effect, as when a follower refuses
// it. The client then tries the next node.
//
// docs/clusters.md and docs/workloads.md in dst's source are the manual.
package cluster
