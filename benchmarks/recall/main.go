// Recall measures how many publicly reported bugs dst finds. Run it from the repository root:
//
//	go run ./benchmarks/recall [-dst DIR] [-run REGEXP] [-versions buggy,fixed] [-column NAME]
//
// README.md describes the method and holds the results; docs/measurements.md has the totals.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const (
	casesDir    = "benchmarks/recall/testdata"
	totalsPage  = "docs/measurements.md"
	detailsPage = "benchmarks/recall/README.md"
)

var (
	versionsFlag = flag.String("versions", "buggy,fixed", "run this `list` of versions")
	columnFlag   = flag.String("column", "", "record the results in the `column` before or after")
)

func main() { lab.Main("recall", "cases", run) }

func run(ctx context.Context, o lab.Options) error {
	if o.TableOnly {
		return writeTable()
	}
	col := column(*columnFlag)
	if col != "" && col != before && col != after {
		return fmt.Errorf("expected -column before or after, found %q", col)
	}
	versions, err := parseVersions(*versionsFlag)
	if err != nil {
		return err
	}
	bugs, err := selectBugs(o.Wanted)
	if err != nil {
		return err
	}
	var w workspace
	if w.Workspace, err = o.Workspace(ctx); err != nil {
		return err
	}
	fmt.Println("raw output is in", filepath.Join(w.Dir, "output"))

	var errs []error
	for _, b := range bugs {
		for _, v := range versions {
			r, err := w.measure(ctx, b, v)
			if ctx.Err() != nil {
				return errors.New("interrupted")
			}
			if err == nil && col != "" {
				err = errors.Join(b.record(col, v, r), writeTable())
			}
			if err != nil {
				fmt.Printf("%s %s: %v\n", b.name, v, err)
				errs = append(errs, fmt.Errorf("%s %s has no result", b.name, v))
				continue
			}
			fmt.Printf("%s %s: %s\n", b.name, v, r.summary(v))
			for _, other := range r.Others {
				fmt.Printf("\tother failure: %q\n", other)
			}
		}
	}
	return errors.Join(errs...)
}

// A workspace measures cases with one dst checkout.
type workspace struct{ *lab.Workspace }

// measure runs one version of a case.
func (w workspace) measure(ctx context.Context, b *bug, v version) (*result, error) {
	output := filepath.Join(w.Dir, "output", b.name, string(v))
	if err := errors.Join(os.RemoveAll(output), os.MkdirAll(output, 0o777)); err != nil {
		return nil, err
	}
	if b.Kind == hunted {
		return w.hunt(ctx, b, v, output)
	}
	return w.sweep(ctx, b, v, output)
}

func parseVersions(list string) (versions []version, err error) {
	for name := range strings.SplitSeq(list, ",") {
		v := version(name)
		if v != buggy && v != fixed {
			return nil, fmt.Errorf("expected buggy or fixed in -versions, found %q", v)
		}
		versions = append(versions, v)
	}
	return versions, nil
}

func selectBugs(wanted *regexp.Regexp) ([]*bug, error) {
	bugs, err := loadBugs(casesDir)
	if err != nil {
		return nil, err
	}
	bugs = slices.DeleteFunc(bugs, func(b *bug) bool { return !wanted.MatchString(string(b.Kind) + "/" + b.name) })
	if len(bugs) == 0 {
		return nil, fmt.Errorf("no case in %s matches -run %q", casesDir, wanted)
	}
	return bugs, nil
}
