//go:build dst

// Package dragonboat tests a key-value store on github.com/lni/dragonboat/v4.
package dragonboat

import (
	"errors"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/oracle"
)

func pick[T any](w *dst.World, values ...T) T { return values[w.Rand().IntN(len(values))] }

func TestCluster(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		s := settings{
			tan:             pick(w, false, false, true),
			onDisk:          pick(w, false, true),
			preVote:         pick(w, false, true),
			snapshotEntries: pick[uint64](w, 5, 20, 100),
			keptEntries:     pick[uint64](w, 2, 10, 50),
		}
		w.Logf("settings: %+v", s)
		model := oracle.NewMachine()
		c := cluster.New(w, cluster.Spec[*node]{
			Open: func(n *cluster.Node) (*node, error) {
				self, err := open(n, model, s)
				if errors.Is(err, errNoHost) { // it never starts, so end the run
					w.Fatalf("%v", err)
				}
				return self, err
			},
			Quorum:  true,
			Durable: true,
			Load:    dst.Workload{Checks: dst.AllChecks},
		})
		c.Run(
			cluster.Machine(model, submit),
			cluster.Map(put, get, nil),
			cluster.Membership(join, leave),
			cluster.Op("snapshot", 3, snapshot),
			cluster.Op("transfer", 3, transfer),
		)
	}, dst.Seeds(10), dst.KnownFailure(errNoHost.Error()))
}
