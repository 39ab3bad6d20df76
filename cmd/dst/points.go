package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/report/page"
	"github.com/dstkit/dst/internal/textfile"
)

const pointsHelp = `Each file holds the results of dst test -dst.points -dst.json=FILE, usually those of one shard.
For each test, it prints the first points that no fault hit, the code that no seed reached
(with -cover), and the rarest errors of passing seeds.

	-html=FILE    write a page with the points of all tests
	-json         print the merged points as JSON lines, which dst points also reads`

func runPoints(args []string, stdout, stderr io.Writer) error {
	fs := flag.NewFlagSet("points", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	html, asJSON := fs.String("html", "", ""), fs.Bool("json", false, "")
	switch err := fs.Parse(args); {
	case err != nil:
		return gocmd.UsageError(fmt.Sprintf("points: %v; it takes -html=FILE and -json", err))
	case *html != "" && filepath.Ext(*html) != ".html": // "-html *.json" must not overwrite results
		return gocmd.UsageError(fmt.Sprintf("points: expected a name that ends in .html after -html, found %q", *html))
	case fs.NArg() == 0 || slices.ContainsFunc(fs.Args(), func(arg string) bool { return strings.HasPrefix(arg, "-") }):
		return gocmd.UsageError("points: expected flags, and then the files that dst test -dst.points -dst.json=FILE wrote")
	}
	results, err := merge.ReadDecoded(fs.Args(), textfile.NewReader)
	if err != nil {
		return fmt.Errorf("points: %w", err)
	}
	merged := pointsByTest{}
	for _, f := range results.Files {
		if err := merged.add(f); err != nil {
			return fmt.Errorf("points: %w", err)
		}
	}
	tests := merged.entries()
	if err := writeReport(*html, func(w io.Writer) error { return page.WritePoints(w, tests) }); err != nil {
		return fmt.Errorf("points: cannot write the page: %w", err)
	}
	for _, e := range tests {
		var err error
		if *asJSON {
			err = json.NewEncoder(stdout).Encode(e)
		} else {
			details := strings.ReplaceAll(e.Points.BlindSpots(), "\n", "\n    ")
			_, err = fmt.Fprintf(stdout, "%s: %s%s\n", text.OneLine(e.Package+" "+e.Points.Title(e.Test)), e.Points.Line(), details)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A sweepID identifies a call of dst.Run.
type sweepID struct {
	pkg, test string
	call      int
}

// pointsByTest holds the points of the results that were read.
type pointsByTest map[sweepID]*report.Points

// add merges the points of a file.
func (m pointsByTest) add(f *merge.File) error {
	switch {
	case len(f.Damaged) > 0:
		return fmt.Errorf("%s is truncated or damaged in line %d; copy it again, or rerun its sweep", f.Path, f.Damaged[0])
	case f.Entries == 0:
		return fmt.Errorf("%s: expected the results of dst test -dst.json, found none", f.Path)
	case len(f.Running) > 0:
		return fmt.Errorf("%s is truncated during the sweep of %s; copy it again, or rerun the sweep", f.Path, text.OneLine(f.Running[0]))
	case len(f.Points) == 0:
		return fmt.Errorf("%s: expected fault points, found none; run dst test with -dst.points and -dst.json", f.Path)
	}
	for _, e := range f.Points {
		id := sweepID{e.Package, e.Test, e.Points.Call}
		m[id] = cmp.Or(m[id], &report.Points{Call: id.call})
		err := m[id].Merge(e.Points)
		if errors.Is(err, report.ErrCountedTwice) {
			err = fmt.Errorf("%w; name each shard once, run shards with -dst.seeds, and remove old results first, since -dst.json appends", err)
		}
		if err != nil {
			return fmt.Errorf("%s: %s: %w", f.Path, text.OneLine(e.Package+" "+e.Test), err)
		}
	}
	return nil
}

// entries returns the points as a results stream, sorted by test.
func (m pointsByTest) entries() (all []report.Entry) {
	for id, points := range m {
		all = append(all, report.Entry{Version: report.StreamVersion, Package: id.pkg, Test: id.test, Points: points})
	}
	slices.SortFunc(all, func(a, b report.Entry) int {
		return cmp.Or(cmp.Compare(a.Package, b.Package), cmp.Compare(a.Test, b.Test), cmp.Compare(a.Points.Call, b.Points.Call))
	})
	return all
}
