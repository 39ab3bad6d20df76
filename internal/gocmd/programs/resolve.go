package programs

import (
	"cmp"
	"errors"
	"fmt"
	gobuild "go/build"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/rerun"
)

// parseName splits the argument of dst.Main into a package and a version, which may be "".
func parseName(name string) (pkg, version string, err error) {
	pkg, version, versioned := strings.Cut(name, "@")
	switch {
	case pkg == "":
		err = errors.New(`expected a main package, found an empty name; use an import path or a relative directory such as "../cmd/server"`)
	case versioned && version == "":
		err = errors.New("expected a module version or git revision after @, found none; add one, or remove the @")
	case strings.HasPrefix(version, "-") || strings.ContainsAny(version, "\x00\n"):
		err = fmt.Errorf("expected a module version or git revision after @, found %q", version)
	case strings.Contains(pkg, "...") || slices.Contains([]string{"all", "cmd", "std", "tool", "work"}, pkg):
		err = errors.New("expected one main package, found a pattern; call dst.Main for each program")
	case filepath.IsAbs(pkg):
		err = errors.New("expected an import path or a relative directory, found an absolute path; make it relative to this file")
	case !gobuild.IsLocalImport(pkg):
		if err = module.CheckImportPath(pkg); err != nil {
			err = fmt.Errorf("expected an import path or a directory that starts with ./ or ../, found a %w", err)
		}
	}
	return pkg, version, err
}

// resolve finds the program of a call.
func (b *builder) resolve(c Call) (target, error) {
	pkg, version, err := parseName(c.Name)
	if err != nil {
		return target{}, err
	}
	dir := filepath.Join(c.dir, pkg)
	if !gobuild.IsLocalImport(pkg) {
		dir = cmp.Or(enclosed(pkg, b.parent.Dir), enclosed(pkg, c.dir))
	}
	switch {
	case version != "":
		return b.resolveVersion(pkg, dir, version)
	case dir == "":
		return target{source: b.test, path: pkg}, nil
	}
	root, path := importPath(dir)
	if root == "" && rerun.InContainer() && !gocmd.Exists(dir) {
		return target{}, fmt.Errorf("expected a main package, found no directory %s in the container; check the name, or mount its module with DST_CONTAINER_FLAGS='-v DIR:DIR'", dir)
	} else if root == "" {
		return target{}, fmt.Errorf("expected a main package in a module, found no go.mod in %s or above; check the name, which is relative to this file", dir)
	}
	t := target{source: b.localSource(root), path: path}
	if hasGoFiles(dir) {
		return t, nil
	}
	// The package may exist only in an overlay, or in a required module with a longer path.
	if !gobuild.IsLocalImport(pkg) {
		t.source = b.test
	}
	if p, err := b.find(t.source, path); err != nil || p.Name != "" {
		return t, err
	}
	found := "no directory"
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		found = "no Go files in"
	}
	return target{}, fmt.Errorf("expected a main package, found %s %s; use its import path, or its directory relative to this file", found, dir)
}

func hasGoFiles(dir string) bool {
	entries, _ := os.ReadDir(dir) // it may not exist
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasSuffix(e.Name(), ".go") })
}

// resolveVersion finds a package at a git revision or else at a module version. Dir is the place
// of the package in the working tree, or "" if that is unknown.
func (b *builder) resolveVersion(pkg, dir, version string) (target, error) {
	t, gitErr := b.revision(pkg, dir, version)
	if _, notInGit := errors.AsType[notInGitError](gitErr); !notInGit {
		return t, gitErr
	}
	if dir != "" {
		_, pkg = importPath(dir)
	}
	if pkg == "" || strings.ContainsAny(version, "~^/:@ ") { // only git has this syntax
		return target{}, gitErr
	}
	t, err := b.moduleVersion(pkg, version)
	if err != nil && dir != "" {
		err = fmt.Errorf("%w\nAs a module version: %w", gitErr, err)
	}
	return t, err
}

var versionSuffix = regexp.MustCompile(`@[^/]*`)

// locate returns the calls with their directories. Under -trimpath, the directory in a file's name
// is replaced by the import path, with the module's version if it has one.
func (b *builder) locate(calls []Call) (located []Call, err error) {
	dirs := map[string]string{}
	if i := slices.IndexFunc(b.parent.Packages, func(arg string) bool { return strings.HasSuffix(arg, ".go") }); i >= 0 {
		dir := filepath.Dir(gocmd.Absolute(b.parent.Dir, b.parent.Packages[i]))
		dirs["."], dirs["command-line-arguments"] = dir, dir
	}
	for _, c := range calls {
		if c.dir = filepath.Dir(c.File); !filepath.IsAbs(c.dir) {
			pkg := versionSuffix.ReplaceAllString(c.dir, "")
			if dirs[pkg] == "" {
				p, err := b.find(b.test, pkg)
				if err != nil || p.Dir == "" {
					return nil, c.wrap(cmp.Or(err, errors.New("cannot find the directory of this file; build without -trimpath")))
				}
				dirs[pkg] = p.Dir
			}
			c.dir = dirs[pkg]
		}
		located = append(located, c)
	}
	return located, nil
}
