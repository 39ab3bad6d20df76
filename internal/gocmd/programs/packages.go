package programs

import (
	"maps"
	"path/filepath"
	"slices"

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
		if p := g[path]; p.Module != nil {
			list = append(list, Sources{path, p.Module.Path, p.Dir, slices.Concat(p.GoFiles, p.CgoFiles), p.inputs()})
		}
	}
	return list, g.sourceError()
}

func (p *listedPackage) inputs() []string {
	paths := []string{p.Module.GoMod}
	names := slices.Concat(p.GoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.HFiles, p.SFiles, p.SysoFiles, p.EmbedFiles)
	for _, name := range names {
		paths = append(paths, filepath.Join(p.Dir, name))
	}
	return paths
}
