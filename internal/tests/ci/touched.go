package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A kind says how .ci/quick runs a target.
type kind string

const (
	full    kind = "full"    // a package, without -short
	short   kind = "short"   // a package, with -short
	plain   kind = "plain"   // a package, in the plain build
	script  kind = "script"  // one script of a package, as PACKAGE:NAME
	nested  kind = "module"  // a nested module
	omitted kind = "omitted" // a dependent package that does not run
)

// A target is something to test.
type target struct {
	kind kind
	name string
}

// maxDependents bounds the time after a change to a package that nearly every test links.
const maxDependents = 16

// everywhere are the tests that read the whole tree.
var everywhere = []string{"./internal/tests/layers", "./internal/tests/manual"}

const scriptDir = "testdata/script"

// printTouched reads the names of changed files, and prints a line with the kind and the name of each target.
func printTouched(r io.Reader, all bool) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	c := checkout{root: "."}
	if c.sim, err = load(c.root, simTags); err != nil {
		return err
	}
	if c.plain, err = load(c.root, ""); err != nil {
		return err
	}
	limit := maxDependents
	if all {
		limit = len(c.sim)
	}
	for _, t := range c.touched(strings.FieldsFunc(string(text), func(c rune) bool { return c == '\n' }), limit) {
		fmt.Println(t.kind, t.name)
	}
	return nil
}

// A checkout is a module with its two builds.
type checkout struct {
	root       string
	sim, plain graph
}

// touched returns the targets for changed files, which may have been deleted. Of the dependent
// packages, it selects up to limit, the nearest first.
func (c checkout) touched(files []string, limit int) (targets []target) {
	var changed, sources []string // the packages with any change, and with one that their importers see
	for _, file := range files {
		if !strings.HasSuffix(file, ".go") || inTestdata(file) {
			targets = append(targets, c.readers(file)...)
		}
		owner, isModule := c.owner(file)
		within := strings.TrimPrefix("./"+file, owner+"/")
		switch {
		case file == "go.mod" || file == "go.sum":
			for _, p := range c.sim {
				sources = append(sources, p.ImportPath)
			}
		case strings.HasSuffix(file, ".md") && !inTestdata(file):
		case isModule:
			targets = append(targets, target{nested, owner})
		case path.Dir(within) == scriptDir:
			if c.exists(file) {
				targets = append(targets, scriptTarget(owner, file))
			}
		case strings.HasSuffix(file, "_test.go") || inTestdata(within):
			changed = append(changed, owner)
		case owner == "." && path.Ext(within) != ".go": // such as .ci/run
		default:
			changed, sources = append(changed, owner), append(sources, owner)
		}
	}
	remaining := rest(c.sim, c.plain)
	for _, name := range changed {
		s, p := c.sim.find(name), c.plain.find(name)
		if c.exists(path.Join(name, scriptDir)) { // all scripts together take many minutes
			targets = append(targets, target{short, name})
		} else if p != nil && slices.Contains(remaining.inPlain, name) {
			if targets = append(targets, target{plain, name}); s != nil && !subset(s.files(), p.files()) {
				targets = append(targets, target{full, name})
			}
		} else if s != nil && s.hasTests() {
			targets = append(targets, target{full, name})
		}
	}
	targets = append(targets, c.dependents(sources, changed, limit)...)
	for _, name := range everywhere {
		if len(files) > 0 && c.sim.find(name) != nil {
			targets = append(targets, target{short, name})
		}
	}
	return normalize(targets)
}

// normalize sorts targets, and keeps only the most complete run of each package in simulation.
func normalize(targets []target) []target {
	set := map[target]bool{}
	for _, t := range targets {
		set[t] = true
	}
	maps.DeleteFunc(set, func(t target, _ bool) bool {
		return (t.kind == short || t.kind == omitted) && slices.Contains(targets, target{full, t.name}) ||
			t.kind == omitted && slices.Contains(targets, target{short, t.name})
	})
	return slices.SortedFunc(maps.Keys(set), func(a, b target) int { return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.name, b.name)) })
}

// dependents returns the packages other than changed whose tests link one of sources.
func (c checkout) dependents(sources, changed []string, limit int) (targets []target) {
	distance := map[string]int{}
	for _, p := range c.sim {
		if !p.hasTests() || slices.Contains(changed, p.ImportPath) {
			continue
		}
		linked := c.sim.distances(p)
		for _, name := range sources {
			if n, ok := linked[name]; ok {
				if old, seen := distance[p.ImportPath]; !seen || n < old {
					distance[p.ImportPath] = n
				}
			}
		}
	}
	names := slices.SortedFunc(maps.Keys(distance), func(a, b string) int { return cmp.Or(distance[a]-distance[b], cmp.Compare(a, b)) })
	for i, name := range names {
		if i < limit {
			targets = append(targets, target{short, name})
		} else {
			targets = append(targets, target{omitted, name})
		}
	}
	return targets
}

// owner returns the nearest package or nested module above a file. A module in testdata is data.
func (c checkout) owner(file string) (name string, isModule bool) {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if name = "./" + dir; c.sim.find(name) != nil || c.plain.find(name) != nil {
			return name, false
		} else if !inTestdata(dir) && c.exists(dir+"/go.mod") {
			return name, true
		}
	}
	return ".", false
}

// readers returns the tests and scripts that name a file by its path in the repository. A Go file
// in testdata is named by its directory.
func (c checkout) readers(file string) (targets []target) {
	if strings.HasSuffix(file, ".go") {
		file = path.Dir(file)
	}
	if !strings.Contains(file, "/") { // such as README.md, which would match too much
		return nil
	}
	for _, p := range c.sim {
		if !p.hasTests() {
			continue
		}
		if contains(p.Dir, p.testFiles(), file) {
			targets = append(targets, target{short, p.ImportPath})
		}
		scripts, _ := os.ReadDir(filepath.Join(p.Dir, scriptDir)) // most packages have none
		for _, s := range scripts {
			if contains(filepath.Join(p.Dir, scriptDir), []string{s.Name()}, file) {
				targets = append(targets, scriptTarget(p.ImportPath, s.Name()))
			}
		}
	}
	return targets
}

func scriptTarget(owner, file string) target {
	return target{script, owner + ":" + strings.TrimSuffix(path.Base(file), path.Ext(file))}
}

func (c checkout) exists(name string) bool {
	_, err := os.Stat(filepath.Join(c.root, name))
	return err == nil
}
