package main

import (
	"errors"
	"fmt"
	"path/filepath"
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

// A bug is a case of the benchmark. Its Failure matches the reported one, in either version.
type bug struct {
	lab.Subject
	Kind    kind     `json:"kind"`
	Require []string `json:"require"` // for a hunt: module@version, for dependencies that go.mod does not pin
	Omit    []string `json:"omit"`    // files of other tests that no longer compile
	Flags   []string `json:"flags"`   // of dst hunt, for the servers that the test needs
	Link    string   `json:"link"`
	Cause   string   `json:"cause"`

	lab.Case
	results map[column]map[version]*result
}

func loadBugs(root string) ([]*bug, error) { return lab.LoadCases(root, "case.json", loadBug) }

func loadBug(c lab.Case) (*bug, error) {
	b := &bug{Case: c, Subject: lab.Subject{Dir: c.Path}}
	switch err := lab.ReadJSON(filepath.Join(c.Path, "case.json"), b); {
	case err != nil:
		return nil, err
	case b.Kind != hunted && b.Kind != chaos:
		return nil, fmt.Errorf("expected kind hunt or chaos, found %q", b.Kind)
	case slices.Contains([]string{b.Module, b.Buggy, b.Fixed, b.Package, b.Test, b.Link, b.Cause}, ""):
		return nil, errors.New("module, buggy, fixed, package, test, link and cause are required")
	case b.Failure == nil || b.Failure.MatchString(""):
		return nil, errors.New("expected a failure pattern that does not match an empty message")
	}
	return b, b.loadResults()
}

func (b *bug) loadResults() error {
	b.results = map[column]map[version]*result{}
	return lab.ReadResults(b.ResultsFile(), &b.results)
}

// moduleAt returns module@version.
func (b *bug) moduleAt(v version) string {
	if v == fixed {
		return b.Module + "@" + b.Fixed
	}
	return b.Module + "@" + b.Buggy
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
	return lab.WriteJSON(b.ResultsFile(), b.results)
}
