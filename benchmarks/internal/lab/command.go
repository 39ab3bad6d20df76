package lab

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"syscall"
)

// Options are the flags that the benchmarks have in common.
type Options struct {
	Wanted    *regexp.Regexp // selects by name
	TableOnly bool

	items, checkout, work string
}

// Main is the main function of a benchmark, which has defined its other flags. Items is its word for
// what -run selects.
func Main(name, items string, run func(context.Context, Options) error) {
	o := Options{Wanted: regexp.MustCompile(""), items: items}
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

// Select returns the items whose names match -run. It is an error if there are none.
func Select[T any](o Options, items []T, name func(T) string) ([]T, error) {
	selected := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !o.Wanted.MatchString(name(item)) })
	if len(selected) == 0 {
		return nil, fmt.Errorf("none of the %s matches -run %q", o.items, o.Wanted)
	}
	return selected, nil
}

// Each measures the items in turn, until ctx ends. It prints an item's error at once, and goes on.
func Each[T any](ctx context.Context, items []T, name func(T) string, measure func(T) error) error {
	var errs []error
	for _, item := range items {
		if err := measure(item); ctx.Err() != nil {
			return errors.New("interrupted")
		} else if err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", name(item), err)
			errs = append(errs, fmt.Errorf("%s has no result", name(item)))
		}
	}
	return errors.Join(errs...)
}

// RootWorkspace is like [Options.Workspace], for tests that might find the machine's own servers.
func (o Options) RootWorkspace(ctx context.Context) (*Workspace, error) {
	if os.Geteuid() != 0 {
		return nil, errors.New("expected to run as root, which mounting /run and starting real servers need")
	}
	// Hosts cannot call C. The setting also decides which dependencies are downloaded.
	if err := os.Setenv("CGO_ENABLED", "0"); err != nil {
		return nil, err
	}
	return o.Workspace(ctx)
}

// Workspace returns the workspace that the flags -dst and -work describe.
func (o Options) Workspace(ctx context.Context) (*Workspace, error) {
	return newWorkspace(ctx, o.checkout, o.work)
}

// OtherWorkspace returns the workspace of a second checkout, in the user cache.
func OtherWorkspace(ctx context.Context, checkout string) (*Workspace, error) {
	return newWorkspace(ctx, checkout, "")
}
