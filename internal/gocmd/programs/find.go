package programs

import (
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// A Location is where the source of a program is.
type Location struct {
	Path      string // the import path
	Dir       string // in a cache if Version is set
	Module    string // the module's path
	ModuleDir string
	Version   string // an exact module version or a commit hash; "" if the name has no version
}

// Find returns the main package that name means to dst.Main in a file in parent.Dir.
// It compiles nothing.
func Find(parent *gocmd.Invocation, name string) (Location, error) {
	b, err := newBuilder(parent)
	if err != nil {
		return Location{}, err
	}
	defer b.close()
	t, err := b.resolve(Call{Name: name, dir: parent.Dir})
	if err != nil {
		return Location{}, err
	}
	p, err := b.find(t.source, t.path)
	if err != nil {
		return Location{}, err
	}
	if _, err := (graph{t.path: p}).closure(t); err != nil {
		return Location{}, err
	}
	location := Location{Path: t.path, Dir: p.Dir, Version: t.source.version}
	if m := p.Module; m != nil {
		location.Module, location.ModuleDir = m.Path, strings.TrimSuffix(p.Dir, strings.TrimPrefix(t.path, m.Path))
	}
	return location, nil
}
