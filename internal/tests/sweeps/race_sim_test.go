//go:build dst && race

package sweeps

import (
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

const raceFlag = " -race"

func init() {
	child.Tests["race and failure"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			shared := 0
			if w.Seed() > 20 { // in a worker
				go func() { shared++ }()
				go func() { shared++ }()
			}
			time.Sleep(time.Second)
			w.Failf("a write was lost")
		})
	}
}

func TestRaceBesideFailureHasRow(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "race and failure", nil, "-dst.seeds=40", "-dst.workers=2", "-dst.shrink=1m").Has(t)
	matches(t, r, `^ +40 .*a write was lost +requires no fault$`, `^ +\d+ +\(\d+\)  data race`)
}
