//go:build dst

package dskit_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// onlyStatesDiffer matches the bug of TestPartitionTie.
const onlyStatesDiffer = `only in \w:\n(  .*\n|[-+]\s+"state .*\n)+  }$`

// The watchers of all nodes agree on the ring of instances and on the ring of partitions.
func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		s := settings{
			rejoin: time.Minute, // without it, a split can last: see README.md
			notify: time.Duration(w.Rand().IntN(2)) * time.Second,
		}
		c := cluster.New(w, cluster.Spec[*node]{
			Open:    s.open,
			Prepare: func(n *cluster.Node) { n.StopTimeout(time.Minute) },
			Load: dst.Workload{
				Until:    time.Minute,
				Interval: 2 * time.Second,
				Timeout:  5 * time.Second, // an entry can change only once a second
				Checks:   dst.AllChecks,
			},
		})
		c.Run(
			cluster.Gossip(announce, view),
			cluster.Op("read-only", 10, setReadOnly),
			cluster.Op("forget", 5, forget),
			cluster.Op("partition state", 10, setPartitionState),
		)
	}, dst.KnownFailure(onlyStatesDiffer))
}
