//go:build dst

package clusters

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// The replicas diverge after 30 edits in a row, which only a narrowed mix reaches.
func TestNarrowedMixHidesNoDivergence(t *testing.T) {
	run := func(needsPut, needsCrash, putRepairs bool) func(*dst.World) {
		return func(w *dst.World) {
			var stored, diverged atomic.Bool
			var edits atomic.Int64 // since the last put
			put := func(context.Context, dst.Call) error {
				stored.Store(true)
				if putRepairs {
					diverged.Store(false)
				}
				edits.Store(0)
				return nil
			}
			boots := &census{w: w}
			var c *cluster.Cluster[string]
			edit := func(context.Context, dst.Call) error {
				if needsPut && !stored.Load() {
					return errors.New("no such file")
				}
				restarted := func(n *cluster.Node) bool { return boots.boots[n.Index].Load() > 1 }
				if edits.Add(1) > 30 && !c.Healed() && (!needsCrash || count(c.Nodes(), restarted) > 0) {
					diverged.Store(true)
				}
				return nil
			}
			settle := func([]*cluster.Node) func() error {
				return func() error {
					edits.Store(0) // its own write
					if diverged.Load() {
						return errors.New("the replicas differ")
					}
					return nil
				}
			}
			plan := cluster.Plan{Goal: "the nodes agree", Settle: settle}
			plan.Ops = []dst.Op{{Name: "put", Do: put}, {Name: "edit", Do: edit}}
			spec := idleSpec(3)
			spec.Main = boots.main
			spec.Durable = true
			spec.Load.Interval = 100 * time.Millisecond
			spec.Load.Checks = dst.Recovers
			spec.Chaos.Kinds = dst.Crashes
			c = cluster.New(w, spec)
			c.Run(cluster.Workload[string]{Start: func(*dst.World, *cluster.Cluster[string]) cluster.Plan { return plan }})
		}
	}
	try := func(name string, f func(*dst.World)) {
		t.Run(name, func(t *testing.T) { dst.Run(t, f, dst.Seeds(40), dst.ExpectFailure("the replicas differ")) })
	}
	try("after a crash", run(false, true, false))
	try("edit needs a put", run(true, true, false))
	try("without faults", run(false, false, false))
	t.Run("until the next put", func(t *testing.T) { dst.Run(t, run(false, false, true), dst.Seeds(40)) })
}
