//go:build dst

package raft

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// A deposed leader applies an entry that was never committed, when its successor's first request is late.
func TestStaleCommit(t *testing.T) {
	const uncommitted = "uncommitted"
	finding.Shows(t, 20, func(w *dst.World) error {
		var machines [3]raft.MockFSM
		open := func(n *cluster.Node) (*raft.Raft, error) { return startServer(n, &machines[n.Index]) }
		c := cluster.New(w, cluster.Spec[*raft.Raft]{Open: open, Sizes: []int{len(machines)}})
		deposed := awaitCommit(w, c, c.Nodes())
		successor := c.Nodes()[(deposed.Index+1)%len(machines)]
		lagging := c.Nodes()[(deposed.Index+2)%len(machines)]

		w.Net().Partition([]string{lagging.Name()}) // so that it cannot win the next election
		awaitCommit(w, c, []*cluster.Node{deposed})
		w.Net().Heal()
		w.Net().Partition([]string{deposed.Name()})
		err := c.Do(deposed, func(_ context.Context, r *raft.Raft) error { return r.Apply([]byte(uncommitted), 0).Error() })
		if err == nil {
			w.Fatalf("an isolated leader has committed a command")
		}

		// One of the next leader's two replication goroutines stalls after it has read the last index.
		w.At(successor.BeforeLine("replication.go:setupAppendEntries+*")).Stall(5 * time.Second)
		awaitCommit(w, c, []*cluster.Node{successor})
		w.Net().Heal()
		time.Sleep(time.Minute)

		isUncommitted := func(command []byte) bool { return string(command) == uncommitted }
		if slices.ContainsFunc(machines[deposed.Index].Logs(), isUncommitted) {
			return fmt.Errorf("%s has applied a command that no other node has received", deposed.Name())
		}
		return nil
	})
}
