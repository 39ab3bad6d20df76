package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/dstkit/dst/internal/dropin"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/swap"
	"github.com/dstkit/dst/internal/swap/load"
)

const swapUsage = `usage: dstrewrite swap [-d | -w | -u] [-n] [-tag dst] [packages]

For each file that imports net, time, os, math/rand or a related package, swap writes
a twin: a copy that imports dst's drop-in packages and replaces the file in tagged builds.

	-w	write the twins, and mark the originals
	-u	undo: remove the twins, and restore the originals
	-d	print the changes as a diff
	-n	list the changes without making them; also works with -u
	-tag t	the build tag of the twins, also used in their names (default dst)

The default is -n.

To swap in one build only, without writing a file, give that build the tag dstswap:

	go test -tags dst,dstswap ./...
	dst test -tags dstswap ./...
`

// runSwap is the command swap.
func runSwap(args []string, stdout, stderr io.Writer) error {
	fs := flag.NewFlagSet("swap", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	asDiff, write, undo := fs.Bool("d", false, ""), fs.Bool("w", false, ""), fs.Bool("u", false, "")
	dry, tag := fs.Bool("n", false, ""), fs.String("tag", "dst", "")
	if err := fs.Parse(args); errors.Is(err, flag.ErrHelp) {
		_, err := io.WriteString(stdout, swapUsage)
		return err
	} else if err != nil {
		return gocmd.UsageError(fmt.Sprintf("swap: %v\n%s", err, swapUsage))
	}
	modes := 0
	for _, on := range []bool{*asDiff, *write, *undo} {
		if on {
			modes++
		}
	}
	if modes > 1 {
		return gocmd.UsageError("swap: expected one of -d, -w and -u, found several")
	}
	patterns := fs.Args()
	for _, arg := range patterns {
		if strings.HasPrefix(arg, "-") {
			return gocmd.UsageError(fmt.Sprintf("swap: flags go before the packages, found %s", arg))
		}
	}
	if len(patterns) == 0 {
		patterns = []string{"."}
	}

	var plan *swap.Plan
	var err error
	if *undo {
		plan, err = load.Undo("", patterns)
	} else {
		plan, err = load.Swap("", *tag, patterns)
	}
	if err != nil {
		return fmt.Errorf("swap: %w", err)
	}
	if *asDiff {
		return printDiff(stdout, plan)
	}
	if (*write || *undo) && !*dry {
		if err := plan.Apply(); err != nil {
			return fmt.Errorf("swap: %w", err)
		}
	}
	for _, c := range plan.Changes {
		fmt.Fprintf(stdout, "%-7s %s\n", c.What, short(c.Path))
	}
	for _, left := range plan.Left {
		fmt.Fprintf(stderr, "skipped: %s\n", short(left))
	}
	for _, path := range plan.Missing {
		fmt.Fprintf(stderr, "dstrewrite: module %s does not require the drop-in packages yet; add them with: go get %s\n", path, dropin.Module)
	}
	return nil
}

func printDiff(w io.Writer, plan *swap.Plan) error {
	for _, c := range plan.Changes {
		old, content := short(c.Path), c.Old
		for _, o := range plan.Changes {
			// A new twin is shown by what differs from its original.
			if c.From == o.Path {
				old, content = short(o.Path), o.New
			}
		}
		name := short(c.Path)
		if c.New == nil {
			name = os.DevNull
		}
		if _, err := w.Write(diff.Diff(old, content, name, c.New)); err != nil {
			return err
		}
	}
	return nil
}

// short makes a path relative to the current folder, where that is below it.
func short(path string) string {
	wd, err := os.Getwd()
	if err != nil {
		return path
	}
	if rel, err := filepath.Rel(wd, path); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return path
}
