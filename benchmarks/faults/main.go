// Faults measures the CPU time that a sweep needs to find known bugs, and compares it with that of
// another dst checkout. Run it from the repository root:
//
//	go run ./benchmarks/faults [-base DIR] [-run REGEXP]
//
// README.md describes the method and the flags.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

var (
	baseFlag     = flag.String("base", "", "compare with the dst checkout in this `directory`")
	reuseFlag    = flag.Bool("reuse", false, "take the base's counts from its latest run, and compare seeds instead of CPU time")
	firstFlag    = flag.Uint64("first", 1, "begin with this `seed`")
	hitsFlag     = flag.Int("hits", 25, "end a case when each side has this `number` of hits")
	cpuFlag      = flag.Duration("cpu", 20*time.Second, "end a case when a side has used this CPU `time`")
	parallelFlag = flag.Int("parallel", 1, "run this `number` of cases at once")
	buildFlag    = flag.Bool("build", false, "only build the tests, so that a later run finds them in the build cache")
)

func main() { lab.Main("faults", "cases", run) }

func run(ctx context.Context, o lab.Options) error {
	switch {
	case o.TableOnly:
		return errors.New("-table is not supported, since this benchmark only prints its table")
	case *reuseFlag && *baseFlag == "":
		return errors.New("-reuse needs -base")
	case *firstFlag < 1 || *hitsFlag < 1 || *cpuFlag <= 0 || *parallelFlag < 1:
		return errors.New("expected positive values for -first, -hits, -cpu and -parallel")
	}
	bugs, err := loadBugs()
	if err == nil {
		bugs, err = lab.Select(o, bugs, func(b bug) string { return string(b.half()) + "/" + b.name })
	}
	if err != nil {
		return err
	}
	e := experiment{reuse: *reuseFlag, buildOnly: *buildFlag, first: *firstFlag, hits: *hitsFlag, cpu: *cpuFlag}
	if e.this, err = o.Workspace(ctx); err != nil {
		return err
	}
	if *baseFlag != "" {
		if e.base, err = lab.OtherWorkspace(ctx, *baseFlag); err != nil {
			return err
		} else if e.base.Checkout == e.this.Checkout {
			return fmt.Errorf("expected another checkout for -base, found %s again", e.this.Checkout)
		}
	}

	t := table{bySeeds: e.reuse}
	var errs []error
	var mu sync.Mutex // guards t, errs and the output
	var running sync.WaitGroup
	slots := make(chan struct{}, *parallelFlag)
	if !e.buildOnly {
		fmt.Print(t.header(e.base != nil))
	}
	for _, b := range bugs {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			r, err := e.measure(ctx, b)
			mu.Lock()
			defer mu.Unlock()
			if err == nil && !e.buildOnly {
				fmt.Print(t.add(r))
			} else if err != nil && ctx.Err() == nil {
				fmt.Fprintf(os.Stderr, "%s: %v\n", b.name, err)
				errs = append(errs, fmt.Errorf("%s has no result", b.name))
			}
		})
	}
	running.Wait()
	if e.base != nil && !e.buildOnly {
		fmt.Print("\n", t.means())
	}
	return errors.Join(append(errs, ctx.Err())...)
}
