//go:build dst

package sweeps

import (
	"strings"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["repeated-failure"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			for _, message := range []string{"stale", "stale", "stale", "lost", "lost"} {
				w.Failf("%s", message)
			}
		}, dst.Seeds(1))
	}
	child.Tests["same-gap"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			for _, name := range []string{"a", "b"} {
				w.Host(name).Do(func() {
					_, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_RAW, syscall.IPPROTO_TCP)
					w.Failf("%v", err)
				})
			}
		}, dst.Seeds(1))
	}
	child.Tests["many-errors"] = func(t *testing.T) {
		t.Log("set up")
		dst.Run(t, func(w *dst.World) {
			if t.Logf("log of %d.", w.Seed()); w.Seed() == 50 {
				t.Fatal("rare")
			}
			t.Error("common")
		}, dst.Seeds(60))
	}
}

func TestRepeatedFailuresAreCounted(t *testing.T) {
	r := newProject(t, "repeated-failure").run().Has(t, ": lost\n", "and 3 more failures").HasNot(t, "1 of 1")
	if n := strings.Count(r.Out, "then: "); n != 1 {
		t.Errorf("%d later failures are listed, want 1:\n%s", n, r.Out)
	}
}

func TestOnlyFirstSeedOfFailureIsListed(t *testing.T) {
	child.Run(t, "many-errors").Has(t, "set up", "log of 1.", "TestChild/seed=1 ", "log of 50.", "TestChild/seed=50 ", "60 of 60 seeds failed").
		HasNot(t, "log of 2.", "TestChild/seed=2 ", "TestChild/seed=51 ")
}

func TestGapIsListedOnce(t *testing.T) {
	child.Run(t, "same-gap").Has(t, "not simulated: host a: socket").HasNot(t, "not simulated: host b")
}
