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
	child.Tests["summary"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			switch {
			case w.Seed()%10 == 3:
				w.Failf("one of ten")
			case w.Seed() == 25:
				w.Failf("a rare one")
			}
		}, dst.Seeds(50))
	}
}

// Each check is announced once and gets one block.
func TestSummary(t *testing.T) {
	r := newProject(t, "summary").run().Has(t, "TestChild: seed 3 failed: ", "TestChild: seed 25 failed: ")
	_, blocks, _ := strings.Cut(r.Out, "6 of 50 seeds failed\n")
	child.Result{Out: blocks}.Says(t, "one of ten", "a rare one", "5 seeds have this cause: 3, 13 by minimization, and by their message alone 23, 33, 43\n")
	if strings.Count(r.Out, "rerun: ") != 4 || strings.Count(blocks, "page: ") != 2 {
		t.Errorf("want two announcements and two blocks:\n%s", r.Out)
	}
}

func TestExplanationIsOnLastScreen(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	for v, want := range map[string]int{"false": 1, "true": 200, "test2json": 200} {
		r := newProject(t, "many").run("-test.v="+v).Has(t).HasNot(t, "output.go:", "harness.go:", "cause.go:")
		if n := strings.Count(r.Out, "--- FAIL: TestChild/seed="); n != want {
			t.Errorf("-v=%s: %d subtests failed, want %d", v, n, want)
		}
		lines := strings.Split(r.Out, "\n")
		child.Result{Out: strings.Join(lines[max(len(lines)-24, 0):], "\n")}.Says(t, "200 of 200 seeds failed", "failure 0", "It fails", "page: ")
	}
}

// A diagnosis is printed at the end of its sweep, even if another process made it.
func TestDiagnosisSurvives(t *testing.T) {
	newProject(t, "fails-then-crashes").run().Has(t, "It fails", "1 by minimization, and by their message alone 4\n", "3 of 5 seeds failed")

	cmd := child.Command(t, "sweep", nil, "-dst.v", "-dst.shrink=1ms")
	var stderr strings.Builder
	cmd.Dir, cmd.Stderr = t.TempDir(), &stderr
	err := child.Lines(t, cmd, func(line string) {
		if underWay(line) {
			if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
				t.Error(err)
			}
		}
	})
	child.Result{Out: stderr.String(), Failed: err != nil}.Has(t, "one of seven", "same check: 3, 10, 17", "page: ", "remaining seeds: ")
}

func TestSummaryNamesNewRegressionCases(t *testing.T) {
	p := newProject(t, "summary")
	p.run("-dst.seeds=24").Has(t, "saved seed 3 as the regression case testdata/dst/TestChild/3\n")
	p.run("-dst.seeds=24").Has(t, "one of ten").HasNot(t, "saved seed")
	p.run("-dst.seed=25").Has(t, "saved seed 25 as the regression case testdata/dst/TestChild/25\n")
}
