package main

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const suiteFile = "suite.json"

// A server is a value of dst hunt's flag -with.
type server string

// A suite is a case of the benchmark.
type suite struct {
	Module   string   `json:"module"`  // module@version
	Service  bool     `json:"service"` // an application, not a library
	Packages []string `json:"packages"`
	Env      []string `json:"env"`
	Tags     string   `json:"tags"`
	Flags    []string `json:"flags"` // of go test

	// Servers maps each server that the tests dial to the SQL that prepares a real one. A hunt gets
	// only the server's name.
	Servers map[server]string `json:"servers"`
	Program string            `json:"program"` // a main package that the tests expect to be running

	Docker string   `json:"docker"` // the client and the images, if the tests start containers
	Skips  []string `json:"skips"`  // with Docker: the tests that always skip

	lab.Case
	results results
}

// A test is a top-level test, as "import/path.TestName" without the module's path.
type test string

// results are the recorded measurements of a suite.
type results struct {
	Baseline []test   `json:"baseline"` // the tests that pass against real servers
	First    *outcome `json:"first,omitempty"`
	Last     *outcome `json:"last,omitempty"`
}

func loadSuite(c lab.Case) (*suite, error) {
	s := &suite{Case: c}
	if err := lab.ReadJSON(filepath.Join(c.Path, suiteFile), s); err != nil {
		return nil, err
	}
	if !strings.Contains(s.Module, "@") || len(s.Packages) == 0 || (s.Docker == "") == (len(s.Servers) == 0) {
		return nil, errors.New("expected a module with a version, packages, and either servers or docker")
	}
	return s, lab.ReadResults(s.ResultsFile(), &s.results)
}

// test returns the name under which a package's test is recorded.
func (s *suite) test(importPath, name string) test {
	module, _, _ := strings.Cut(s.Module, "@")
	return test(strings.TrimLeft(strings.TrimPrefix(importPath, module)+"."+name, "/."))
}

// with returns the values of -with.
func (s *suite) with() (list []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Servers)) {
		list = append(list, string(name))
	}
	if s.Program != "" {
		list = append(list, s.Program)
	}
	return list
}
