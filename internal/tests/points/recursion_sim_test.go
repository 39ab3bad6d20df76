//go:build dst

package points

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/world/bench"
	"github.com/dstkit/dst/sched"
)

func descend(depth int, leaves *atomic.Int64) {
	if depth == 0 {
		leaves.Add(1)
		return
	}
	descend(depth-1, leaves)
	descend(depth-1, leaves) // line 6 of the function
}

// Each leaf has a stack of its own, and there are more than the tracker remembers. Each stack first
// differs from the one before at the second call.
func TestLinesOfManyStacks(t *testing.T) {
	if testing.Short() {
		t.Skip("resolves many stacks")
	}
	defer sched.Rest()
	const depth = 18
	body := func(w *dst.World) {
		h := w.Host("tree", func() error {
			time.Sleep(time.Second)
			descend(depth, new(atomic.Int64))
			return nil
		})
		w.At(h.BeforeLine("descend+6").Nth(1 << depth)).Crash() // it only has the lines watched
		time.Sleep(time.Minute)
	}
	var visits uint64
	for _, p := range bench.Simulate(body, trial.Request{Record: trial.Record{Points: true}}).Points {
		if strings.HasSuffix(p.Subject, ":descend+6") {
			visits = p.Visits
		}
	}
	if want := uint64(1<<depth - 1); visits != want {
		t.Errorf("the second call has %d visits, want %d", visits, want)
	}
}
