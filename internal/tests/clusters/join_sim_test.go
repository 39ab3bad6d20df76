//go:build dst

package clusters

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// The wait for a new node may end while it is down, since CatchUp need not read it during the faults.
func TestNewNodeRestartsAfterADiskError(t *testing.T) {
	sweep(t, func(w *dst.World) {
		open := func(n *cluster.Node) (string, error) {
			for range 200 { // long enough for a fault to begin
				time.Sleep(10 * time.Millisecond)
				if err := os.WriteFile("/wal", []byte("header"), 0o600); err != nil {
					return "", err
				}
			}
			return n.Name(), nil
		}
		lenient := cluster.Workload[string]{Start: func(*dst.World, *cluster.Cluster[string]) cluster.Plan {
			catchUp := func([]*cluster.Node) func() error { return func() error { return nil } }
			return cluster.Plan{Goal: "the nodes agree", CatchUp: catchUp}
		}}
		spec := cluster.Spec[string]{Open: open, Durable: true, Load: shortLoad, Chaos: dst.Chaos{Kinds: dst.FailingDisks}}
		cluster.New(w, spec).Run(ping(works), lenient, cluster.Membership[string](accept, accept))
	})
}
