//go:build dst

package sweeps

import (
	cryptorand "crypto/rand"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// A release wrote the files in testdata/numbers-b6fa01df from these bodies, so they must not be changed.
// Each fails under one seed in a thousand or fewer.
var unluckyDraws = map[string]func(w *dst.World) bool{
	"math": func(*dst.World) bool { return rand.IntN(1000) == 7 },
	"crypto": func(*dst.World) bool {
		var b [2]byte
		_, _ = cryptorand.Read(b[:]) // it never fails
		return b[0] == 7 && b[1] < 64
	},
	"workload": func(w *dst.World) (unlucky bool) {
		w.Repeat(3, func(int) { unlucky = unlucky || w.Rand().IntN(3000) == 7 })
		return unlucky
	},
	"map": func(*dst.World) bool {
		m := map[int]bool{}
		for key := range 1000 {
			m[key] = true
		}
		return slices.Collect(maps.Keys(m))[0] == 7
	},
}

func failIf(unlucky func(*dst.World) bool) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("app").Do(func() {
			if unlucky(w) {
				w.Failf("an unlucky draw")
			}
		})
	}
}

func init() {
	child.Tests["released-numbers"] = func(t *testing.T) {
		for _, name := range slices.Sorted(maps.Keys(unluckyDraws)) {
			t.Run(name, func(t *testing.T) { dst.Run(t, failIf(unluckyDraws[name]), dst.Seeds(1)) })
		}
	}
}

// The engine stays close to its first seed, so this draw is less rare.
func FuzzUnlucky(f *testing.F) {
	dst.Fuzz(f, failIf(func(*dst.World) bool { return rand.IntN(50) == 7 }), dst.Seeds(1))
}

// oldRun is in the note about a file whose run an earlier simulator has made.
const oldRun = "is out of date: it is from an older version of dst"

func TestSearchRenewsOldFailures(t *testing.T) {
	if testing.Short() {
		t.Skip("searches for saved failures")
	}
	for name := range unluckyDraws {
		p := releasedProject(t, "released-numbers", "numbers-b6fa01df")
		args := []string{"-test.run=TestChild/" + name, "-dst.seeds=kept"}
		p.run(args...).Has(t, "--- FAIL: TestChild/"+name+"/kept=", "an unlucky draw", oldRun, "it is now saved as")
		p.run(args...).Has(t, "--- FAIL: TestChild/"+name+"/kept=", "an unlucky draw").HasNot(t, "out of date")
	}
}

func TestSearchRenewsOldFuzzInput(t *testing.T) {
	const corpus, old = "testdata/fuzz/FuzzUnlucky/", "1af8c80ff848edcb"
	p := releasedProject(t, "released-numbers", "numbers-b6fa01df")
	p.run("-test.run=FuzzUnlucky").Has(t, "--- FAIL: FuzzUnlucky/"+old, "an unlucky draw", oldRun, "saved it as "+corpus)
	if err := os.Remove(filepath.Join(p.dir, corpus, old)); err != nil {
		t.Fatal(err)
	}
	p.run("-test.run=FuzzUnlucky").Has(t, "an unlucky draw").HasNot(t, "out of date")
}

func TestNewFailureKeepsItsNumbers(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	dir := t.TempDir()
	run := func(seeds string) child.Result {
		return child.RunIn(t, dir, "released-numbers", []string{"DST_SHRINK=10s"}, "-test.run=TestChild/math", "-dst.workers=0", seeds)
	}
	run("-dst.seeds=6000").Has(t, "an unlucky draw")
	run("-dst.seeds=kept").Has(t, "--- FAIL: TestChild/math/kept=").HasNot(t, "out of date")
}
