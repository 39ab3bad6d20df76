//go:build dst

package points

import (
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// countGaps counts the times that its goroutine has not run for a second.
func countGaps(w *dst.World, gaps *atomic.Int32) {
	last := w.Elapsed()
	for range time.Tick(100 * time.Millisecond) {
		now := w.Elapsed()
		if now-last > time.Second {
			gaps.Add(1)
		}
		last = now
	}
}

// pausesOfReplicas runs three hosts, of which some use disks and one leads. It returns how
// often the leader's goroutine was late by a second, and the number of pauses and of all faults.
func pausesOfReplicas(w *dst.World, kinds dst.Kinds, disks int) (ofLeader, pauses, all int) {
	var late, counter atomic.Int32
	for i, name := range []string{"a", "b", "c"} {
		w.Host(name, func() error {
			if name == "a" {
				go countGaps(w, &late)
			}
			for range time.Tick(100 * time.Millisecond) {
				counter.Add(1)
				if i < disks {
					_ = os.WriteFile("/log", []byte("entry"), 0o600)
				}
			}
			return nil
		})
	}
	faults := w.Chaos(dst.Chaos{Kinds: kinds})
	faults.Wait()
	return int(late.Load()), faults.Count(dst.Pauses), faults.Count(kinds)
}

func TestSomeSeedsOnlyPauseTheLeader(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	const seeds = 128
	dedicated := func(kinds dst.Kinds, disks int) int {
		return share(t, seeds, func(w *dst.World) bool {
			ofLeader, pauses, all := pausesOfReplicas(w, kinds, disks)
			return ofLeader >= 8 && ofLeader >= pauses-2 && pauses == all
		})
	}
	if n := dedicated(dst.DefaultKinds, 3); n < 3 {
		t.Errorf("%d of %d seeds had only pauses of the leader, want those of one profile", n, seeds)
	}
	if n := dedicated(dst.DefaultKinds|dst.ClockJumps, 0); n < 3 {
		t.Errorf("without files, and with another kind, %d seeds had only those pauses", n)
	}
}

// Replicas that all run the same lines have no leader to prefer.
func TestEqualReplicasGetPauses(t *testing.T) {
	const seeds = 60
	quiet := share(t, seeds, func(w *dst.World) bool {
		for _, name := range []string{"a", "b", "c"} {
			w.Host(name, keepWriting)
		}
		faults := w.Chaos(dst.Chaos{Kinds: dst.Pauses})
		faults.Wait()
		return faults.Count(dst.Pauses) < 2
	})
	if quiet > seeds/8 {
		t.Errorf("%d of %d seeds had hardly any pause", quiet, seeds)
	}
}

func TestShortPausesLeadToCrashes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Setenv("DST_PROFILE", "lines")
	const seeds = 50
	dense := share(t, seeds, func(w *dst.World) bool {
		crashes := 0
		for _, name := range []string{"a", "b", "c"} {
			var woke time.Duration // from the latest short pause
			w.Host(name, func() error {
				go func() { _ = keepWriting() }()
				for {
					start := w.Elapsed()
					time.Sleep(20 * time.Millisecond)
					if gap := w.Elapsed() - start; 100*time.Millisecond < gap && gap < 400*time.Millisecond {
						woke = w.Elapsed()
					}
				}
			}).OnDown(func() {
				if w.Elapsed()-woke < 51*time.Millisecond {
					crashes++
				}
			})
		}
		w.Chaos(dst.Chaos{}).Wait()
		return crashes >= 5
	})
	if dense < 5 {
		t.Errorf("only %d of %d seeds had five crashes that followed short pauses", dense, seeds)
	}
}

func keepWriting() error {
	for range time.Tick(100 * time.Millisecond) {
		_ = os.WriteFile("/log", []byte("entry"), 0o600)
	}
	return nil
}
