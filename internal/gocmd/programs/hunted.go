package programs

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd"
)

// HuntVariable names the file, written by [Encode], from which the linker takes the programs of a
// hunted test. It then ignores calls of dst.Main.
const HuntVariable = "DST_HUNT_PROGRAMS"

// A Spec describes a run of go build.
type Spec struct {
	Dir       string
	Patterns  []string
	Tags      []string
	NoCgo     bool
	Variables []string // of the linker's flag -X
	Values    []string // of the variables; only a native program contains them
}

// A Compiled is a main package that is ready to be linked into a hunted test.
type Compiled struct {
	Name    string // the same on every machine, and for all specs that give this program
	Command string // the default name of its file

	program *Program // nil if it is native
	build   linked.Build
}

// Native reports whether the program is an ordinary executable, as for dst.Executable.
func (c Compiled) Native() bool { return c.program == nil }

// A SourceError is one that go build would report too.
type SourceError string

func (e SourceError) Error() string { return string(e) }

// Compile builds the packages of a spec for the test that a go command builds. It returns the main
// packages, and the number of all that match.
func Compile(test *gocmd.Invocation, s Spec) (mains []Compiled, matched int, err error) {
	tags, err := gocmd.ProgramTags(test.Flags.Value("tags"), s.Tags)
	if err != nil {
		return nil, 0, err
	}
	parent := *test
	parent.Flags = append(slices.Clone(test.Flags), gocmd.Flag{Name: "tags", Value: tags})
	b, err := newBuilder(&parent)
	if err != nil {
		return nil, 0, err
	}
	defer b.close()
	b.profile, b.variables = b.testProfile(nil), map[string]string{}
	for i, value := range s.Values {
		b.variables[s.Variables[i]] = value
	}
	root, _ := importPath(s.Dir)
	if root == "" && b.test.work == "" {
		return nil, 0, SourceError("go: go.mod file not found in current directory or any parent directory")
	}
	from := b.test
	if root != "" {
		from = b.localSource(root)
	}
	g, err := b.match(from, s)
	if err != nil {
		return nil, 0, err
	}
	var libraries []string
	for _, path := range slices.Sorted(maps.Keys(g)) {
		if g[path].DepOnly {
			continue
		}
		t := target{source: from, path: path}
		if matched++; path == "command-line-arguments" {
			t.files = filesOf(s)
		}
		if g[path].Name != "main" {
			libraries = append(libraries, t.patterns()...)
			continue
		}
		c, err := b.compileHunted(t, g, s)
		if err != nil {
			return nil, 0, err
		}
		mains = append(mains, c)
	}
	return mains, matched, b.checkLibraries(from, libraries)
}

// filesOf returns the value of target.files for a spec that names files.
func filesOf(s Spec) string {
	var files []string
	for _, name := range s.Patterns {
		files = append(files, gocmd.Absolute(s.Dir, name))
	}
	return strings.Join(files, "\x00")
}

// match loads the packages of a spec and their dependencies, without compiling them.
func (b *builder) match(from source, s Spec) (graph, error) {
	c, err := b.ordinaryCommand(from)
	if err != nil {
		return nil, err
	}
	if c.dir, c.env = s.Dir, append(c.env, "PWD="+s.Dir); s.NoCgo {
		c.env = append(c.env, "CGO_ENABLED=0")
	}
	g, err := c.list(s.Patterns, "-deps")
	if err != nil {
		return nil, SourceError(err.Error())
	}
	return g, g.sourceError()
}

// sourceError returns the errors of the packages, or nil.
func (g graph) sourceError() error {
	var list []*listedPackage
	for _, path := range slices.Sorted(maps.Keys(g)) {
		list = append(list, g[path])
	}
	if problems := rootProblems(list); problems != nil {
		return SourceError(strings.Join(problems, "\n"))
	}
	return nil
}

// checkLibraries compiles packages that are not programs, for their errors.
func (b *builder) checkLibraries(from source, patterns []string) error {
	if len(patterns) == 0 {
		return nil
	}
	g, err := b.compile(from, patterns)
	return cmp.Or(err, g.sourceError())
}

// compileHunted compiles one main package of a spec, whose packages are in g.
func (b *builder) compileHunted(t target, g graph, s Spec) (Compiled, error) {
	native, pure, err := b.chooseCgo(t, g, s)
	if err != nil {
		return Compiled{}, err
	}
	c := Compiled{Command: (&linked.Program{Path: t.path}).Command(), build: linked.Build{Path: t.path}}
	var files []string
	if t.files != "" {
		for _, file := range t.patterns() {
			files = append(files, relative(t.source.dir, file))
		}
		c.Command = strings.TrimSuffix(filepath.Base(files[0]), ".go")
	}
	c.Name = fmt.Sprintf("%s %q in %s, tags %q, pure %t, setting %q", t.path, files, relative(b.test.dir, t.source.dir), s.Tags, s.NoCgo, s.Variables)
	if native {
		content, err := b.executable(t)
		c.Name += fmt.Sprintf(" to %q", s.Values)
		c.build.Digest, c.build.Content = fmt.Sprintf("%.8x", sha256.Sum256(content)), string(content)
		return c, err
	}
	command, err := b.buildCommand(t.source)
	if err != nil {
		return c, err
	}
	if pure {
		command.env = append(command.env, "CGO_ENABLED=0")
	}
	if g, err = command.list(t.patterns(), "-deps", "-export"); err != nil || g.sourceError() != nil {
		return c, cmp.Or(err, g.sourceError())
	}
	p, err := g.program(t)
	p.Variables = s.Variables
	c.program, c.build.Digest = &p, b.digest(g, t)
	return c, err
}

// chooseCgo decides whether a program has to be native, or else to be compiled without cgo.
func (b *builder) chooseCgo(t target, g graph, s Spec) (native, pure bool, err error) {
	race := b.parent.Flags.Value("race") == "true" // which needs cgo
	if s.NoCgo && !race {
		return false, true, nil
	}
	if !s.NoCgo && !slices.ContainsFunc(append([]string{t.path}, g[t.path].Deps...), func(path string) bool {
		return g[path] != nil && !g[path].Standard && len(g[path].CgoFiles) > 0
	}) {
		return false, false, nil
	}
	use, err := b.cgoUse(t)
	switch {
	case err != nil || use.Package == "":
		return false, false, err
	case !use.Needed && !race:
		return false, true, nil
	case s.NoCgo:
		return false, false, errors.New("a hunt with -race cannot build package " + use.Package + " without cgo")
	case runtime.GOARCH != "amd64":
		return false, false, errors.New("package " + use.Package + " uses cgo, which a hunt can run only on linux/amd64")
	}
	return true, false, nil
}

// Encode returns the content of the file that [HuntVariable] names.
func Encode(list []Compiled) ([]byte, error) {
	var r Response
	var builds []linked.Build
	for _, c := range list {
		c.build.Names = []string{c.Name}
		if builds = append(builds, c.build); c.program != nil {
			p := *c.program
			p.Names = c.build.Names
			r.Programs = append(r.Programs, p)
		}
	}
	r.Bundle = linked.Bundle(builds)
	return json.Marshal(r)
}
