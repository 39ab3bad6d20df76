//go:build dst

package sweeps

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// shallow fails after any power loss, and for another reason after any crash.
func shallow(w *dst.World) {
	w.Host("store", func() error { select {} })
	faults := w.Chaos(dst.Chaos{Kinds: dst.PowerLosses | dst.Crashes, Until: 5 * time.Second})
	if faults.Wait(); faults.Count(dst.PowerLosses) > 0 {
		w.Fatalf("data is gone after a power loss")
	} else if faults.Count(dst.Crashes) > 0 {
		w.Fatalf("the index is corrupt")
	}
}

func init() {
	child.Tests["shallow"] = func(t *testing.T) { dst.Run(t, shallow, dst.Seeds(60)) }
	child.Tests["all known"] = func(t *testing.T) {
		dst.Run(t, shallow, dst.Seeds(60), dst.KnownFailure("is gone"), dst.KnownFailure("corrupt"))
	}
	child.Tests["one check"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("store", func() error { select {} })
			faults := w.Chaos(dst.Chaos{Kinds: dst.PowerLosses | dst.Crashes, Until: 5 * time.Second})
			if faults.Wait(); faults.Count(dst.PowerLosses|dst.Crashes) > 0 {
				w.Fatalf("%d power losses and %d crashes", faults.Count(dst.PowerLosses), faults.Count(dst.Crashes))
			}
		}, dst.Seeds(100))
	}
	child.Tests["one hang"] = func(t *testing.T) {
		hang := func(context.Context, dst.Call) error { return <-make(chan error) }
		dst.Run(t, func(w *dst.World) {
			load := dst.Workload{Clients: 1, Until: time.Second, Checks: dst.Deadlines}
			w.Host("app").Clients(load, dst.Op{Name: "get", Do: hang}, dst.Op{Name: "put", Do: hang}).Wait()
		}, dst.Seeds(12))
	}
	child.Tests["two errors"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			key := []string{"apple", "pear", "plum"}[w.Rand().IntN(3)]
			w.Failf("%v", fmt.Errorf("%s was not stored: %s", key, []string{"unexpected EOF", "no such table"}[w.Rand().IntN(2)]))
		}, dst.Seeds(20))
	}
	child.Tests["an early wording"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			state := "put but is absent"
			if w.Seed() == 2 || w.Seed() == 3 { // before the sweep can tell it from a value
				state = "deleted but is present"
			}
			w.Failf("key %c was %s", 'a'+rune(w.Seed()), state)
		}, dst.Seeds(10))
	}
	child.Tests["quick"] = func(t *testing.T) { dst.Run(t, func(*dst.World) {}) }
}

func matches(t *testing.T, r child.Result, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if !regexp.MustCompile(`(?m)` + p).MatchString(r.Out) {
			t.Errorf("the output does not match %#q:\n%s", p, r.Out)
		}
	}
}

func TestTableOfFailures(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "shallow", nil).Has(t, "seeds  minimized  failure")
	matches(t, r, `^ +\d+ +\(\d+\)  .*data is gone after a power loss +power losses`, `^ +\d+ +\(\d+\)  .*the index is corrupt +crashes$`)
}

func TestRowsByCause(t *testing.T) {
	for _, c := range []struct {
		test string
		rows int
		rare string // the output has it
	}{{"one hang", 1, "has not returned"}, {"two errors", 2, "no such table"}, {"an early wording", 1, "deleted but is present"}} {
		r := child.RunIn(t, t.TempDir(), c.test, nil, "-dst.shrink=0").Has(t)
		matches(t, r, c.rare)
		if rows, reports := strings.Count(r.Out, "none from Chaos"), strings.Count(r.Out, "seeds failed at the same check"); rows != c.rows || reports != c.rows {
			t.Errorf("%s: got %d rows and %d reports, want %d of each:\n%s", c.test, rows, reports, c.rows, r.Out)
		}
	}
}

func TestCheapestSeedIsDiagnosed(t *testing.T) {
	t.Parallel()
	r := child.RunIn(t, t.TempDir(), "one check", nil, "-dst.shrink=1m").Has(t)
	matches(t, r, `^    seed \d+ failed.*: 0 power losses and [1-3] crashes\n(.*\n){1,2} +It fails because store crashed`)
}

func TestKnownFailures(t *testing.T) {
	r := child.RunIn(t, t.TempDir(), "shallow", nil, "-dst.known=is gone").Has(t, "the index is corrupt")
	matches(t, r, `\(known\) .*data is gone`)
	if regexp.MustCompile(`seed \d+ failed.*data is gone`).MatchString(r.Out) {
		t.Errorf("a known failure has a report:\n%s", r.Out)
	}
	child.RunIn(t, t.TempDir(), "all known", nil).Passes(t).Says(t, "had a known failure", "(known)")
	child.Run(t, "shallow", "-dst.known=(").Has(t, "-dst.known=(: error parsing regexp")
	child.Run(t, "shallow", "-dst.known=x|").Has(t, "would hide every failure")
}

func TestTimedSweep(t *testing.T) {
	child.Run(t, "quick", "-dst.time=200ms").Passes(t).HasNot(t, "remaining seeds", "stopped")
	child.Run(t, "quick", "-dst.time=1h", "-dst.seeds=20").Passes(t).Says(t, "20 seeds passed")
	child.RunIn(t, t.TempDir(), "shallow", nil, "-dst.time=1h", "-dst.seeds=60").Has(t, "the index is corrupt")
	child.Run(t, "quick", "-dst.time=0").Has(t, "expected a positive duration")
}
