//go:build dst

package sweeps

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	child.Tests["unlucky"] = func(t *testing.T) {
		for _, unlucky := range []uint64{77, 78} { // calls of Run
			dst.Run(t, func(w *dst.World) {
				fmt.Println("runs", w.Seed())
				if w.Seed() == unlucky {
					w.Failf("bad luck")
				}
			}, dst.Seeds(3))
		}
	}
}

func TestFailedSeedRunsByItsName(t *testing.T) {
	t.Parallel()
	sweep := child.Run(t, "unlucky", "-dst.seeds=100")
	failed := regexp.MustCompile(`--- FAIL: TestChild/(\S+)`).FindAllStringSubmatch(sweep.Out, -1)
	if len(failed) != 2 {
		t.Fatalf("expected two failed subtests:\n%s", sweep.Out)
	}
	for _, m := range failed {
		for _, settings := range [][]string{nil, {"-dst.seeds=100", "-dst.part=2/9"}, {"-dst.from=new", "-dst.budget=1h"}, {"-dst.verify"}} {
			run := "-test.run=^TestChild$/^" + m[1] + "$"
			child.Run(t, "unlucky", append(settings, run)...).Has(t, m[0]+" ", "bad luck")
		}
	}
}

func TestPatternsOfSeeds(t *testing.T) {
	t.Parallel()
	for pattern, want := range map[string][]string{
		`^\QTestChild\E$/^\Qseed=50\E$`:         {"50"},
		`TestChild/seed=50`:                     {"50", "50"},
		`Child/^seed=(50|60)$`:                  {"50", "60"},
		`Child/^seed=50$|Child/^seed=60$`:       {"50", "60"},
		`TestOther/^seed=50$|TestChild/^seed=2`: {"2", "2"},
		`TestOther/^seed=50$|TestChild`:         {"1", "2", "3", "1", "2", "3"},
		`Child/^seed=50$|Child/^kept=`:          {"50"},
		`TestChild/^seed=[23]$`:                 {"2", "3"},
	} {
		r := child.Run(t, "unlucky", "-test.run="+pattern).Passes(t)
		var ran []string
		for _, m := range regexp.MustCompile(`runs (\d+)`).FindAllStringSubmatch(r.Out, -1) {
			ran = append(ran, m[1])
		}
		if !slices.Equal(ran, want) {
			t.Errorf("-run %s has run the seeds %v, want %v", pattern, ran, want)
		}
	}
}

// A search may replace a saved failure by one with another name, before a test runner repeats its subtest.
func TestReplacedFailureDoesNotPassByItsName(t *testing.T) {
	t.Parallel()
	const byName = "-test.run=^TestChild$/^kept=14$"
	p := newProject(t, "lose unless repeated")
	p.run("-dst.seed=14").Has(t)
	p.run(byName).Has(t, "the datagram is lost")
	p.run("FIXED=1", byName).Passes(t)
	p.run("SENDER=c", "-dst.seeds=kept").Has(t, "--- FAIL: TestChild/kept=14 ", "it is now saved as")
	p.run("SENDER=c", byName).Has(t, "expected the saved failure 14")
}

func init() {
	child.Tests["checks in a subtest"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			t.Run("outer", func(t *testing.T) {
				t.Run("check", func(t *testing.T) { t.Error("bad luck") })
			})
		})
	}
}

// The body's subtests are siblings of the seed's, so the seed's name does not match them.
func TestNameSelectsSubtestsOfBody(t *testing.T) {
	t.Parallel()
	p := newProject(t, "checks in a subtest")
	p.run("-test.run=^TestChild$/^seed=9$").Has(t, "bad luck")
	p.run("-test.run=^TestChild$/^kept=9$").Has(t, "bad luck")
	p.run("-test.run=^TestChild$/^seed=9$", "-test.skip=TestChild/outer").Passes(t)
}
