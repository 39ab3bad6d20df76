package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// A kind is the way in which dst looks for a bug.
type kind string

const (
	hunted kind = "hunt"  // dst hunt runs the module's own test
	chaos  kind = "chaos" // the case's directory is a module with a simulation test
)

// A version selects one of a bug's two module versions.
type version string

const (
	buggy version = "buggy"
	fixed version = "fixed"
)

// A column identifies the revision of dst that a result belongs to.
type column string

const (
	before column = "before"
	after  column = "after"
)

// heldOutDir is the subdirectory for cases that were not used to improve dst.
const heldOutDir = "heldout"

// A bug is a case of the benchmark: a directory with case.json and, once measured, results.json.
type bug struct {
	Kind    kind           `json:"kind"`
	Module  string         `json:"module"`
	Buggy   string         `json:"buggy"`
	Fixed   string         `json:"fixed"`
	Require []string       `json:"require"` // module@version, for dependencies that go.mod does not pin
	Omit    []string       `json:"omit"`    // files of other tests that no longer compile
	Package string         `json:"package"` // a relative directory
	Test    string         `json:"test"`
	Flags   []string       `json:"flags"` // of dst hunt, for the servers that the test needs
	Link    string         `json:"link"`
	Cause   string         `json:"cause"`
	Failure *regexp.Regexp `json:"failure"` // matches the reported failure, in either version

	name    string
	dir     string
	results map[column]map[version]*result
}

// loadBugs reads the cases in root, followed by the held-out ones.
func loadBugs(root string) (bugs []*bug, err error) {
	for _, pattern := range []string{"*/case.json", heldOutDir + "/*/case.json"} {
		files, _ := fs.Glob(os.DirFS(root), pattern) // the patterns are valid
		for _, file := range files {
			b := &bug{name: path.Dir(file), dir: filepath.Join(root, path.Dir(file))}
			if err := b.load(); err != nil {
				return nil, fmt.Errorf("case %s: %w", b.name, err)
			}
			bugs = append(bugs, b)
		}
	}
	if len(bugs) == 0 {
		return nil, fmt.Errorf("expected cases in %s, found none; run from the repository root", root)
	}
	return bugs, nil
}

func (b *bug) load() error {
	if err := lab.ReadJSON(filepath.Join(b.dir, "case.json"), b); err != nil {
		return err
	}
	if b.Kind != hunted && b.Kind != chaos {
		return fmt.Errorf("expected kind hunt or chaos, found %q", b.Kind)
	}
	if slices.Contains([]string{b.Module, b.Buggy, b.Fixed, b.Package, b.Test, b.Link, b.Cause}, "") {
		return errors.New("module, buggy, fixed, package, test, link and cause are required")
	}
	if b.Failure == nil || b.Failure.MatchString("") {
		return errors.New("expected a failure pattern that does not match an empty message")
	}
	return b.loadResults()
}

func (b *bug) loadResults() error {
	b.results = map[column]map[version]*result{}
	if err := lab.ReadJSON(b.resultsFile(), &b.results); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (b *bug) resultsFile() string { return filepath.Join(b.dir, "results.json") }

func (b *bug) heldOut() bool { return path.Dir(b.name) == heldOutDir }

// moduleAt returns module@version.
func (b *bug) moduleAt(v version) string {
	if v == fixed {
		return b.Module + "@" + b.Fixed
	}
	return b.Module + "@" + b.Buggy
}

func (b *bug) tests(tags string) lab.Tests {
	return lab.Tests{Packages: []string{b.Package}, Tags: tags, Require: b.Require}
}

// record saves one result and keeps the others, including those that another run has saved since.
func (b *bug) record(col column, v version, r *result) error {
	if err := b.loadResults(); err != nil {
		return err
	}
	if b.results[col] == nil {
		b.results[col] = map[version]*result{}
	}
	b.results[col][v] = r
	return lab.WriteJSON(b.resultsFile(), b.results)
}
