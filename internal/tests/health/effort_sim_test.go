//go:build dst

package health

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// heartbeats makes a run large, and its idle time expensive.
func heartbeats() error {
	for {
		time.Sleep(2 * time.Millisecond)
	}
}

// A filePool keeps the files that it has opened, up to a limit.
type filePool struct {
	mu    sync.Mutex
	limit int
	files []*os.File
}

func (p *filePool) use(context.Context, dst.Call) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.files) == p.limit {
		return nil
	}
	f, err := os.Open("/")
	p.files = append(p.files, f)
	return err
}

func busyService(w *dst.World, checks dst.Checks, do func(context.Context, dst.Call) error) {
	w.Host("peer", heartbeats)
	w.Host("app").Clients(dst.Workload{Checks: checks}, dst.Op{Name: "use", Do: do}).Wait()
}

func TestLargeRunFindsALeakOnEveryRequest(t *testing.T) {
	if testing.Short() {
		t.Skip("makes long experiments")
	}
	for name, firstSeed := range map[string]uint64{"in a thorough seed": 1, "in another": 2} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				if w.Seed() >= firstSeed {
					busyService(w, dst.AllChecks, (&filePool{limit: -1}).use)
				}
			}, dst.Seeds(20), dst.ExpectFailure("file leak: .* grew"))
		})
	}
}

func TestLargeRunProvesALeakInEverySeed(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		if w.Seed() == 1 {
			return
		}
		busyService(w, dst.AllChecks, func(_ context.Context, call dst.Call) error {
			if call.ID == 100 {
				go neverDone()
			}
			return nil
		})
	}, dst.Seeds(2), dst.ExpectFailure("nothing can wake it"))
}

func TestPoolCostsLittleInASweep(t *testing.T) {
	steps := func(checks dst.Checks) (sum uint64) {
		var worlds []*dst.World
		dst.Run(t, func(w *dst.World) {
			worlds = append(worlds, w)
			busyService(w, checks, (&filePool{limit: 40}).use)
		}, dst.Seeds(20))
		for _, w := range worlds {
			sum += w.Steps()
		}
		return sum
	}
	checked, unchecked := steps(dst.AllChecks), steps(0)
	if 10*checked > 13*unchecked {
		t.Errorf("the checks raise the steps from %d to %d", unchecked, checked)
	}
}

func TestLargeRunFindsLastingDamage(t *testing.T) {
	test := func(heals bool) func(*dst.World) {
		return func(w *dst.World) {
			if w.Seed() == 1 {
				return
			}
			peer := w.Host("peer", heartbeats)
			broken := false
			op := dst.Op{Name: "use", Do: func(_ context.Context, call dst.Call) error {
				broken = !peer.Running() || broken && !heals
				if broken && call.ID%2 == 0 {
					return errors.New("broken connection")
				}
				return nil
			}}
			clients := w.Host("app").Clients(dst.Workload{Checks: dst.Recovers}, op)
			time.Sleep(5 * time.Second)
			peer.Crash()
			time.Sleep(time.Second)
			peer.Restart()
			clients.Wait()
		}
	}
	dst.Run(t, test(true), dst.Seeds(6))
	dst.Run(t, test(false), dst.Seeds(20), dst.ExpectFailure("still fails .* broken connection"))
}
