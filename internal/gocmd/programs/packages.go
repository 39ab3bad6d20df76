package programs

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// Sources are the Go files of a package.
type Sources struct {
	Path   string // the import path
	Module string
	Dir    string
	Files  []string // in Dir

	Inputs []string // the paths of all files that the build reads, including go.mod
}

// ErrDownload is the error of [FindSources] for a dependency that the go command cannot fetch.
var ErrDownload = errors.New("cannot download a module")

// FindSources returns the package with a name, as [Find] interprets it, and its dependencies outside
// the standard library, sorted by path. The runner selects the build tags. FindSources compiles
// nothing. If a package does not load, it returns the list with an error.
func FindSources(parent *gocmd.Invocation, name string, runner Func) (list []Sources, err error) {
	b, err := newBuilder(parent)
	if err != nil {
		return nil, err
	}
	defer b.close()
	t, err := b.resolve(Call{Name: name, dir: parent.Dir})
	if err != nil {
		return nil, err
	}
	command := b.buildCommand
	if runner == Executable {
		command = b.ordinaryCommand
	}
	c, err := command(t.source)
	if err != nil {
		return nil, err
	}
	g, err := c.list([]string{t.path}, "-deps", "-json=CFiles,HFiles,SFiles,SysoFiles,EmbedFiles")
	if err != nil {
		return nil, err
	}
	for _, path := range slices.Sorted(maps.Keys(g)) {
		p := g[path]
		if p.unavailable() {
			return nil, fmt.Errorf("%w: expected the source of %s, found none: %s\ncheck go.mod, GOPROXY and GOPRIVATE, and run go mod download in %s",
				ErrDownload, path, p.problem(), t.source.dir)
		}
		if p.Module != nil {
			list = append(list, Sources{path, p.Module.Path, p.Dir, slices.Concat(p.GoFiles, p.CgoFiles), p.inputs()})
		}
	}
	return list, g.sourceError()
}

// unavailable reports whether the download of p's module has failed. The go command has no code for
// that, so this excludes its other reasons for a missing package, which the build reports or fixes.
func (p *listedPackage) unavailable() bool {
	if p.Error == nil || p.Dir != "" {
		return false
	}
	others := []string{"missing go.sum entry", "no required module", "is not in std", "import lookup disabled", "import path", "ambiguous import", "replace"}
	return !slices.ContainsFunc(others, func(reason string) bool { return strings.Contains(p.Error.Err, reason) })
}

func (p *listedPackage) inputs() []string {
	paths := []string{p.Module.GoMod}
	names := slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles, p.EmbedFiles)
	for _, name := range names {
		paths = append(paths, filepath.Join(p.Dir, name))
	}
	return paths
}
