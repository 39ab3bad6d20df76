//go:build dst

package sweeps

import (
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func init() {
	flag.Func("workload", "a flag of the test's own, which a rerun needs", func(string) error { return nil })
	child.Tests["control-characters"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() { fmt.Println("50%\r100%\x1b[2J") })
			w.Failf("\x1b[31mred")
		}, dst.Seeds(1))
	}
	child.Tests["colors"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error {
				fmt.Println("\x1b[1;31mERR\x1b[0m no \x1b[38:5:6mbroker\x1b[m")
				return nil
			}).WaitTCP(80)
		}, dst.Seeds(1))
	}
	child.Tests["crash-subtests"] = func(t *testing.T) {
		t.Run("plain", func(*testing.T) {})
		t.Run("fails", func(t *testing.T) { dst.Run(t, func(w *dst.World) { w.Failf("a bug") }, dst.Seeds(1)) })
		t.Run("crashes", func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				if w.Seed() != 1 {
					log.Fatal("ends the process")
				}
			}, dst.Seeds(20))
		})
		t.Run("last", func(*testing.T) {})
	}
	child.Tests["crash-14"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 14 {
				log.Fatal("ends the process")
			}
		})
	}
}

func FuzzDiverges(f *testing.F) {
	if os.Getenv("DST_CHILD") == "" {
		f.Skip("runs in processes of other tests")
	}
	var delay time.Duration
	dst.Fuzz(f, func(*dst.World) { delay += time.Second; time.Sleep(delay) }, dst.Twice())
}

func TestFuzzRunsTwice(t *testing.T) {
	child.Run(t, "idle", "-test.run=FuzzDiverges").Has(t, "--- FAIL: FuzzDiverges/seed#0")
}

func TestThousandsSeparators(t *testing.T) {
	for _, seeds := range []string{"1,000,000", "10,000", "5-2,000", "1,00,000"} {
		child.Run(t, "idle", "-dst.seeds="+seeds).Has(t, "write "+strings.ReplaceAll(seeds, ",", ""))
	}
	child.Run(t, "idle", "-dst.seeds=2,500").Passes(t).Says(t, "is a list of 2 seeds")
	child.Run(t, "idle", "-dst.seeds=0,7,10").Passes(t).HasNot(t, "is a list")
}

func TestControlCharactersAreEscaped(t *testing.T) {
	p := newProject(t, "control-characters")
	p.run("-dst.shrink=0").Has(t, `50%\r100%\x1b[2J`).HasNot(t, "\x1b", "\r").Reports(t, `\x1b[31mred`)
	p.run("-test.v", "-dst.seeds=20").Has(t, `\x1b[31mred`).HasNot(t, "\x1b", "\r")
}

func TestColorsOfLogsAreDropped(t *testing.T) {
	for _, shrink := range []string{"0", "1m"} {
		newProject(t, "colors").run("-dst.shrink="+shrink).Has(t, "ERR no broker").HasNot(t, "[0m")
	}
}

func TestRerunCommandHasTestFlags(t *testing.T) {
	child.Run(t, "lose", "-dst.seed=14", "-test.short", "-workload", "a b").Has(t, "-test.short '-workload=a b' -dst.seed=14")
	child.Run(t, "lose", "-dst.seed=14", "-test.short", "-test.paniconexit0").Has(t, " -short ")
	child.RunEnv(t, "lose", []string{"DST_LIMITS=steps=off"}, "-dst.seed=14").Has(t, "rerun: DST_LIMITS=steps=off ")
}

// Each test gets one result, and the right one, however often the process is restarted.
func TestResultsAfterCrash(t *testing.T) {
	r := child.Run(t, "crash-subtests", "-test.v=test2json", "-test.count=2").Has(t, "after 10 seeds ended the test process")
	for name, result := range map[string]string{
		"": "FAIL", "/plain": "PASS", "/fails": "FAIL", "/crashes": "FAIL", "/crashes/seed=1": "PASS", "/crashes/seed=2": "FAIL", "/last": "PASS",
	} {
		end := ": TestChild" + name + " ("
		if all, right := strings.Count(r.Out, end), strings.Count(r.Out, result+end); all != 2 || right != 2 {
			t.Errorf("in two runs, TestChild%s ended %d times, %d of them with %s", name, all, right, result)
		}
	}
}

func TestCrashOfSavedFailure(t *testing.T) {
	oldProject(t, "crash-14").run("-test.v").Has(t, "--- FAIL: TestChild/kept=14", "--- PASS: TestChild/seed=1", "-dst.seeds=kept")
}

func TestEventsSurviveCrash(t *testing.T) {
	p := newProject(t, "crash-14")
	p.run("-dst.seeds=12-15", "-dst.events=e").Has(t)
	if n := strings.Count(p.read("e"), `"kind":"run"`); n != 3 {
		t.Errorf("the file has %d runs, want those of seeds 12, 13 and 15", n)
	}
}

func TestMutateFailingTest(t *testing.T) {
	child.Run(t, "lose", "-dst.seed=14", "-dst.mutate").Has(t, "seed 14 fails without a mutation").HasNot(t, "noticed under")
}

func TestFailureNamesCallOfRun(t *testing.T) {
	child.Run(t, "lose", "-dst.seeds=14").Has(t, " saved_sim_test.go:")
}
