package programs

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/gocmd"
)

// wrapperFormat is part of the cache key of wrapper modules. Raise it when their contents change.
const wrapperFormat = 1

// moduleVersion finds a package in a published module. It is built in a wrapper: a module without
// packages, which requires the published one and repeats the directives of its go.mod. Wrappers are
// cached, so a second build needs no network even if the go.mod does not list all dependencies.
func (b *builder) moduleVersion(pkg, version string) (target, error) {
	if version != module.CanonicalVersion(version) { // a query, such as latest
		m, err := b.download(pkg, version)
		if err != nil {
			return target{}, err
		}
		version = m.Version
	}
	key := sha256.Sum256(fmt.Appendln(nil, wrapperFormat, pkg, version, os.Getenv("GOMODCACHE")))
	dir, err := gocmd.Cached(fmt.Sprintf("versions/%.12x", key), func(dir string) error {
		m, err := b.download(pkg, version)
		if err != nil {
			return err
		}
		if err := m.writeWrapper(dir); err != nil {
			return err
		}
		// Complete go.mod and go.sum before other processes can see them.
		g, err := b.command(source{dir: dir, wrapper: true}).list([]string{pkg}, "-deps")
		if err == nil {
			_, err = g.closure(pkg)
		}
		return err
	})
	return target{source{dir: dir, version: version, wrapper: true}, pkg}, err
}

// A download is the output of go mod download -json.
type download struct{ Path, Version, Dir, GoMod, Error string }

// download fetches the module that has a package.
func (b *builder) download(pkg, version string) (download, error) {
	var first error
	for name := pkg; name != "."; name = path.Dir(name) {
		var m download
		out, err := b.command(source{dir: b.temp}).run("mod", "download", "-json", name+"@"+version)
		if err = cmp.Or(err, json.Unmarshal(out, &m)); err == nil {
			return m, nil
		}
		if m.Error != "" {
			err = errors.New(m.Error)
		}
		first = cmp.Or(first, err)
	}
	return download{}, fmt.Errorf("cannot find a module with %s@%s: %w", pkg, version, first)
}

// writeWrapper writes the go.mod and go.sum of a wrapper module.
func (m download) writeWrapper(dir string) error {
	data, err := os.ReadFile(m.GoMod)
	if err != nil {
		return err
	}
	mod, err := modfile.Parse(m.GoMod, data, nil)
	if err != nil {
		return err
	}
	for _, r := range mod.Replace {
		if r.New.Version == "" { // a published module contains no other modules
			err = errors.Join(err, mod.DropReplace(r.Old.Path, r.Old.Version))
		}
	}
	if mod.Go == nil {
		err = errors.Join(err, mod.AddGoStmt("1.16")) // the go command's default
	}
	// The replacement holds the version even if a dependency requires a later one.
	err = errors.Join(err, mod.AddModuleStmt("dst.invalid/wrapper"), mod.AddRequire(m.Path, m.Version), mod.AddReplace(m.Path, "", m.Path, m.Version))
	mod.Cleanup()
	sums, _ := os.ReadFile(filepath.Join(m.Dir, "go.sum")) // optional
	return errors.Join(err, os.WriteFile(filepath.Join(dir, "go.mod"), modfile.Format(mod.Syntax), 0o666), os.WriteFile(filepath.Join(dir, "go.sum"), sums, 0o666))
}
