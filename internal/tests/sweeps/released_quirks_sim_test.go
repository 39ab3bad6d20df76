//go:build dst

package sweeps

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// listsOutOfOrder is true only with a quirk and a rare number. A release wrote the files in
// testdata/v12 from it, so it must not be changed.
func listsOutOfOrder(w *dst.World) bool {
	for i := range 20 {
		if err := os.MkdirAll(fmt.Sprintf("/data/%02d", i), 0o700); err != nil {
			w.Fatalf("%v", err)
		}
	}
	dir, err := os.Open("/data")
	if err != nil {
		w.Fatalf("%v", err)
	}
	names, err := dir.Readdirnames(-1)
	return err == nil && !slices.IsSorted(names) && rand.IntN(50) == 7
}

func init() {
	child.Tests["released-quirks"] = func(t *testing.T) {
		t.Run("plain", func(t *testing.T) { dst.Run(t, failIf(listsOutOfOrder), dst.Seeds(1)) })
		t.Run("chaos", func(t *testing.T) { dst.Run(t, loseWrite, dst.Seeds(1)) })
	}
}

func FuzzQuirks(f *testing.F) { dst.Fuzz(f, failIf(listsOutOfOrder), dst.Seeds(1)) }

func TestReleasedFilesKeepTheirQuirks(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for saved failures")
	}
	p := releasedProject(t, "released-quirks", "v12")
	p.run("-test.run=TestChild/plain", "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/plain/kept=", "an unlucky draw").HasNot(t, "out of date")
	p.run("-test.run=TestChild/chaos", "-dst.seeds=kept").
		Has(t, "--- FAIL: TestChild/chaos/kept=", "an acknowledged key is lost", "a power loss on host store").
		HasNot(t, "out of date")
	p.run("-test.run=FuzzQuirks").Has(t, "an unlucky draw")
}
