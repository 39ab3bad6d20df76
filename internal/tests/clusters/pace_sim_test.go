//go:build dst

package clusters

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
)

// elects runs a log that refuses entries until its first election is over. It returns how long the
// workload has lasted, and how many entries it has added.
func elects(w *dst.World, election time.Duration, load dst.Workload) (took time.Duration, added int) {
	var log []string
	var last time.Duration
	add := func(_ context.Context, _, entry string) error {
		if w.Elapsed() < election {
			return errRefused
		}
		if !strings.Contains(entry, "late") {
			last = w.Elapsed()
			added++
		}
		log = append(log, entry)
		return nil
	}
	read := func(context.Context, string) ([]string, error) { return slices.Clone(log), nil }
	spec := cluster.Spec[string]{Main: idle, Sizes: []int{3}, Quorum: true, Load: load, Chaos: dst.Chaos{Kinds: dst.Resets}}
	spec.Noisy = true // the load starts at once
	cluster.New(w, spec).Run(cluster.Log(add, read))
	return last - election, added
}

func TestFastServiceGetsItsOperationsInLessTime(t *testing.T) {
	happens(t, func(w *dst.World) bool {
		took, added := elects(w, 200*time.Millisecond, dst.Workload{})
		return took < 11*time.Second && added >= 3*120 && !isDense(took, added)
	})
}

func isDense(took time.Duration, added int) bool { return took < 7*time.Second && added >= 6*90 }

func TestSomeSeedsHaveADenseLoad(t *testing.T) {
	happens(t, func(w *dst.World) bool { return isDense(elects(w, 0, dst.Workload{})) })
	never(t, func(w *dst.World) bool { return isDense(elects(w, 0, dst.Workload{Until: 10 * time.Second})) })
}

func TestOtherServicesKeepTheirTime(t *testing.T) {
	isShort := func(election time.Duration, load dst.Workload) func(*dst.World) bool {
		return func(w *dst.World) bool {
			took, added := elects(w, election, load)
			return took < 28*time.Second && !isDense(took, added)
		}
	}
	never(t, isShort(0, dst.Workload{}))
	never(t, isShort(2*time.Second, dst.Workload{}))
	never(t, isShort(200*time.Millisecond, dst.Workload{Interval: time.Second}))
}
