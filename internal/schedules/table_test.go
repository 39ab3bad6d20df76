//go:build linux && (amd64 || arm64) && !dst

package schedules

import (
	"bytes"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/sched"
)

var update = flag.Bool("update", false, "measure the strategies and write the table of benchmarks/README.md")

const (
	page       = "../../benchmarks/README.md"
	begin      = "<!-- table: go test -run Table ./internal/schedules -update -timeout 1h -->\n"
	end        = "<!-- end of table -->\n"
	measureOwn = 5000 // seeds
	measureGo  = 300
)

// A figure is what was measured of a strategy.
type figure struct {
	found [2][3]float64 // programs of either kind that 1, 10, 100 seeds are expected to find
	costs [2]float64    // ns of a step, and of a critical section
}

// TestTable makes the table with -update. Without, it looks whether the page has one that
// names the strategies of today.
func TestTable(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(text), begin)
	table, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no lines %q and %q, between which the table stands", page, begin, end)
	}
	if *update {
		table = measured(t)
		if err := os.WriteFile(page, []byte(before+begin+table+end+after), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range append(sched.Strategies(), mix) {
		if !strings.Contains(table, "\n| "+name+" |") {
			t.Errorf("the table of %s has no line for %s; make it with -update", page, name)
		}
	}
}

// measured builds both tests and makes a table of what they say.
func measured(t *testing.T) string {
	dir := t.TempDir()
	toolkit, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dst := filepath.Join(dir, "dst")
	run(t, toolkit, "go", "build", "-o", dst, "./cmd/dst")
	bugs := filepath.Join(dir, "gobugs")
	if err := os.Mkdir(bugs, 0o777); err != nil {
		t.Fatal(err)
	}
	goroot := strings.TrimSpace(run(t, toolkit, "go", "env", "GOROOT"))
	if err := WriteGoBugs(bugs, goroot, toolkit); err != nil {
		t.Fatal(err)
	}
	own, public := filepath.Join(dir, "own.test"), filepath.Join(dir, "gobugs.test")
	run(t, toolkit, dst, "test", "-c", "-o", own, "./internal/schedules")
	run(t, bugs, dst, "test", "-mod=mod", "-c", "-o", public, ".")

	var names []string
	figures := map[string]*figure{}
	for kind, out := range []string{
		run(t, toolkit, own, "-test.run=Measure", fmt.Sprint("-measure=", measureOwn)),
		run(t, toolkit, public, "-test.run=Measure", fmt.Sprint("-measure=", measureGo), "-test.timeout=1h"),
	} {
		for line := range strings.Lines(out) {
			var name string
			var failed, runs, steps float64
			if n, _ := fmt.Sscanf(line, "measured %s %g %g %g", &name, &failed, &runs, &steps); n != 4 {
				continue
			}
			f := figures[name]
			if f == nil {
				f = new(figure)
				figures[name], names = f, append(names, name)
			}
			for i, seeds := range []float64{1, 10, 100} {
				f.found[kind][i] += 1 - math.Pow(1-failed/runs, seeds)
			}
		}
	}
	out := run(t, toolkit, own, "-test.run=^$", "-test.bench=.", "-test.benchtime=500000x", "-test.count=5")
	for _, name := range names {
		for i, bench := range []string{"Step", "Lock"} {
			least := math.Inf(1) // the machine may have been busy
			for line := range strings.Lines(out) {
				var n, cost float64
				if _, rest, ok := strings.Cut(line, "\t"); ok && strings.HasPrefix(line, "Benchmark"+bench+"/"+name+"-") {
					fmt.Sscan(rest, &n, &cost)
					least = min(least, cost)
				}
			}
			figures[name].costs[i] = least
		}
	}
	var b bytes.Buffer
	b.WriteString("\n| schedule | small programs: 1 | 10 | 100 seeds | Go's: 1 | 10 | 100 seeds | a step | a lock |\n|---|---|---|---|---|---|---|---|---|\n")
	for _, name := range names {
		f := figures[name]
		fmt.Fprintf(&b, "| %s |", name)
		for _, found := range f.found {
			for _, n := range found {
				fmt.Fprintf(&b, " %.1f |", n)
			}
		}
		for _, c := range f.costs {
			if math.IsInf(c, 1) {
				b.WriteString(" |")
			} else {
				fmt.Fprintf(&b, " %.0f ns |", c)
			}
		}
		b.WriteString("\n")
	}
	b.WriteString("\n")
	return b.String()
}

func run(t *testing.T, dir, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=off", "CGO_ENABLED=0")
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %s: %v\n%s%s", name, strings.Join(args, " "), err, out.String(), errs.String())
	}
	return out.String()
}
