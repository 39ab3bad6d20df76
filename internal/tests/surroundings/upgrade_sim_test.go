//go:build dst

package surroundings

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A replica takes a second to become ready, and another to shut down.
type replica struct {
	*dst.Host
	serving, unsaved atomic.Bool
	version          atomic.Int32
}

func (r *replica) main(version int32) func() error {
	return func() error {
		term := make(chan os.Signal, 1)
		signal.Notify(term, syscall.SIGTERM)
		if r.unsaved.Swap(true) {
			return errors.New("the last shutdown was not graceful")
		}
		r.version.Store(version)
		time.Sleep(time.Second)
		r.serving.Store(len(term) == 0)
		<-term
		r.serving.Store(false)
		time.Sleep(time.Second)
		r.unsaved.Store(false)
		return nil
	}
}

// roll replaces the version of three replicas several times, and requires a majority throughout.
func roll(w *dst.World, replace func(*dst.Host, func() error) *dst.Host) {
	replicas := []*replica{{}, {}, {}}
	for i, r := range replicas {
		r.Host = w.Host(fmt.Sprint("r", i), r.main(0))
	}
	atLeast := func(want int) func() error {
		return func() error {
			up := slices.DeleteFunc(slices.Clone(replicas), func(r *replica) bool { return !r.serving.Load() || r.Paused() })
			if len(up) < want {
				return fmt.Errorf("%d replicas are serving", len(up))
			}
			return nil
		}
	}
	w.Eventually("startup", time.Minute, atLeast(3))
	w.Always("majority", atLeast(2))
	faults := w.Chaos(dst.Chaos{Kinds: dst.Pauses | dst.Restarts, Ready: atLeast(3), Until: time.Minute})
	for version := range int32(5) {
		for _, r := range replicas {
			time.Sleep(time.Duration(w.Rand().IntN(2)) * 5 * time.Second)
			replace(r.Host, r.main(version))
		}
	}
	faults.Stop()
	w.Eventually("recovery", time.Minute, atLeast(3))
	for _, r := range replicas {
		if got := r.version.Load(); got != 4 {
			w.Failf("%s runs version %d, want 4", r.Name(), got)
		}
	}
}

func TestUpgradeUnderChaos(t *testing.T) {
	dst.Run(t, func(w *dst.World) { roll(w, (*dst.Host).Upgrade) }, dst.Seeds(20))
}

func TestStopIgnoresChaos(t *testing.T) {
	stopAndBoot := func(h *dst.Host, main func() error) *dst.Host { h.Stop(); return h.Boot(main) }
	dst.Run(t, func(w *dst.World) { roll(w, stopAndBoot) }, dst.ExpectFailure("majority|not graceful"))
}

func TestUpgradeWithoutProcessFaults(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		h := w.Host("a", slowServer).Upgrade(slowServer)
		w.Chaos(dst.Chaos{Down: -1})
		h.Upgrade(slowServer).Crash()
		if h.Upgrade(slowServer).WaitTCP(80); w.Elapsed() > 10*time.Second {
			t.Errorf("the upgrades took %v", w.Elapsed())
		}
		w.Host("b", slowServer).Pause() // uses up the limit until Chaos ends
		h.Upgrade(slowServer)
		w.Host("b").Crash() // and now for good
		if h.Upgrade(slowServer); w.Elapsed().Truncate(10*time.Second) != 90*time.Second {
			t.Errorf("the last upgrade ended at %v, want a minute after Chaos", w.Elapsed())
		}
	}, dst.AllowMissed())
}
