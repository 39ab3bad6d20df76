//go:build dst

package points

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// lastUpdate fails if the last of eight updates does. Minimization leaves only one of them.
func lastUpdate(w *dst.World, faults func()) {
	w.Host("kv", store(false)).WaitTCP(80)
	var last error
	update := dst.Op{Name: "update", Do: func(context.Context, dst.Call) error {
		_, last = request(http.MethodPut, "price", "x")
		return nil
	}}
	clients := w.Host("client").Clients(dst.Workload{Clients: 1, Until: 2 * time.Second}, update)
	faults()
	if clients.Wait(); last != nil {
		w.Failf("the price is stale")
	}
}

func init() {
	child.Tests["last update"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			lastUpdate(w, func() { w.Chaos(dst.Chaos{Kinds: dst.Resets, Until: 2 * time.Second}) })
		}, dst.Seeds(100))
	}
	child.Tests["needs Chaos"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("kv", store(false)).WaitTCP(80)
			faults := w.Chaos(dst.Chaos{Kinds: dst.Crashes, Until: time.Second})
			err := put(w, "k", "x")
			if faults.Wait(); err != nil && faults.Count(dst.Crashes) > 0 {
				w.Failf("Chaos has crashed kv")
			}
		}, dst.Seeds(100))
	}
}

func TestOfferedScenarioReproduces(t *testing.T) {
	saveFailure(t, "last update", "in place of w.Chaos (fails under seed ", `.Nth(8))`)
}

func TestScenarioThatDoesNotReproduce(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "needs Chaos", []string{"DST_SHRINK=1m"}, "-test.failfast")
	r.Has(t, "the report has a dst.Replay").HasNot(t, "dst.Replay(").Reports(t, "dst.Replay(", " do crash on kv ")
}
