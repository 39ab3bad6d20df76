package main

import (
	"encoding/json"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/passes"
)

// A unit is the part of a go command's request that we look at: one package, with the names of its files.
type unit struct {
	Dir, ImportPath           string
	ModulePath, ModuleVersion string   // both are empty for std
	VetxOnly                  bool     // a dependency, of which only facts are wanted
	IgnoredFiles              []string // excluded by build constraints
}

// forUnit chooses the analyzers for a request of the go command. That most packages are dependencies, and
// most of these of std, decides how long it takes.
func forUnit(args []string) []*analysis.Analyzer {
	file := args[len(args)-1]
	data, err := os.ReadFile(file)
	var u unit
	if err != nil || json.Unmarshal(data, &u) != nil || !u.VetxOnly {
		return passes.All() // also for -flags and -V
	}
	if u.ModulePath == "" && !passes.HasFacts(u.ImportPath) {
		return passes.Relay()
	}
	if u.takenForAll() && !slices.Contains(args, "-fix") {
		var all map[string]any
		if json.Unmarshal(data, &all) == nil {
			all["VetxOnly"] = false
			if data, err = json.Marshal(all); err == nil && os.WriteFile(file, data, 0o666) == nil {
				return passes.All()
			}
		}
	}
	return passes.Facts()
}

// takenForAll reports whether the go command will take the findings of a dependency, which are none, for those
// of the package when that is asked for later. Go 1.26 does, unless the package has tests in it.
func (u *unit) takenForAll() bool {
	if !strings.HasPrefix(runtime.Version(), "go1.26") || u.ModulePath == "" || u.ModuleVersion != "" {
		return false
	}
	tests, _ := filepath.Glob(filepath.Join(u.Dir, "*_test.go"))
	return !slices.ContainsFunc(tests, func(name string) bool {
		if first := filepath.Base(name)[0]; first == '_' || first == '.' || slices.Contains(u.IgnoredFiles, name) {
			return false
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.PackageClauseOnly)
		return err == nil && !strings.HasSuffix(f.Name.Name, "_test")
	})
}
