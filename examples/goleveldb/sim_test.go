//go:build dst

package goleveldb

import (
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/outage"
	"github.com/dstkit/dst/simfs"
)

func plan(m simfs.Model, f flaw) outage.Plan {
	p := outage.Plan{Model: m, Writers: 3, Keys: 25, Largest: 3000, CrashKeeps: true}
	if !race {
		p.Kinds = outage.Down | dst.FullDisks
	}
	p.Open = func() (outage.Store, error) { return open(outage.Dir, p.Writers, f) }
	return p
}

// What was written with Sync is there after a loss of power.
func TestPower(t *testing.T) {
	plan(simfs.Ordered, none).Sweep(t, 10)
}

// So it is in every state that a loss of power could leave.
func TestStates(t *testing.T) {
	p := plan(simfs.Ordered, none)
	p.States = 12
	p.Sweep(t, 3)
}

// The oracle sees what it is there for.
func TestFlaws(t *testing.T) {
	for f := none; f < numFlaws; f++ {
		for _, m := range outage.Models {
			if f == none && m == simfs.Ordered {
				continue // that is TestPower
			}
			t.Run(f.String()+"/"+m.String(), func(t *testing.T) {
				p := plan(m, f)
				if f == mixed {
					p.Unsynced = 4
				}
				seeds := 20
				if f == inPlace || f == transactions || f == mixed {
					seeds = 500
				}
				p.Broken(t, seeds)
			})
		}
	}
}
