package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/probing"
)

// A graph holds the output of go list by import path.
type graph map[string]*listedPackage

type listedPackage struct {
	ImportPath, Name, Dir  string
	Export, DefaultGODEBUG string
	BuildID                string
	GoFiles, CgoFiles      []string
	CXXFiles, SwigCXXFiles []string
	CFiles, HFiles, SFiles []string
	SysoFiles, EmbedFiles  []string
	Standard, DepOnly      bool
	Deps                   []string
	Module                 *listedModule
	Error                  *struct{ Pos, Err string }

	covered bool
	swapped bool // it was listed with swapped imports, so its module need not require dst
	asserts bool // dst has added the tag of the Antithesis SDK
}

type listedModule struct {
	Path, Version, Sum string
	GoVersion, GoMod   string
	Main               bool
	Replace            *listedModule
}

// list runs go list. Packages that fail to load or compile are part of the result.
func (c *goCommand) list(paths []string, flags ...string) (graph, error) {
	const fields = "-json=ImportPath,Name,Dir,Export,DefaultGODEBUG,BuildID,GoFiles,CgoFiles,CXXFiles,SwigCXXFiles,Standard,DepOnly,Deps,Module,Error"
	list, err := gocmd.Decode[*listedPackage](c.run(slices.Concat([]string{"list", "-e", fields}, c.flags, flags, []string{"--"}, paths)...))
	if err != nil {
		return nil, err
	}
	g := graph{}
	for _, p := range list {
		g[p.ImportPath] = p
	}
	return g, nil
}

// find looks up one package. If it does not exist, the result has no Name.
func (b *builder) find(s source, pkg string) (*listedPackage, error) {
	c, err := b.buildCommand(s)
	if err != nil {
		return nil, err
	}
	g, err := c.list([]string{pkg}, "-find")
	if paths := slices.Sorted(maps.Keys(g)); len(paths) == 1 {
		return g[paths[0]], nil
	}
	return new(listedPackage), err
}

// load returns the packages of a program without compiling them.
func (b *builder) load(t target) ([]*listedPackage, error) {
	c, err := b.buildCommand(t.source)
	if err != nil {
		return nil, err
	}
	g, err := c.list(t.patterns(), "-deps")
	if err != nil {
		return nil, err
	}
	return g.closure(t)
}

// simulator reports whether p is one of dst's libraries.
func (p *listedPackage) simulator() bool { return p.Name != "main" && gocmd.InSimulator(p.ImportPath) }

// missingSimulator reports whether p is one of dst's libraries, and the build cannot find it.
func (p *listedPackage) missingSimulator() bool { return p.simulator() && p.Dir == "" }

func (p *listedPackage) shared() bool { return p.Standard && p.Name != "main" || p.simulator() }

// closure returns the dependencies of a main package and then the package, or their errors.
func (g graph) closure(t target) ([]*listedPackage, error) {
	path := t.path
	main := g[path]
	switch {
	case main == nil:
		return nil, fmt.Errorf("expected a main package, found no package %s; check the name", path)
	case main.Name == "" && main.Error != nil:
		return nil, fmt.Errorf("expected a main package, found none: %s", main.Error.Err)
	case main.Name != "main":
		return nil, fmt.Errorf("expected a main package, found package %s in %s; name the directory that has func main", main.Name, main.Dir)
	}
	var list []*listedPackage
	for _, dep := range main.Deps {
		if p := g[dep]; p != nil && p != main && dep != "unsafe" {
			list = append(list, p)
		}
	}
	list = append(list, main)
	if i := slices.IndexFunc(list, (*listedPackage).missingSimulator); i >= 0 && !main.swapped && !t.source.requiresSimulator() {
		return nil, fmt.Errorf("%s imports %s, but the module in %s does not require dst; run go get %s there\n"+
			"if the import is from dstrewrite swap -w, you can undo it with -u, and build with the tag %s instead",
			path, list[i].ImportPath, t.source.dir, gocmd.Module, linked.SwapTag)
	}
	if problems := rootProblems(list); problems != nil {
		where := " in " + t.source.dir // file names in the errors are relative to it
		if t.source.wraps != "" {
			where = ""
		}
		return nil, fmt.Errorf("cannot build %s%s:\n%s", path, where, strings.Join(problems, "\n"))
	}
	return list, nil
}

// rootProblems returns the errors of packages, except those that follow from a broken dependency.
func rootProblems(list []*listedPackage) (problems []string) {
	broken := slices.DeleteFunc(slices.Clone(list), func(p *listedPackage) bool { return p.Error == nil })
	for _, p := range broken {
		causes := func(dep *listedPackage) bool { // in an import cycle, neither is the cause
			return slices.Contains(p.Deps, dep.ImportPath) && !slices.Contains(dep.Deps, p.ImportPath)
		}
		if !slices.ContainsFunc(broken, causes) {
			problems = append(problems, p.problem())
		}
	}
	return problems
}

// problem returns the package's error as go build prints it.
func (p *listedPackage) problem() string {
	if p.missingSimulator() && p.swapped {
		return fmt.Sprintf("cannot load the drop-in package %s: %s", p.ImportPath, p.Error.Err)
	}
	if p.missingSimulator() {
		return fmt.Sprintf("expected %s in the test's copy of dst, found none; if the test's module is vendored, import the package in a test and run go mod vendor", p.ImportPath)
	}
	return strings.TrimSpace(strings.TrimPrefix(p.Error.Pos+": "+p.Error.Err, ": "))
}

// program describes a compiled target to the linker.
func (g graph) program(t target) (Program, error) {
	list, err := g.closure(t)
	if err != nil {
		return Program{}, err
	}
	if m := g[t.path].Module; t.source.version != "" && m != nil && m.Path == gocmd.Module && slices.ContainsFunc(list, (*listedPackage).simulator) {
		return Program{}, errors.New("expected one version of the simulator, found a program that is part of another; remove the @version")
	}
	program := Program{Path: t.path, GODEBUG: g[t.path].DefaultGODEBUG, BuildInfo: buildInfo(g[t.path], list).String()}
	for _, p := range list {
		program.Packages = append(program.Packages, Package{Path: p.ImportPath, Archive: p.Export, Shared: p.shared()})
		if p.covered {
			program.Covered = append(program.Covered, p.ImportPath)
		}
	}
	program.Packages[len(list)-1].Path = "main"
	return program, nil
}

// buildInfo returns the modules of a program. A program may log them, so they leave out all that
// depends on the machine: build settings and the directories that replace modules.
func buildInfo(main *listedPackage, closure []*listedPackage) *debug.BuildInfo {
	info := &debug.BuildInfo{Path: main.ImportPath}
	if m := main.Module; m != nil {
		info.Main = *m.info()
		if r := info.Main.Replace; r != nil && r.Path == m.Path { // pinned by a wrapper module
			info.Main = *r
		}
	}
	if main.asserts { // for dst.Antithesis, which reports an SDK that is turned off
		info.Settings = []debug.BuildSetting{{Key: "-tags", Value: probing.AntithesisTag}}
	}
	seen := map[string]bool{info.Main.Path: true}
	for _, p := range closure {
		if m := p.Module; m != nil && !seen[m.Path] {
			seen[m.Path] = true
			info.Deps = append(info.Deps, m.info())
		}
	}
	slices.SortFunc(info.Deps, func(x, y *debug.Module) int { return cmp.Compare(x.Path, y.Path) })
	return info
}

func (m *listedModule) info() *debug.Module {
	info := &debug.Module{Path: m.Path, Version: cmp.Or(m.Version, "(devel)"), Sum: m.Sum}
	if m.Replace != nil && m.Replace.Version != "" {
		info.Replace = m.Replace.info()
	}
	return info
}
