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

// listsInOrder is true only with the tidy machine and a rare number. A release wrote the files in
// testdata/tidy-00a2c0d4 from it, so it must not be changed.
func listsInOrder(w *dst.World) bool {
	for _, i := range rand.Perm(20) {
		if err := os.MkdirAll(fmt.Sprint("/data/", i), 0o700); err != nil {
			w.Fatalf("%v", err)
		}
	}
	dir, err := os.Open("/data")
	if err != nil {
		w.Fatalf("%v", err)
	}
	names, err := dir.Readdirnames(-1)
	return err == nil && slices.IsSorted(names) && rand.IntN(50) == 7
}

func init() {
	child.Tests["released-tidy"] = func(t *testing.T) {
		for _, name := range []string{"v10", "v11"} {
			t.Run(name, func(t *testing.T) { dst.Run(t, failIf(listsInOrder), dst.Seeds(1)) })
		}
	}
}

func FuzzTidy(f *testing.F) { dst.Fuzz(f, failIf(listsInOrder), dst.Seeds(1)) }

func TestReleasedFilesWithoutQuirks(t *testing.T) {
	p := releasedProject(t, "released-tidy", "tidy-00a2c0d4")
	p.run("-dst.seeds=kept").Has(t, "--- FAIL: TestChild/v10/kept=", "--- FAIL: TestChild/v11/kept=", "an unlucky draw")
	p.run("-test.run=FuzzTidy").Has(t, "an unlucky draw")
}
