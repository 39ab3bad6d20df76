//go:build dst

// Package seaweedraft tests a key-value store on github.com/seaweedfs/raft.
package seaweedraft

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/oracle"
)

func spec(model *oracle.Machine) cluster.Spec[*node] {
	return cluster.Spec[*node]{
		Open:    func(n *cluster.Node) (*node, error) { return open(n, model) },
		Quorum:  true,
		Durable: true,
		// The library's calls take no context.
		Load: dst.Workload{Checks: dst.AllChecks &^ dst.Deadlines, Patience: time.Minute},
	}
}

func TestCluster(t *testing.T) {
	if finding.Fixed() {
		t.Skip("the library has bugs for which this directory has no fix; see README.md")
	}
	dst.Run(t, func(w *dst.World) {
		model := oracle.NewMachine()
		workloads := []cluster.Workload[*node]{cluster.Machine(model, submit), cluster.Map(put, get, nil)}
		// The library also takes snapshots by itself.
		if w.Rand().IntN(2) == 0 {
			w.Logf("the clients request snapshots")
			workloads = append(workloads, cluster.Op("snapshot", 3, snapshot))
		}
		cluster.New(w, spec(model)).Run(workloads...)
	}, dst.Seeds(3))
}
