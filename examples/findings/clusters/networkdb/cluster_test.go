//go:build dst

package networkdb_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// onlySharedKeysDiffer matches the bug of TestEqualTimes.
const onlySharedKeysDiffer = `only in \w:\n(  .*\n|[-+]\s+"(entry|watched) shared.*\n)+  }$`

// All nodes and their watchers agree on the entries and the peers of each network.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		s := settings{port: 7946 * w.Rand().IntN(2), managers: 1 + 2*w.Rand().IntN(2)}
		workloads := []cluster.Workload[*node]{
			cluster.Gossip(announce, view),
			cluster.Op("create", 30, create),
			cluster.Op("delete", 20, remove),
			cluster.Op("rejoin", 5, rejoin),
		}
		if w.Rand().IntN(3) == 0 {
			workloads = append(workloads, cluster.Op("claim", 10, claim))
		}
		c := cluster.New(w, cluster.Spec[*node]{
			Open: s.open,
			Load: dst.Workload{
				Until:    time.Minute,
				Interval: time.Second,
				Patience: 5 * time.Minute,
				Checks:   dst.AllChecks &^ dst.Deadlines, // the calls take no context
			},
		})
		c.Run(workloads...)
	}, dst.KnownFailure(onlySharedKeysDiffer))
}
