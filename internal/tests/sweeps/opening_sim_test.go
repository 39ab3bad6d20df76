//go:build dst

package sweeps

import (
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["lazy cache"] = func(t *testing.T) {
		filled := os.Getenv("FILLED") != ""
		dst.Run(t, func(w *dst.World) {
			if !filled {
				time.Sleep(time.Second)
				filled = true
			}
			if w.Seed() == 3 && w.Elapsed() < time.Second {
				w.Failf("a write was lost")
			}
		})
	}
}

// Seed 3 fails in the sweep, but passes under its rerun command.
func TestSweepNoticesThatItsFirstRunDiffers(t *testing.T) {
	t.Parallel()
	child.RunIn(t, t.TempDir(), "lazy cache", nil, diagnosed).Has(t, "a write was lost", "ran differently later", "first differ at step")
	child.RunIn(t, t.TempDir(), "lazy cache", []string{"FILLED=1"}, diagnosed).Has(t, "a write was lost").HasNot(t, "ran differently later")
}
