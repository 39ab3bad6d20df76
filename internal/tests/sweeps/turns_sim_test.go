//go:build dst

package sweeps

import (
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/tests/child"
)

// hardAndEasy has runs that count as slow. One of its bugs needs six steps of a clock, and the other one.
func hardAndEasy(w *dst.World) {
	easy := w.Seed()%2 == 0
	steps := withFaults(w, appender(nil), dst.ClockSteps).Count(dst.ClockSteps)
	if steps == 0 || !easy && steps < 6 {
		return
	}
	for range diagnose.ManySteps / 2 {
		time.Sleep(time.Nanosecond)
	}
	if easy {
		w.Fatalf("an entry is missing")
	}
	w.Fatalf("the store has run out of epochs")
}

func init() {
	child.Tests["hard and easy"] = func(t *testing.T) { dst.Run(t, hardAndEasy, dst.Seeds(12)) }
}

func TestHardDiagnosisGivesUp(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes seconds")
	}
	t.Parallel()
	dir := t.TempDir()
	r := child.RunIn(t, dir, "hard and easy", nil, "-dst.shrink=10m", "-dst.v", "-dst.workers=0").Has(t)
	rowsOf(t, r, 2)
	matches(t, r, `(?s)minimized seed \d+: faults=\d+->1 .*minimized seed \d+: faults=\d+->6 `)
	if n := strings.Count(r.Out, "partly minimized"); n != 1 {
		t.Errorf("got %d reports of a partly minimized run, want one:\n%s", n, r.Out)
	}
	child.RunIn(t, dir, "hard and easy", nil, "-dst.seeds=kept").Has(t, "run out of epochs", "an entry is missing")
}
