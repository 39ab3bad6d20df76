// Turnaround compares the CPU time of a hunt of one seed with that of go test -count=1, including
// their builds. Run it from the repository root:
//
//	go run ./benchmarks/turnaround [-dst CHECKOUT] [-run REGEXP] [-rounds N]
//
// docs/measurements.md describes the method and holds the results.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// modules were chosen before the first measurement: two services and a library.
var modules = []string{
	"github.com/inbucket/inbucket/v3@v3.2.0",
	"github.com/mccutchen/go-httpbin/v2@v2.26.0",
	"github.com/eapache/go-resiliency@v1.7.0",
}

var roundsFlag = flag.Uint("rounds", 3, "`number` of repeated runs of each command")

func main() { lab.Main("turnaround", "modules", run) }

// A bench runs commands in directories that the build cache has not seen. The go command's cache keys
// include the directory of a package, so it compiles everything again but the standard library.
type bench struct {
	*lab.Workspace
	temp string
}

func run(ctx context.Context, o lab.Options) error {
	name := func(module string) string { return module }
	selected, err := lab.Select(o, modules, name)
	if err != nil {
		return err
	} else if *roundsFlag == 0 {
		return errors.New("expected at least 1 for -rounds, found 0")
	}
	var b bench
	if b.Workspace, err = o.RootWorkspace(ctx); err != nil {
		return err
	}
	if b.temp, err = os.MkdirTemp(b.Dir, "turnaround-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(b.temp) }() // a leftover is harmless
	fmt.Print(lab.Header("module", "packages", "tests", "first `go test`", "first hunt", "repeated `go test`", "repeated hunt"))
	if err := lab.Each(ctx, selected, name, func(module string) error { return b.measure(ctx, module) }); err != nil {
		return err
	}
	return b.measureToolkit(ctx)
}

// measureToolkit prints the cost of the first hunt with a version of dst, on the test that warm wrote.
func (b *bench) measureToolkit(ctx context.Context) error {
	checkout := filepath.Join(b.temp, "_checkout")
	if err := os.Symlink(b.Checkout, checkout); err != nil {
		return err
	}
	b.Dst = filepath.Join(b.temp, "dst")
	if _, err := lab.Execute(ctx, checkout, "env", "PWD="+checkout, "go", "build", "-o", b.Dst, "./cmd/dst"); err != nil {
		return err
	}
	c, err := b.compare(ctx, lab.Job{Dir: b.temp})
	if err == nil {
		fmt.Printf("\nA hunt of an empty test that compiles dst's own packages takes %.1f s.\n", c.hunt.Seconds())
	}
	return err
}

// measure prints the row of a module.
func (b *bench) measure(ctx context.Context, module string) error {
	source, err := b.Download(ctx, module, lab.Tests{Packages: []string{"./..."}})
	if err != nil {
		return err
	}
	if err := b.warm(ctx, source); err != nil {
		return err
	}
	modCache, err := lab.Execute(ctx, source, "go", "env", "GOMODCACHE")
	if err != nil {
		return err
	}
	fresh, err := os.MkdirTemp(b.temp, "_") // no part of the module that warm writes
	if err != nil {
		return err
	}
	job := lab.Job{Dir: filepath.Join(fresh, "module"), Env: []string{"GOMODCACHE=" + filepath.Join(fresh, "mod")}}
	if err := errors.Join(os.Rename(source, job.Dir), os.Symlink(strings.TrimSpace(string(modCache)), filepath.Join(fresh, "mod"))); err != nil {
		return err
	}
	first, err := b.compare(ctx, job)
	if err != nil {
		return err
	}
	var repeated comparison
	for range *roundsFlag {
		c, err := b.compare(ctx, job)
		if err != nil {
			return err
		}
		repeated.test += c.test / time.Duration(*roundsFlag)
		repeated.hunt += c.hunt / time.Duration(*roundsFlag)
	}
	cells := []string{strings.Replace(module, "@", " ", 1), fmt.Sprint(first.packages), fmt.Sprint(first.tests)}
	fmt.Print(lab.Row(append(append(cells, first.cells()...), repeated.cells()...)...))
	return nil
}

// warm runs both commands on a test that imports what the module in dir needs of the standard
// library. That also compiles dst's own packages.
func (b *bench) warm(ctx context.Context, dir string) error {
	std, err := lab.Execute(ctx, dir, "go", "list", "-deps", "-test", "-f={{if .Standard}}{{.ImportPath}}{{end}}", "./...")
	if err != nil {
		return err
	}
	source := "package warm\n\nimport \"testing\"\n"
	for path := range strings.FieldsSeq(string(std)) {
		if !strings.Contains(path, "internal") && !strings.HasPrefix(path, "vendor/") {
			source += fmt.Sprintf("import _ %q\n", path)
		}
	}
	err = errors.Join(os.WriteFile(filepath.Join(b.temp, "go.mod"), []byte("module warm\n"), 0o666),
		os.WriteFile(filepath.Join(b.temp, "warm_test.go"), []byte(source+"func Test(*testing.T) {}\n"), 0o666))
	if err == nil {
		_, err = b.compare(ctx, lab.Job{Dir: b.temp})
	}
	return err
}

// A comparison holds the CPU times of both commands, and the size of the hunt.
type comparison struct {
	test, hunt      time.Duration
	packages, tests int
}

func (c comparison) cells() []string {
	return []string{fmt.Sprintf("%.1f s", c.test.Seconds()), fmt.Sprintf("%.1f s (%.2f×)", c.hunt.Seconds(), c.hunt.Seconds()/c.test.Seconds())}
}

// compare runs go test and then a hunt, in the job's directory and environment.
func (b *bench) compare(ctx context.Context, job lab.Job) (c comparison, err error) {
	job.WithBuilds, job.Budget, job.Output = true, time.Hour, filepath.Join(b.Dir, "turnaround", "test")
	job.Args = []string{"sh", "-c", "ip link set lo up && mount -t tmpfs tmpfs /run && exec go test -count=1 ./..."}
	out, cpu, err := job.Run(ctx)
	if err != nil {
		return c, err
	} else if !strings.Contains("\n"+string(out), "\nok ") {
		return c, fmt.Errorf("expected go test to pass in some package; see %s.*", job.Output)
	}
	c.test = cpu
	job.Args, job.Output = []string{"-seeds=1", "./..."}, filepath.Join(b.Dir, "turnaround", "hunt")
	report, cpu, err := b.Hunt(ctx, job)
	if err != nil {
		return c, err
	}
	c.hunt, c.packages, c.tests = cpu, report.Totals.Packages, report.Totals.Tests
	return c, nil
}
