//go:build dst

package serf_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

const (
	args = `agent -config-file=/etc/serf.json -rpc-addr=0.0.0.0:7373 -snapshot=/var/serf/snap -rejoin -retry-interval=5s
		{{range .Peers}}{{if ne .Name $.Name}} -retry-join={{.Name}}{{end}}{{end}} {{pick "-tags-file=/var/serf/tags" ""}}`
	config = `{"leave_on_terminate": {{pick true false}}, "profile": "{{pick "lan" "lan" "local"}}", "reconnect_interval": "{{pick "30s" "5s"}}"}`
)

// known matches the failures in README.md.
var known = dst.KnownFailure(`wrong acknowledgements|decode (tags|keyring) file|file leak|nil pointer|replayed event|views converge`)

func agents() cluster.Spec[string] {
	return cluster.Spec[string]{
		Main:  dst.Main("github.com/hashicorp/serf/cmd/serf"),
		Args:  args,
		Files: map[string]string{"/etc/serf.json": config, "/var/serf/keyring": `["` + key(0) + `"]`},
		Load:  dst.Workload{Interval: time.Second, Timeout: 8 * time.Second, Checks: dst.AllChecks &^ (dst.Deadlines | dst.Stops)},
	}
}

// The cluster becomes quiet after a force-leave of a node that has already left. In v0.9.2, it did not.
func TestForceLeave(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		spec := agents()
		spec.Load = dst.Workload{Until: 5 * time.Second, Timeout: 8 * time.Second, Patience: time.Minute}
		spec.Chaos.Kinds = dst.ClockDrift
		cluster.New(w, spec).Run(cluster.Gossip(setTag, view), cluster.Membership(join, leave), cluster.NodeOp("force-leave", 1, forceLeave("left")))
	})
}

func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		spec := agents()
		workloads := []cluster.Workload[string]{
			cluster.Gossip(setTag, view),
			cluster.Getters[string](stats, query),
			cluster.Op("event", 60, sendEvent),
			cluster.NodeOp("query", 8, onlyItAcknowledges(w)),
			cluster.NodeOp("join", 5, join),
			cluster.Membership(join, leave),
		}
		if w.Rand().IntN(3) == 0 {
			spec.Args += " -keyring-file=/var/serf/keyring"
			workloads = append(workloads, cluster.Op("install key", 10, installKey))
		}
		if w.Rand().IntN(2) == 0 {
			workloads = append(workloads, cluster.NodeOp("force-leave", 15, forceLeave("failed")))
		}
		if w.Rand().IntN(2) == 0 { // it writes files without syncing them
			spec.Durable = true
			spec.Chaos.Kinds = dst.DefaultKinds &^ (dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce)
		}
		c := cluster.New(w, spec)
		c.Run(workloads...)
		for _, n := range c.Nodes() {
			checkReplays(w, n)
		}
	}, known)
}

func onlyItAcknowledges(w *dst.World) func(context.Context, string, *cluster.Node) error {
	return func(ctx context.Context, via string, n *cluster.Node) error {
		senders, err := query(ctx, via, n.Name())
		if len(senders) > 1 || len(senders) == 1 && senders[0] != n.Name() {
			w.Failf("wrong acknowledgements: %q, for a query of node %s", strings.Join(senders, ","), n.Name())
		}
		return err
	}
}

// checkReplays checks that a node gets an event twice only after a crash.
func checkReplays(w *dst.World, n *cluster.Node) {
	seen := map[string]bool{}
	stopped := false
	for _, line := range n.Output() {
		_, event, isEvent := strings.Cut(line.Text, "Received event: user-event: ")
		if isEvent && seen[event] {
			w.Fatalf("replayed event: %q on node %s", event, n.Name())
		}
		seen[event] = true
		starts := strings.Contains(line.Text, "Starting Serf agent...")
		if starts && !stopped {
			clear(seen)
		}
		stopped = stopped && !starts || strings.Contains(line.Text, "agent: shutdown complete")
	}
}
