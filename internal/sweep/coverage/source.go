package coverage

import (
	"errors"
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

// Probes that no seed has reached have left no trace, so they are looked for in the source:
// that of the package under test, which tests run next to, and of all packages of its module
// that it imports, directly or indirectly.

// sitesInSource reads the source once.
var sitesInSource = sync.OnceValue(func() *sourceReader { return readSites(testbin.Dir) })

func readSites(dir string) *sourceReader { return readModule(dir, true) }

// programSites reads the source of a program of dst.Main.
func programSites(p *linked.Program) *sourceReader {
	if dir := p.Dir(); filepath.IsAbs(dir) {
		return readModule(dir, false)
	}
	return &sourceReader{problem: "the directory of " + p.Path + " is unknown; build without -trimpath"}
}

// readModule reads the package in dir, with or without its tests, and its imports from the same module.
func readModule(dir string, tests bool) *sourceReader {
	r := &sourceReader{seen: map[string]bool{}}
	if r.root, r.module, r.problem = findModule(dir); r.root != "" {
		r.read(dir, tests)
	}
	return r
}

// findModule returns the directory and path of the module that holds dir. Root is "" if there is none.
func findModule(dir string) (root, module, problem string) {
	for root = dir; ; root = filepath.Dir(root) {
		data, err := os.ReadFile(filepath.Join(root, "go.mod"))
		if errors.Is(err, fs.ErrNotExist) {
			if filepath.Dir(root) == root {
				return "", "", "there is no go.mod above " + dir + ", where the test runs; run it in the directory of its package, as go test does"
			}
			continue
		}
		if err == nil {
			data, err = text.Normalize(data)
		}
		if err != nil {
			problem = err.Error()
		} else if module = modulePath(string(data)); module == "" {
			problem = "expected a module directive in " + filepath.Join(root, "go.mod")
		}
		return root, module, problem
	}
}

// modulePath returns the path that a go.mod gives its module.
func modulePath(gomod string) string {
	for line := range strings.Lines(gomod) {
		line, _, _ = strings.Cut(line, "//")
		if words := strings.Fields(line); len(words) == 2 && words[0] == "module" {
			return strings.Trim(words[1], "(\"`")
		}
	}
	return ""
}

type sourceReader struct {
	root, module string
	seen         map[string]bool  // directories
	sites        []sourceSite     // outside of test files
	tested       []*sourcePackage // the package under test and its external tests, if they have probes
	problem      string
}

// sitesOf returns the probes that a test with the given stack is expected to cover.
func (r *sourceReader) sitesOf(stack []event.Frame) []sourceSite {
	sites := slices.Clone(r.sites)
	for _, frame := range stack {
		for _, p := range r.tested {
			sites = append(sites, p.testSites(frame)...)
		}
	}
	return sites
}

// read reads a package, and those of the module that it imports; with tests, also what its
// tests import.
func (r *sourceReader) read(dir string, tests bool) {
	if r.seen[dir] {
		return
	}
	r.seen[dir] = true
	files, err := os.ReadDir(dir)
	if err != nil {
		r.problem = err.Error()
		return
	}
	packages := map[string][]string{} // files by package name
	var probed []string               // names of the packages that import probes
	for _, f := range files {
		name := f.Name()
		test := strings.HasSuffix(name, "_test.go")
		if f.IsDir() || test && !tests || !builtHere(name) {
			continue
		}
		tree, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.ImportsOnly|parser.ParseComments)
		if err != nil {
			r.problem = err.Error()
			continue
		}
		if !constrained(tree) {
			continue
		}
		pkg := tree.Name.Name
		packages[pkg] = append(packages[pkg], filepath.Join(dir, name))
		for _, spec := range tree.Imports {
			path := importPath(spec)
			if probeFuncs[path] != nil && !slices.Contains(probed, pkg) {
				probed = append(probed, pkg)
			}
			if below, ok := strings.CutPrefix(path, r.module); ok && (below == "" || below[0] == '/') {
				r.read(filepath.Join(r.root, filepath.FromSlash(below)), false)
			}
		}
	}
	if tests && len(packages) == 0 && r.problem == "" {
		r.problem = "there are no Go files in " + dir + "; run the test in the directory of its package"
	}
	for _, pkg := range probed {
		r.parse(packages[pkg], tests)
	}
}

// parse finds the probes in the files of one package.
func (r *sourceReader) parse(files []string, tests bool) {
	p := &sourcePackage{fset: token.NewFileSet()}
	for _, file := range files {
		tree, err := parser.ParseFile(p.fset, file, nil, 0)
		if err != nil {
			r.problem = err.Error()
			continue
		}
		p.files = append(p.files, tree)
	}
	r.sites = append(r.sites, p.programSites()...)
	if tests {
		r.tested = append(r.tested, p)
	}
}

// platformSuffix matches the end of a file name, with the system and architecture that it requires.
var platformSuffix = regexp.MustCompile(
	`(?:_(aix|android|darwin|dragonfly|freebsd|illumos|ios|js|linux|netbsd|openbsd|plan9|solaris|wasip1|windows))?` +
		`(?:_(386|amd64|arm|arm64|loong64|mips|mips64|mips64le|mipsle|ppc64|ppc64le|riscv64|s390x|wasm))?(?:_test)?\.go$`)

// builtHere reports whether name is that of a Go file in builds for this machine.
func builtHere(name string) bool {
	m := platformSuffix.FindStringSubmatch(name)
	return m != nil && name[0] != '_' && name[0] != '.' &&
		(m[1] == "" || m[1] == runtime.GOOS) && (m[2] == "" || m[2] == runtime.GOARCH)
}

// constrained reports whether a file is part of simulation builds, by its //go:build line.
func constrained(tree *ast.File) bool {
	for _, group := range tree.Comments {
		for _, c := range group.List {
			if c.Pos() > tree.Package || !constraint.IsGoBuild(c.Text) {
				continue
			}
			expr, err := constraint.Parse(c.Text)
			return err != nil || expr.Eval(func(tag string) bool {
				switch tag {
				case "dst", "dstsim", "netgo", "osusergo", "unix", "gc", runtime.GOOS, runtime.GOARCH:
					return true
				case "race":
					return testbin.BuildSetting("-race") == "true"
				case "cgo":
					return testbin.BuildSetting("CGO_ENABLED") == "1"
				}
				return strings.HasPrefix(tag, "go1.") || slices.Contains(strings.Split(testbin.BuildSetting("-tags"), ","), tag)
			})
		}
	}
	return true
}
