//go:build dst

package main_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/udpservice/reliable"
	"github.com/dstkit/dst/simnet"
)

// The store keeps its state in memory, so it is not Durable: only one node at a time may forget. Its
// leader is fixed, so it does not promise to work with any Quorum.
func reliableStore(flaw reliable.Flaw) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{
			Latency:   simnet.Uniform(time.Millisecond, 50*time.Millisecond),
			Loss:      0.05,
			Duplicate: 0.02,
			Reorder:   0.1,
		})
		c := cluster.New(w, cluster.Spec[*replica]{
			Open:  func(n *cluster.Node) (*replica, error) { return startReplica(n.Index, flaw) },
			Sizes: []int{3},
			Chaos: dst.Chaos{Down: 1, Split: w.Rand().IntN(2) == 1},
			Load:  dst.Workload{Until: 10 * time.Second, Interval: 100 * time.Millisecond, Timeout: 5 * time.Second},
		})
		c.Run(cluster.Log(appendEntry, readEntries))
	}
}

func TestReliable(t *testing.T) { dst.Run(t, reliableStore(reliable.NoFlaw), dst.Seeds(50)) }

func TestFlaws(t *testing.T) {
	for _, flaw := range reliable.Flaws {
		t.Run(strings.ReplaceAll(string(flaw), " ", "_"), func(t *testing.T) {
			dst.Run(t, reliableStore(flaw), dst.Seeds(500), dst.ExpectFailure("violated|every replica"))
		})
	}
}
