package lab

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"syscall"
)

// Options are the flags that the benchmarks have in common.
type Options struct {
	Wanted    *regexp.Regexp // selects by name
	TableOnly bool

	checkout, work string
}

// Main is the main function of a benchmark, which has defined its other flags. Items is its word for
// what -run selects.
func Main(name, items string, run func(context.Context, Options) error) {
	o := Options{Wanted: regexp.MustCompile("")}
	flag.StringVar(&o.checkout, "dst", ".", "measure the dst checkout in this `directory`")
	flag.StringVar(&o.work, "work", "", "keep sources and raw output in this `directory` (default: in the user cache)")
	flag.BoolVar(&o.TableOnly, "table", false, "only rewrite the tables from the recorded results")
	flag.TextVar(o.Wanted, "run", o.Wanted, "run the "+items+" that match this `regexp`")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	var err error
	if flag.NArg() > 0 {
		err = fmt.Errorf("expected only flags, found %q; select %s with -run", flag.Arg(0), items)
	} else {
		err = run(ctx, o)
	}
	if stop(); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// Workspace returns the workspace that the flags -dst and -work describe.
func (o Options) Workspace(ctx context.Context) (*Workspace, error) {
	return newWorkspace(ctx, o.checkout, o.work)
}

// OtherWorkspace returns the workspace of a second checkout, in the user cache.
func OtherWorkspace(ctx context.Context, checkout string) (*Workspace, error) {
	return newWorkspace(ctx, checkout, "")
}
