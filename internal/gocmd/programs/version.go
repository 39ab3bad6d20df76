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
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd/modcopy"
)

// wrapperFormat is part of the cache key of wrapper modules. Raise it when their contents change.
const wrapperFormat = 2

const wrapperPath = "dst.invalid/wrapper"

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
	key := sha256.Sum256(fmt.Appendln(nil, wrapperFormat, pkg, version, b.parent.ModCache))
	dir, err := cache.Fill(cache.Versions, fmt.Sprintf("%.12x", key), func(dir string) error {
		m, err := b.download(pkg, version)
		if err != nil {
			return err
		}
		if err := m.writeWrapper(dir); err != nil {
			return err
		}
		// Complete go.mod and go.sum before other processes can see them.
		_, err = b.load(target{source: source{dir: dir, wraps: pkg}, path: pkg})
		return err
	})
	return target{source: source{dir: dir, version: version, wraps: pkg}, path: pkg}, err
}

// A download is the output of go mod download -json.
type download struct{ Path, Version, Dir, GoMod, Error string }

// download fetches the module with the longest path that has a package.
func (b *builder) download(pkg, version string) (download, error) {
	// TMPDIR may lie in a module, whose go.sum would be updated.
	if err := os.WriteFile(filepath.Join(b.temp, "go.mod"), []byte("module "+wrapperPath+"\n"), 0o666); err != nil {
		return download{}, err
	}
	var noPackage error
	var attempts []string
	for name := pkg; name != "."; name = path.Dir(name) {
		var m download
		out, err := b.command(source{dir: b.temp}).run("mod", "download", "-json", name+"@"+version)
		switch err = cmp.Or(err, json.Unmarshal(out, &m)); {
		case strings.Contains(m.Error, needsNewerGo):
			return m, explainGoVersion(errors.New(m.Error))
		case err != nil:
			attempts = append(attempts, cmp.Or(m.Error, err.Error()))
		case hasGoFiles(filepath.Join(m.Dir, pkg[len(name):])):
			return m, nil
		case noPackage == nil:
			noPackage = fmt.Errorf("expected a main package, found no package %s in module %s@%s; check its path in that version", pkg, m.Path, m.Version)
		}
	}
	return download{}, cmp.Or(noPackage, fmt.Errorf("expected a module with %s at version %s, found none; check the path and the version (go list -m -versions MODULE):\n\t%s",
		pkg, version, strings.Join(slices.Compact(attempts), "\n\t")))
}

// writeWrapper writes the go.mod and go.sum of a wrapper module.
func (m download) writeWrapper(dir string) error {
	original, err := modcopy.Parse(m.GoMod, modfile.Parse)
	if err != nil {
		return err
	}
	mod := new(modfile.File)
	goLine := cmp.Or(original.Go, &modfile.Go{Version: modcopy.DefaultGo})
	errs := []error{mod.AddModuleStmt(wrapperPath), mod.AddGoStmt(goLine.Version)}
	for _, g := range original.Godebug {
		errs = append(errs, mod.AddGodebug(g.Key, g.Value))
	}
	for _, r := range original.Require {
		mod.AddNewRequire(r.Mod.Path, r.Mod.Version, r.Indirect)
	}
	for _, x := range original.Exclude {
		if x.Mod.Path != m.Path {
			errs = append(errs, mod.AddExclude(x.Mod.Path, x.Mod.Version))
		}
	}
	// A replacement of all versions must be added first, as it would delete those of one version.
	slices.SortStableFunc(original.Replace, func(x, y *modfile.Replace) int { return cmp.Compare(x.Old.Version, y.Old.Version) })
	for _, r := range original.Replace {
		if r.New.Version != "" { // directories with other modules are not part of a published one
			errs = append(errs, mod.AddReplace(r.Old.Path, r.Old.Version, r.New.Path, r.New.Version))
		}
	}
	// The replacement holds the version even if a dependency requires a later one.
	errs = append(errs, mod.AddRequire(m.Path, m.Version), mod.AddReplace(m.Path, "", m.Path, m.Version),
		modcopy.Write(filepath.Join(dir, "go.mod"), mod.Syntax), modcopy.File(filepath.Join(dir, "go.sum"), filepath.Join(m.Dir, "go.sum")))
	return errors.Join(errs...)
}
