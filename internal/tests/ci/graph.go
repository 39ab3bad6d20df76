package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

const simTags = "dst,dstsim,netgo,osusergo"

// relative returns a package of this repository as a directory, such as ./sched.
func relative(importPath string) string {
	if gocmd.Within(importPath, gocmd.Module) {
		return "." + strings.TrimPrefix(importPath, gocmd.Module)
	}
	return importPath
}

// A pkg is a package as go list describes it, with [relative] import paths.
type pkg struct {
	ImportPath, Dir                    string
	Standard                           bool
	GoFiles, CgoFiles                  []string
	TestGoFiles, XTestGoFiles          []string
	Imports, TestImports, XTestImports []string
}

func (p *pkg) testFiles() []string   { return slices.Concat(p.TestGoFiles, p.XTestGoFiles) }
func (p *pkg) files() []string       { return slices.Concat(p.GoFiles, p.CgoFiles, p.testFiles()) }
func (p *pkg) testImports() []string { return slices.Concat(p.TestImports, p.XTestImports) }

// hasTests reports whether go test ./... finds tests in the package.
func (p *pkg) hasTests() bool {
	return strings.HasPrefix(p.ImportPath, ".") && !inTestdata(p.ImportPath) && len(p.testFiles()) > 0
}

func inTestdata(name string) bool { return slices.Contains(strings.Split(name, "/"), "testdata") }

// A graph holds a build of the module's packages, and what they and their tests import from
// outside the standard library. It is sorted by import path.
type graph []*pkg

func load(dir, tags string) (g graph, err error) {
	cmd := exec.Command("go", "list", "-e", "-deps", "-test", "-json", "-tags="+tags, "./...")
	cmd.Dir = dir
	listed, err := gocmd.Decode[*pkg](gocmd.Output(cmd))
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for _, p := range listed {
		// A package that only a test imports may be listed only as "p [q.test]".
		clean := func(name string) string { name, _, _ = strings.Cut(name, " "); return relative(name) }
		p.ImportPath = clean(p.ImportPath)
		if p.Standard || strings.HasSuffix(p.ImportPath, ".test") || strings.HasSuffix(p.ImportPath, "_test") || g.find(p.ImportPath) != nil {
			continue
		}
		for _, imports := range [][]string{p.Imports, p.TestImports, p.XTestImports} {
			for i, name := range imports {
				imports[i] = clean(name)
			}
		}
		g = append(g, p)
	}
	slices.SortFunc(g, func(a, b *pkg) int { return strings.Compare(a.ImportPath, b.ImportPath) })
	return g, nil
}

// find returns the package with an import path, or nil.
func (g graph) find(importPath string) *pkg {
	if i := slices.IndexFunc(g, func(p *pkg) bool { return p.ImportPath == importPath }); i >= 0 {
		return g[i]
	}
	return nil
}

// distances returns the packages in p's test binary, with the number of imports that lead to each.
func (g graph) distances(p *pkg) map[string]int {
	found := map[string]int{p.ImportPath: 0}
	for n, ring := 1, slices.Concat(p.Imports, p.testImports()); len(ring) > 0; n++ {
		var next []string
		for _, name := range ring {
			if _, seen := found[name]; !seen {
				if q := g.find(name); q != nil {
					found[name], next = n, append(next, q.Imports...)
				}
			}
		}
		ring = next
	}
	return found
}

// contains reports whether one of the files in dir has the text.
func contains(dir string, files []string, text string) bool {
	return slices.ContainsFunc(files, func(name string) bool {
		data, _ := os.ReadFile(filepath.Join(dir, name)) // go test reports a file that cannot be read
		return bytes.Contains(data, []byte(text))
	})
}
