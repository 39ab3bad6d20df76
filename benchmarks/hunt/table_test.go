//go:build linux && (amd64 || arm64) && !dst

package hunt

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/hunt"
	"github.com/dstkit/dst/sched"
)

var (
	update = flag.Bool("update", false, "hunt in the modules of the table in README.md, and write what is found there")
	only   = flag.String("modules", "", "with -update: those that match, also if they have figures")
	seeds  = flag.Uint64("seeds", 200, "with -update: of each test, at most")
	spend  = flag.Duration("spend", time.Minute, "with -update: on the seeds of a module, besides a third of a second for each test")
)

const (
	page  = "README.md"
	begin = "<!-- table: go test ./benchmarks/hunt -update -timeout 9h -->\n"
	end   = "<!-- end of table -->\n"
)

// Columns of the table. The last is written by people, and stays.
const (
	columnModule = iota
	columnTests
	columnPlain
	columnCalm
	columnSeconds
	columnStalls
	columnSeeds
	columnCost
	columnClean
	columnFlaky
	columnRemark
	columns
)

// TestTable looks whether the table has a row of figures for each module. With -update, it
// measures those that have none, and writes each row as soon as it is known. So it can be stopped, and
// several processes can share the work: each takes what -modules says.
func TestTable(t *testing.T) {
	wanted, err := regexp.Compile(*only)
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows(t, nil) {
		module, version, _ := strings.Cut(row[columnModule], " ")
		if !*update || !wanted.MatchString(module) || *only == "" && row[columnTests] != "" {
			continue
		}
		if err := measure(t.Context(), module+"@"+version, row); err != nil {
			t.Errorf("%s: %v", module, err)
			continue
		}
		rows(t, row)
	}
	var passPlainly, passCalmly, modules int
	for _, row := range rows(t, nil) {
		plain, err := strconv.Atoi(row[columnPlain])
		calm, err2 := strconv.Atoi(row[columnCalm])
		if err != nil || err2 != nil {
			t.Errorf("%s has no figures; make them with -update", row[columnModule])
		}
		modules, passPlainly, passCalmly = modules+1, passPlainly+plain, passCalmly+calm
	}
	share := 100 * float64(passCalmly) / float64(passPlainly)
	t.Logf("%d modules; of %d tests that pass plainly, %d pass in calm seeds: %.1f %%", modules, passPlainly, passCalmly, share)
	if !(share >= 95) {
		t.Errorf("%.1f %% of the tests that pass plainly pass in calm seeds, want 95 %%", share)
	}
}

// rows returns the rows of the table. If changed is one of them, its figures are written first.
func rows(t *testing.T, changed []string) (list [][]string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok := strings.Cut(string(text), begin)
	table, after, ok2 := strings.Cut(rest, end)
	if !ok || !ok2 {
		t.Fatalf("%s has no lines %q and %q, between which the table stands", page, begin, end)
	}
	lines := strings.Split(table, "\n")
	for i, line := range lines {
		row := strings.Split(strings.Trim(line, "|"), "|")
		if !strings.Contains(row[0], " v") {
			continue // the head
		}
		if len(row) != columns {
			t.Fatalf("expected %d columns, found %d in %s", columns, len(row), line)
		}
		for c := range row {
			row[c] = strings.TrimSpace(row[c])
		}
		if changed != nil && row[columnModule] == changed[columnModule] {
			copy(row[:columnRemark], changed)
			lines[i] = "| " + strings.Join(row, " | ") + " |"
		}
		list = append(list, row)
	}
	if changed != nil {
		if err := os.WriteFile(page, []byte(before+begin+strings.Join(lines, "\n")+end+after), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return list
}

// measure hunts in module@version, and writes its row of the table.
func measure(ctx context.Context, module string, row []string) error {
	w, err := lab.OtherWorkspace(ctx, "../..")
	if err != nil {
		return err
	}
	dir, err := w.Download(ctx, module, lab.Tests{Packages: []string{"./..."}})
	if err != nil {
		return err
	}
	output := filepath.Join(w.Dir, "output", "hunt", module)
	fmt.Println("raw output is in", output)
	job := func(name string, args ...string) lab.Job {
		return lab.Job{Dir: dir, Args: append(args, "./..."), Budget: time.Hour, Output: filepath.Join(output, name)}
	}
	plain, seconds, err := plainly(ctx, job("plain", "go", "test", "-vet=off", "-count=1", "-timeout=2m", "-json"))
	if err != nil {
		return err
	}
	budget := *spend + time.Duration(len(plain))*time.Second/3
	r, _, err := w.Hunt(ctx, job("hunt", fmt.Sprint("-seeds=", *seeds), fmt.Sprint("-time=", budget)))
	if err != nil {
		return err
	}
	failing := map[test]bool{}
	for _, f := range slices.Concat(r.Flaky, r.Undecided, r.Simulated) {
		for _, o := range f.Tests {
			failing[test{o.Package, o.Test}] = true
		}
	}
	var passing, calm, flaky int
	var doubtful []test
	var names []string
	for _, t := range r.Tests {
		id := test{t.Package, t.Test}
		if t.Verdict == "flaky" {
			flaky++
		}
		if !plain[id] {
			continue
		}
		if passing++; t.Passed > 0 && !failing[id] {
			calm++
		} else {
			doubtful, names = append(doubtful, id), append(names, t.Test)
		}
	}
	if len(doubtful) > 0 {
		// Under calm seeds, goroutines go on until they wait.
		j := job("calm", "-seeds=3", "-stalls=0", "-run=^("+strings.Join(names, "|")+")$")
		j.Env = []string{"DST_SCHEDULE=uniform"}
		again, _, err := w.Hunt(ctx, j)
		if err != nil {
			return err
		}
		for _, id := range doubtful {
			if slices.ContainsFunc(again.Tests, func(t hunt.TestResult) bool { return test{t.Package, t.Test} == id && t.Passed >= 2 }) {
				calm++
			} else {
				fmt.Printf("%s (%s) passes plainly, and not in calm seeds\n", id.name, id.pkg)
			}
		}
	}
	copy(row[columnTests:columnRemark], []string{
		strconv.Itoa(r.Totals.Tests), strconv.Itoa(passing), strconv.Itoa(calm), fmt.Sprintf("%.1f", seconds),
		sched.DefaultMaxStall.String(),
		strconv.Itoa(r.Totals.Seeds), fmt.Sprintf("%.0f", r.Totals.Seconds*1000/float64(max(1, r.Totals.Seeds))),
		strconv.Itoa(r.Totals.Clean), strconv.Itoa(flaky),
	})
	return nil
}

// A test is a top-level test.
type test struct{ pkg, name string }

// plainly runs a job of go test -json, and returns the tests that pass, and how long the packages took.
func plainly(ctx context.Context, j lab.Job) (passed map[test]bool, seconds float64, err error) {
	out, _, err := j.Run(ctx)
	events, err := gocmd.Decode[struct {
		Action, Package, Test string
		Elapsed               float64
	}](out, err)
	passed = map[test]bool{}
	for _, e := range events {
		if e.Test == "" {
			seconds += e.Elapsed
		} else if e.Action == "pass" && !strings.Contains(e.Test, "/") {
			passed[test{e.Package, e.Test}] = true
		}
	}
	return passed, seconds, err
}
