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
	// Every seventh seed fails, in the way that HOW names.
	child.Tests["expect"] = func(t *testing.T) {
		t.Run("sub", func(t *testing.T) {
			how, worlds := os.Getenv("HOW"), 0
			dst.Run(t, func(w *dst.World) {
				if w.Seed()%7 != 0 {
					return
				}
				switch worlds++; how {
				case "fixed":
				case "other":
					w.Failf("something else")
				case "t.Fatal":
					t.Fatal("write 1 is lost")
				case "panic":
					w.Host("a").Do(func() { panic("write 1 is lost") })
				case "diverges":
					time.Sleep(time.Duration(worlds) * time.Second)
					fallthrough
				default:
					w.Failf("write 1 is lost")
				}
			}, dst.Seeds(10), dst.ExpectFailure(`write \d is lost`))
		})
	}
}

func TestExpectFailure(t *testing.T) {
	dir := t.TempDir()
	run := func(how string, args ...string) child.Result {
		return child.RunIn(t, dir, "expect", []string{"HOW=" + how, "DST_SHRINK=1m"}, args...)
	}
	for _, how := range []string{"Failf", "t.Fatal", "panic"} {
		run(how, "-dst.v").Passes(t).Says(t, "seed=7 ").HasNot(t, "seed=8 ", "is lost")
		run(how, "-test.v").Passes(t).Says(t, "seed 7 failed as expected: ", "write 1 is lost", "page: ")
		run(how, "-dst.seeds=70", "-dst.workers=2").Passes(t).Says(t, "10 of 70 seeds failed as expected")
	}
	run("Failf", "-dst.seeds=10", "-dst.part=1/2").Passes(t).Says(t, "seed 7 failed as expected")
	run("fixed").Has(t, "expected a failure matching `write \\d is lost`, found none in 10 seeds")
	run("other").Has(t, "seed 7 failed: ", "something else", "found none")
	run("diverges", "-dst.check").Has(t, "seed 7 failed at ")
	if files, err := os.ReadDir(dir); len(files) > 0 || err != nil {
		t.Errorf("the test left %v in its directory (%v)", files, err)
	}
}

func init() {
	child.Tests["expect-fixture"] = func(t *testing.T) {
		if err := os.MkdirAll("fixture", 0o700); err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := os.Remove("fixture"); err != nil {
				t.Error(err)
			}
		}()
		dst.Run(t, func(w *dst.World) { w.Failf("planted") }, dst.ExpectFailure("planted"))
	}
}

// A worker would run the test's cleanup too.
func TestExpectedFailureStartsNoWorkers(t *testing.T) {
	newProject(t, "expect-fixture").run("-test.v", "GOMAXPROCS=2").Passes(t).Says(t, "It fails")
}
