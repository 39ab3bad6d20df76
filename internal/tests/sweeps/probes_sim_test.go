//go:build dst

package sweeps

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/probe"
)

func init() {
	// Sites of each kind, on a host, in a sweep of which one seed may end the process.
	sites := func(t *testing.T, opts ...dst.Option) {
		crash := os.Getenv("DST_CRASH") != ""
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				probe.Always(true, "holds")
				probe.Sometimes(w.Seed()%10 == 0, "the seed ends in 0")
				probe.Sometimes(w.Seed() == 0, "the seed is 0")
				if w.Seed()%2 == 0 {
					probe.Reached("even seeds")
				}
			})
			if w.Seed() == 51 && crash {
				os.Exit(1)
			}
		}, opts...)
	}
	child.Tests["probes"] = func(t *testing.T) { sites(t, dst.Seeds(120)) }
	child.Tests["probes-few"] = func(t *testing.T) { sites(t, dst.Seeds(99)) }
	child.Tests["probes-allowed"] = func(t *testing.T) { sites(t, dst.Seeds(120), dst.AllowMissed()) }

	// A program that does not stand it if one of its sites fires twice.
	child.Tests["probes-smaller"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			fired := 0
			for range 20 {
				w.Host("a").Do(func() {
					probe.Buggify("harmless")
					if probe.Buggify("harmful") {
						fired++
					}
				})
			}
			if fired > 1 {
				w.Failf("it fired too often")
			}
		}, dst.Seeds(20))
	}

	child.Tests["probes-fail"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			time.Sleep(time.Second)
			w.Host("a").Do(func() {
				for range 3 {
					probe.Always(w.Seed() != 2, "the seed is not 2")
				}
				if w.Seed() == 3 {
					probe.Unreachable("seed 3")
				}
			})
		})
	}
}

// A sweep ends with a table of its probes, and fails if one was never true. A crash in the
// middle changes nothing in that.
func TestProbesOfASweep(t *testing.T) {
	table := func(seeds, tens, even int) []string {
		return []string{
			fmt.Sprintf("probes in %d seeds:", seeds),
			fmt.Sprintf("%9d %9d  Always      holds\n", seeds, seeds),
			fmt.Sprintf("%9d %9d  Sometimes   the seed ends in 0\n", seeds, tens),
			fmt.Sprintf("%9d %9d  Sometimes   the seed is 0\n", seeds, 0),
			fmt.Sprintf("%9d %9d  Reached     even seeds\n", even, even),
		}
	}
	const missed = "seeds:\n            Sometimes \"the seed is 0\": reached under"
	child.Run(t, "probes").Has(t, "never true in 120 "+missed+" 120, always false").Has(t, table(120, 12, 60)...)
	child.RunEnv(t, "probes", []string{"DST_CRASH=1"}).Has(t, "seed 51 ran: exit status 1", "never true in 119 "+missed+" 119, always false").Has(t, table(119, 12, 60)...)
	child.Run(t, "probes-few", "-test.v").Passes(t).Says(t, "a Sometimes that was never true fails sweeps of 100 seeds and more").Says(t, table(99, 9, 49)...)
	child.Run(t, "probes-few", "-dst.seed=1").Passes(t)
	child.Run(t, "probes-allowed").Passes(t)
}

// What must hold and does not fails the seed: once, with the site, the host and the time.
func TestProbeFails(t *testing.T) {
	r := child.Run(t, "probes-fail").Has(t,
		`seed 2 failed at 1.0000`, `of virtual time: host a: probe.Always does not hold: "the seed is not 2" at probes_sim_test.go:`,
		`seed 3 failed at 1.0000`, `of virtual time: host a: probe.Unreachable was reached: "seed 3" at probes_sim_test.go:`).HasNot(t, "then at", "seed 1 failed", "seed 4 failed", "runtime/debug")
	if n := strings.Count(r.Out, "--- FAIL: TestChild/seed="); n != 2 {
		t.Errorf("%d seeds failed, want 2:\n%s", n, r.Out)
	}
}

// What a Buggify did is a decision like others: a smaller run has the calls that matter.
func TestProbesInSmallerRuns(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "probes-smaller", nil, "-dst.shrink=1m")
	r.Has(t, "it fired too often", "required: ").HasNot(t, `probe.Buggify "harmless" fired`)
	if n := strings.Count(r.Out, `a's probe.Buggify "harmful" fired (call `); n != 2 {
		t.Errorf("%d calls are left, want 2:\n%s", n, r.Out)
	}
}

// A quarter of the seeds lets a site fire, then at a quarter of its calls. What it does on one
// host does not depend on how often others call, nor on other sites.
func TestBuggify(t *testing.T) {
	runs, active, fired := 0, 0, 0
	draw := func(more bool) (list []string) {
		dst.Run(t, func(w *dst.World) {
			text := fmt.Sprintf("seed %d, knob %d:", w.Seed(), probe.Knob("test knob", 10, 1, 20))
			for range 40 {
				if more {
					probe.Buggify("another site")
					w.Host("b").Do(func() { probe.Buggify("test site") })
				}
				w.Host("a").Do(func() { text += fmt.Sprintf(" %t", probe.Buggify("test site")) })
			}
			list = append(list, text)
		}, dst.Seeds(200))
		return list
	}
	one, other := draw(false), draw(true)
	knobs := map[string]int{}
	for i, text := range one {
		if text != other[i] {
			t.Errorf("alone: %s\nbeside others: %s", text, other[i])
		}
		runs++
		if n := strings.Count(text, "true"); n > 0 {
			active++
			fired += n
		}
		knob, _, _ := strings.Cut(text, ":")
		_, knob, _ = strings.Cut(knob, "knob ")
		knobs[knob]++
	}
	if runs < 200 {
		return // another number of seeds was asked for
	}
	if active < 35 || active > 65 || fired < 8*active || fired > 12*active {
		t.Errorf("the site fired under %d of %d seeds, %d times", active, runs, fired)
	}
	if knobs["10"] < 130 || knobs["10"] > 170 || knobs["1"] < 5 || knobs["20"] < 5 || len(knobs) < 8 {
		t.Errorf("values of the knob, and under how many seeds: %v", knobs)
	}
	if probe.Buggify("test site") || probe.Knob("test knob", 10, 1, 20) != 10 {
		t.Error("a probe fires outside of worlds")
	}
}
