//go:build dst

package clusters

import (
	"errors"
	"io/fs"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const intactState = "the state of a node"

func isIntact(state string) bool { return state == intactState }

// refuseDamage runs nodes that start only if they accept their file, and reports whether one has not.
// The service works while two of the three run.
func refuseDamage(w *dst.World, chaos dst.Chaos, accepts func(state string) bool) bool {
	var refused atomic.Bool
	c := cluster.New(w, cluster.Spec[string]{
		Sizes: []int{3}, Quorum: true, Durable: true, Load: shortLoad, Chaos: chaos,
		Open: func(n *cluster.Node) (string, error) {
			data, err := os.ReadFile("/state")
			if errors.Is(err, fs.ErrNotExist) {
				return n.Name(), n.Disk().WriteFile("/state", []byte(intactState))
			}
			if !accepts(string(data)) {
				refused.Store(true)
				os.Exit(1)
			}
			return n.Name(), nil
		},
	})
	nodes := c.Nodes()
	c.Run(ping(func(string) error {
		if count(nodes, isDown) > 1 {
			return errDown
		}
		return nil
	}))
	return refused.Load()
}

func TestNodeMayRefuseDamagedFiles(t *testing.T) {
	testbin.ExpectNotice(t, "[exit-on-bad-disk]")
	chaos := dst.Chaos{Kinds: dst.Crashes | dst.RottingDisks}
	degraded := dst.Chaos{Kinds: chaos.Kinds, Degraded: true}
	t.Run("happens", func(t *testing.T) {
		happens(t, func(w *dst.World) bool { return refuseDamage(w, chaos, isIntact) })
	})
	t.Run("twin", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { refuseDamage(w, chaos, isIntact) }, dst.Seeds(20))
	})
	t.Run("twin with Degraded", func(t *testing.T) {
		dst.Run(t, func(w *dst.World) { refuseDamage(w, degraded, isIntact) }, dst.Seeds(30))
	})
	t.Run("bug", func(t *testing.T) {
		refusesAll := func(string) bool { return false }
		fails(t, "stay up|come back|succeeded|exit status 1", func(w *dst.World) { refuseDamage(w, chaos, refusesAll) })
	})
}

// A node with damaged files is excused for good, and must not get the restarts that another one needs.
func TestNodeThatGivesUpBesideADamagedOne(t *testing.T) {
	testbin.ExpectNotice(t, revived)
	dst.Run(t, func(w *dst.World) {
		var gaveUp [3]atomic.Bool
		spec := idleSpec(len(gaveUp))
		spec.Durable = true
		spec.Chaos.Kinds = dst.FullDisks | dst.RottingDisks
		spec.Main = func() error {
			own := &gaveUp[indexOf(hostname())]
			own.Store(false)
			for os.WriteFile("/state", []byte(intactState), 0o600) == nil {
				time.Sleep(200 * time.Millisecond)
			}
			own.Store(true)
			return idle()
		}
		cluster.New(w, spec).Run(ping(func(node string) error {
			if gaveUp[indexOf(node)].Load() {
				return errDown
			}
			return nil
		}))
	}, dst.Seeds(40))
}
