package programs

import (
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/gocmd"
)

// Sources are the Go files of a package.
type Sources struct {
	Path   string // the import path
	Module string
	Dir    string
	Files  []string // in Dir
}

// FindSources returns the package with a name, as [Find] interprets it, and its dependencies outside
// the standard library, sorted by path. It compiles nothing.
func FindSources(parent *gocmd.Invocation, name string) (list []Sources, err error) {
	b, err := newBuilder(parent)
	if err != nil {
		return nil, err
	}
	defer b.close()
	t, err := b.resolve(Call{Name: name, dir: parent.Dir})
	if err != nil {
		return nil, err
	}
	c, err := b.ordinaryCommand(t.source)
	if err != nil {
		return nil, err
	}
	g, err := c.list([]string{t.path}, "-deps")
	for _, path := range slices.Sorted(maps.Keys(g)) {
		if p := g[path]; p.Module != nil {
			list = append(list, Sources{path, p.Module.Path, p.Dir, slices.Concat(p.GoFiles, p.CgoFiles)})
		}
	}
	return list, err
}
