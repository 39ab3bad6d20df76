//go:build dst

package sweeps

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/sched"
)

func init() {
	child.Tests["lose"] = func(t *testing.T) { dst.Run(t, lose, dst.Seeds(1)) }
	child.Tests["lose-names"] = func(t *testing.T) {
		t.Run("写入", func(t *testing.T) { dst.Run(t, lose) })
		t.Run("读取", func(t *testing.T) { dst.Run(t, func(*dst.World) {}) })
	}
	child.Tests["lose-second-call"] = func(t *testing.T) {
		dst.Run(t, func(*dst.World) {})
		dst.Run(t, lose)
	}
	child.Tests["lose-and-break"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			lose(w)
			w.Failf("an unrelated mistake")
		})
	}
	child.Tests["lose-and-break-3"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if lose(w); w.Seed() == 3 {
				w.Failf("an unrelated mistake")
			}
		})
	}
	child.Tests["lose-schedule"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if sched.Current().Strategy() == "uniform" {
				w.Failf("needs this schedule")
			}
		}, dst.Schedule("pos"))
	}
}

// A project is a directory in which a child runs repeatedly and saves its failures.
type project struct {
	t          *testing.T
	dir, child string
}

const saved14 = "testdata/dst/TestChild/14"

func newProject(t *testing.T, child string) project { return project{t, t.TempDir(), child} }

// run runs the child with flags, which start with a hyphen, and environment variables.
func (p project) run(words ...string) child.Result {
	p.t.Helper()
	env, args := []string{"DST_SHRINK=1m"}, []string{}
	for _, w := range words {
		if strings.HasPrefix(w, "-") {
			args = append(args, w)
		} else {
			env = append(env, w)
		}
	}
	return child.RunIn(p.t, p.dir, p.child, env, args...)
}

func (p project) read(name string) string {
	p.t.Helper()
	return child.ReadFile(p.t, filepath.Join(p.dir, name))
}

func (p project) write(name, text string) {
	p.t.Helper()
	if err := os.WriteFile(filepath.Join(p.dir, name), []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func TestRerunKeepsFailureRate(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := newProject(t, "lose")
	p.run("-dst.seeds=500").Has(t, "12 of 500 seeds failed")
	before := p.read(saved14)
	for _, seeds := range []string{"-dst.seed=14", "-dst.seeds=14,431", "-dst.seeds=30", "-dst.seed=431"} {
		p.run(seeds).Has(t, "the datagram is lost")
		if after := p.read(saved14); after != before {
			t.Errorf("%s changed the saved failure from\n%s\nto\n%s", seeds, before, after)
		}
	}
	p.run("FIXED=1", "-dst.verify").Passes(t).Says(t, "124 fresh seeds", "12 of 500")
}

func TestVerifyWithoutFailureRate(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.verify").Passes(t).Says(t, "nothing to verify").HasNot(t, "confidence")
	p.run("-dst.seeds=kept", "-test.v").Passes(t).Says(t, "no saved failures", "--- SKIP: TestChild ")
	p.run("-dst.seed=14").Has(t)
	p.run("FIXED=1", "-dst.verify").Passes(t).Says(t, "299 fresh seeds", "rate was not measured")
}

func TestSavedFailureRunsWithOneSeed(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	p.run().Has(t, "--- FAIL: TestChild/kept=14")
	p.run("-dst.seeds=2", "-dst.part=1/2").Has(t, "--- FAIL: TestChild/kept=14")
	p.run("-dst.seed=1").Passes(t)
}

func TestStaleSavedFailure(t *testing.T) {
	t.Parallel()
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	p.run("SENDER=c", "FIXED=1").Passes(t).Says(t, saved14+" is out of date", "A search of 299 seeds did not find")
	p.run("SENDER=c", "FIXED=1", "-test.v").Passes(t).Says(t, "--- SKIP: TestChild/kept=14")
	p.run("SENDER=c").Has(t, saved14+" is out of date", "A search found its failure again", "--- FAIL: TestChild/kept=14")
	p.run("SENDER=c").Has(t, "the datagram is lost").HasNot(t, "out of date", "kept=14")
}

// A failure that the search finds by the way is not the saved one coming back.
func TestSearchFindsAnotherFailure(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	p.child = "lose-and-break-3"
	p.run("SENDER=c", "FIXED=1", "-dst.seeds=kept").
		Has(t, "searching up to 299 seeds for the failure of "+saved14, "seed 3 failed", "an unrelated mistake", "-dst.seed=3").
		HasNot(t, "regression case 14 failed")
}

// The other failure is reported for its own file, so the subtest has to explain why it has failed.
func TestSearchFindsFailureOfAnotherFile(t *testing.T) {
	t.Parallel()
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	p.child = "lose-and-break-3"
	p.run("-dst.seed=3").Has(t)
	p.run("SENDER=c", "FIXED=1", "-dst.seeds=kept").Has(t, "--- FAIL: TestChild/kept=14", saved14+" is out of date")
}

func TestSavedRunHasAnotherFailure(t *testing.T) {
	t.Parallel()
	const note = saved14 + " was saved for another failure"
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	p.child = "lose-and-break"
	p.run("-dst.seeds=kept").Has(t, "the datagram is lost").HasNot(t, note)
	p.run("FIXED=1", "-dst.seeds=kept").Has(t, "an unrelated mistake", note)
}

// A sweep repeats its first run at the end. By then, it may have replaced the file of that run.
func TestReplacedFileIsNoCache(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	const file = "testdata/dst/TestChild/1"
	p := newProject(t, "three checks")
	p.run("-dst.seed=1").Has(t)
	unminimized := strings.Replace(p.read(file), "\nend", "\nall fault\nend", 1)
	p.write(file, unminimized)
	p.run("-dst.seeds=2").Has(t).HasNot(t, "ran differently later")
	if p.read(file) == unminimized {
		t.Error("the file was not replaced")
	}
}

func TestSavedFailuresAreSeparate(t *testing.T) {
	for _, name := range []string{"lose-names", "lose-second-call"} {
		p := newProject(t, name)
		p.run("-dst.seed=14").Has(t)
		if r := p.run("-test.v").Has(t).HasNot(t, "out of date"); strings.Count(r.Out, "kept=14 (") != 1 {
			t.Errorf("%s: the saved failure must run once:\n%s", name, r.Out)
		}
	}
}

// A second bug under the same seed must not replace the regression case of the first.
func TestSavedFailureIsNotReplaced(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	before := p.read(saved14)
	p.child = "lose-schedule"
	p.run("-dst.seed=14", "-dst.schedule=uniform").Has(t)
	if after := p.read(saved14); after != before {
		t.Errorf("the saved failure was replaced by\n%s", after)
	}
	p.run().Has(t, "--- FAIL: TestChild/kept=14-2", "needs this schedule")
}

func TestFilesBesideSavedFailures(t *testing.T) {
	p := newProject(t, "lose")
	p.run("-dst.seed=14").Has(t)
	for _, name := range []string{".DS_Store", "._14", "README.md", "Thumbs.db"} {
		p.write("testdata/dst/TestChild/"+name, "\x00stray")
	}
	p.run("FIXED=1").Passes(t).HasNot(t, "testdata")
	p.write(saved14+".txt", p.read(saved14))
	p.run("FIXED=1").Passes(t).Says(t, saved14+".txt; name the file after its seed")
}

// While another bug fails every run, a regression case can be minimized to nothing.
func TestUnrelatedFailureKeepsSavedFailure(t *testing.T) {
	t.Parallel()
	for _, seeds := range []string{"-dst.seeds=kept", "-dst.seed=14", "-dst.seeds=600"} {
		p := releasedProject(t, "lose-and-break", "v2")
		before := p.read(saved14)
		p.run("FIXED=1", seeds).Has(t, "an unrelated mistake")
		if after := p.read(saved14); after != before {
			t.Errorf("%s changed the saved failure to\n%s", seeds, after)
		}
	}
}
