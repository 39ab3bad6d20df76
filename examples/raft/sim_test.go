//go:build dst

package raft

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simfs"
)

func spec(model *oracle.Machine, f flaw) cluster.Spec[*node] {
	return cluster.Spec[*node]{
		Prepare: func(n *cluster.Node) { n.Disk().SetModel(simfs.Any) }, // only what POSIX promises
		Open:    func(n *cluster.Node) (*node, error) { return openNode(n, model, f) },
		Quorum:  true,
		Durable: true,
		// The library's calls take no context, and it panics if the disk fails.
		Load:  dst.Workload{Checks: dst.AllChecks &^ dst.Deadlines},
		Chaos: dst.Chaos{Kinds: dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks)},
	}
}

func store(f flaw) func(*dst.World) {
	return func(w *dst.World) {
		model := oracle.NewMachine()
		cluster.New(w, spec(model, f)).Run(
			cluster.Machine(model, submit),
			cluster.Map(put, get, nil),
			cluster.Op("transfer", 5, transfer),
		)
	}
}

// A leader's pipeline can block forever once its decoder has returned, and then keeps its heartbeat
// and its connection. A leadership transfer can block forever too.
var known = dst.KnownFailure(`goroutine leak: .* raft\.(\(\*netPipeline\)|\(\*Raft\)\.(heartbeat|leadershipTransfer|leaderLoop))` +
	`|connection leak: .* raft\.\(\*TCPStreamLayer\)\.Dial|still (fails|false) .*: leadership transfer in progress`)

func TestLinearizable(t *testing.T) { dst.Run(t, store(none), known) }

func TestFastHeartbeats(t *testing.T) {
	dst.Run(t, store(fastHeartbeats), known, dst.Seeds(300), dst.ExpectFailure("(election|state machine) safety violated"))
}

func TestFlaws(t *testing.T) {
	const symptoms = "violated|still (fails|false)|panic|fatal error|returned an error"
	for _, f := range []flaw{forgetsVote, neverSyncs, trustsSnapshots, readsVerify} {
		t.Run(string(f), func(t *testing.T) { dst.Run(t, store(f), known, dst.Seeds(300), dst.ExpectFailure(symptoms)) })
	}
}
