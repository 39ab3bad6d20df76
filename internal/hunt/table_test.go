//go:build linux && (amd64 || arm64) && !dst

package hunt

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

var (
	update = flag.Bool("update", false, "hunt in the modules of the table in benchmarks/hunt/README.md, and write what is found there")
	only   = flag.String("modules", "", "with -update: those that match, also if they have figures")
	seeds  = flag.Uint64("seeds", 200, "with -update: of each test, at most")
	spend  = flag.Duration("spend", time.Minute, "with -update: on the seeds of a module, besides a third of a second for each test")
	box    = flag.String("box", "", "with -update: a program that runs the plain tests, as go test's -exec does, to keep them from the machine")
	keep   = flag.String("keep", "", "with -update: a folder for what dst hunt -json says of each module")
)

const (
	page  = "../../benchmarks/hunt/README.md"
	begin = "<!-- table: go test -run Table ./internal/hunt -update -timeout 9h -->\n"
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
		if err := measure(module, version, row); err != nil {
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

// measure hunts in a module, and writes its row of the table.
func measure(module, version string, row []string) error {
	s := Settings{Patterns: []string{module + "/...@" + version}, Seeds: dialect.Count(*seeds), Time: *spend, Budget: true, Command: "dst hunt", Progress: os.Stderr}
	b := new(builder)
	defer b.close()
	packages, err := b.open(s)
	if err != nil {
		return err
	}
	plainly, seconds := b.plainly()
	s.Time += time.Duration(len(plainly)) * time.Second / 3
	rec := record{settings: s, packages: packages}
	if err := rec.collect(context.Background(), b); err != nil {
		return err
	}
	r := judge(rec, nil)
	pass := slices.DeleteFunc(slices.Clone(r.tests), func(t *Test) bool { return !plainly[t.pkg.ImportPath+" "+t.name] })
	var calm atomic.Int64
	each(pass, func(t *Test) {
		if t.calm() {
			calm.Add(1)
		} else {
			fmt.Fprintf(os.Stderr, "%s (%s) passes plainly, and not in calm seeds\n", t.name, t.pkg.ImportPath)
		}
	})
	took := r.Totals.Seconds
	copy(row[columnTests:columnRemark], []string{
		strconv.Itoa(r.Totals.Tests), strconv.Itoa(len(pass)), strconv.Itoa(int(calm.Load())), fmt.Sprintf("%.1f", seconds),
		sched.DefaultMaxStall.String(),
		strconv.Itoa(r.Totals.Seeds), fmt.Sprintf("%.0f", took*1000/float64(max(1, r.Totals.Seeds))),
		strconv.Itoa(r.Totals.Clean), strconv.Itoa(tests(r.Flaky)),
	})
	if *keep == "" {
		return nil
	}
	f, err := os.Create(filepath.Join(*keep, strings.ReplaceAll(module, "/", "_")+".json"))
	if err != nil {
		return err
	}
	defer f.Close()
	return gocmd.PrintJSON(f, r)
}

// plainly runs all tests as go test does, and returns those that pass, and how long the packages took.
func (b *builder) plainly() (passed map[string]bool, seconds float64) {
	out, _ := b.plainGo("test", "-mod=mod", "-vet=off", "-timeout=2m", "-json", "-exec="+*box, "./...") // some fail
	passed = map[string]bool{}
	for line := range strings.Lines(out) {
		var e struct {
			Action, Package, Test string
			Elapsed               float64
		}
		if json.Unmarshal([]byte(line), &e) != nil {
			continue
		}
		if e.Test == "" {
			seconds += e.Elapsed
		} else if e.Action == "pass" && !strings.Contains(e.Test, "/") {
			passed[e.Package+" "+e.Test] = true
		}
	}
	return passed, seconds
}

// calm reports whether a test passes under calm seeds: their goroutines go on until they wait.
func (t *Test) calm() bool {
	if t.passed > 0 && len(t.failures) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), longest/2) //dst:ignore wallclock outside of worlds
	defer cancel()
	again, _ := t.pkg.run(ctx, t.request(), 1, 3, "DST_SCHEDULE=uniform", "DST_STALLS=0")
	passed := 0
	for _, s := range again {
		if s.verdict == report.Passed {
			passed++
		}
	}
	return passed >= 2
}
