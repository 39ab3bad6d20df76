package programs

import (
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/dstkit/dst/internal/gocmd"
)

// A CgoUse says how a program depends on cgo, outside the standard library.
type CgoUse struct {
	Package string // that calls C, or "" if none does
	Needed  bool   // it has no replacement in Go
}

// FindCgo returns how the main package with a name, as [Find] interprets it, depends on cgo.
// It compiles nothing.
func FindCgo(parent *gocmd.Invocation, name string) (CgoUse, error) {
	b, err := newBuilder(parent)
	if err != nil {
		return CgoUse{}, err
	}
	defer b.close()
	t, err := b.resolve(Call{Name: name, dir: parent.Dir})
	if err != nil {
		return CgoUse{}, err
	}
	return b.cgoUse(t)
}

// cgoUse compares a program's files with and without cgo.
func (b *builder) cgoUse(t target) (use CgoUse, err error) {
	c, err := b.ordinaryCommand(t.source)
	if err != nil {
		return use, err
	}
	with, err := c.list(t.patterns(), "-deps")
	if err != nil {
		return use, err
	}
	c.env = append(c.env, "CGO_ENABLED=0")
	without, err := c.list(t.patterns(), "-deps")
	if err != nil {
		return use, err
	}
	for _, path := range slices.Sorted(maps.Keys(with)) {
		if p := with[path]; !p.Standard && len(p.CgoFiles) > 0 {
			if use.Package = path; without[path] != nil && !without[path].replaces(p) {
				return CgoUse{path, true}, nil
			}
		}
	}
	return use, nil
}

// replaces reports whether p, a package without cgo, has files that do the work of C in original.
func (p *listedPackage) replaces(original *listedPackage) bool {
	added := slices.DeleteFunc(slices.Clone(p.GoFiles), func(name string) bool { return slices.Contains(original.GoFiles, name) })
	return len(added) > 0 && !slices.ContainsFunc(added, func(name string) bool { return isStub(filepath.Join(p.Dir, name)) })
}

var mentionsCgo = regexp.MustCompile(`(?i)\bcgo(\b|_enabled)`)

// isStub reports whether a Go file has a string that mentions cgo, as the error of a stub does.
func isStub(file string) bool {
	source, _ := os.ReadFile(file) // the build reports errors
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for _, tok, text := s.Scan(); tok != token.EOF; _, tok, text = s.Scan() {
		if tok == token.STRING && mentionsCgo.MatchString(text) {
			return true
		}
	}
	return false
}

// explainCgo adds advice to the build error of a call of dst.Main, if the program needs cgo.
func (b *builder) explainCgo(err error, t target, c Call) error {
	if use, _ := b.cgoUse(t); use.Needed {
		return fmt.Errorf("%w\npackage %s needs cgo, which dst.Main cannot simulate; use dst.Executable(%q)", err, use.Package, c.Name)
	}
	return err
}
