//go:build dst

package sweeps

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	// The bug needs a power loss and a rare configuration, which no scenario holds.
	child.Tests["rare configuration"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if rand.IntN(50) != 7 {
				w.Host("store", storeWithoutSync)
				faults := w.Chaos(dst.Chaos{})
				w.Host("client").Do(func() { _ = put("/key") }) // it may fail under Chaos
				faults.Wait()
				return
			}
			loseWrite(w)
		}, dst.Seeds(1))
	}
}

func TestOldScenarioThatPassesIsSearched(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	const name = "testdata/dst/TestChild/1"
	const content = `
# under 1 of 200 seeds
# released_sim_test.go:47: an acknowledged key is lost
after store sends request "up to 8 bytes" to client do power-loss on store for 320ms as "power losses"
calm 0 9223372036854775808
end
`
	p := newProject(t, "rare configuration")
	if err := os.MkdirAll(filepath.Join(p.dir, filepath.Dir(name)), 0o700); err != nil {
		t.Fatal(err)
	}
	p.write(name, "dst saved failure 12"+content)
	p.run("-dst.seeds=kept").Passes(t).HasNot(t, "out of date")
	p.write(name, "dst saved failure 11"+content)
	p.run("-dst.seeds=kept", "-dst.shrink=0").Has(t, "an acknowledged key is lost", oldRun)
}

func TestFruitlessSearchKeepsOldFailure(t *testing.T) {
	t.Parallel()
	p := releasedProject(t, "lose", "v4")
	before := p.read(saved14)
	p.run("FIXED=1", "-test.v").Passes(t).Says(t, "--- SKIP: TestChild/kept=14", oldRun, "A search of 992 seeds did not find")
	if after := p.read(saved14); after != before {
		t.Errorf("the saved failure has changed to\n%s", after)
	}
}

func TestOldFailureThatFailsIsRenewed(t *testing.T) {
	t.Parallel()
	p := releasedProject(t, "lose", "v4")
	const remark = "# found in the review of the retry loop\n"
	p.write(saved14, remark+p.read(saved14))
	p.run().Has(t, "--- FAIL: TestChild/kept=14", "the datagram is lost", "it is now saved as "+saved14).HasNot(t, "out of date")
	got := p.read(saved14)
	if !strings.HasPrefix(got, "dst saved failure 15\n# under 12 of 500 seeds\n") {
		t.Errorf("want the current version with the same rate, got\n%s", got)
	}
	if !strings.Contains(got, remark) || strings.Count(got, "\n# ") != 3 {
		t.Errorf("want the rate, the message and the user's comment, got\n%s", got)
	}
	p.run().Has(t, "--- FAIL: TestChild/kept=14", "the datagram is lost")
	p.run("FIXED=1", "-test.v").Passes(t).Says(t, "--- PASS: TestChild/kept=14").HasNot(t, "out of date")
}

func TestFruitlessSearchKeepsOldFuzzInput(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	p := oldProject(t, "lose")
	p.run("FIXED=1", "-test.run=FuzzLose", "-test.v").Passes(t).
		Says(t, "--- SKIP: FuzzLose/a2e798522acb90c0", "--- PASS: FuzzLose/seed#0", oldRun, "remove the file")
	if corpus, err := os.ReadDir(filepath.Join(p.dir, "testdata/fuzz/FuzzLose")); len(corpus) != 1 {
		t.Errorf("got the corpus %v, %v; want only the old input", corpus, err)
	}
}

func TestSearchKeepsCommentsOfOldFailure(t *testing.T) {
	t.Parallel()
	const dir, remark = "testdata/dst/TestChild+math/", "# see the postmortem\n"
	p := releasedProject(t, "released-numbers", "numbers-b6fa01df")
	p.write(dir+"558", p.read(dir+"558")+remark)
	p.run("-test.run=TestChild/math", "-dst.seeds=kept").Has(t, "it is now saved as")
	files, err := os.ReadDir(filepath.Join(p.dir, dir))
	if err != nil || len(files) != 1 || !strings.Contains(p.read(dir+files[0].Name()), remark) {
		t.Errorf("want one file with the user's comment, got %v, %v", files, err)
	}
}
