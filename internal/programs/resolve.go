package programs

import (
	"cmp"
	"errors"
	"fmt"
	gobuild "go/build"
	"iter"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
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
	from, err := b.callerDir(c)
	if err != nil {
		return target{}, err
	}
	dir := filepath.Join(from, pkg)
	if !gobuild.IsLocalImport(pkg) {
		dir = cmp.Or(enclosed(pkg, b.parent.Dir), enclosed(pkg, from))
	}
	t := target{b.test, pkg}
	if dir != "" {
		root, path := importPath(dir)
		if root == "" {
			return target{}, fmt.Errorf("expected a go.mod in %s or a parent, found none", dir)
		}
		t = target{source{dir: root, work: b.workspace(root)}, path}
	}
	if version != "" {
		return b.moduleVersion(t.path, version)
	}
	return t, nil
}

var versionSuffix = regexp.MustCompile(`@[^/]*`)

// callerDir returns the directory of the file that has the call.
func (b *builder) callerDir(c Call) (string, error) {
	if filepath.IsAbs(c.File) {
		return filepath.Dir(c.File), nil
	}
	pkg := versionSuffix.ReplaceAllString(path.Dir(c.File), "")
	g, err := b.command(b.test).list([]string{pkg}, "-find")
	if err != nil {
		return "", err
	}
	if g[pkg] == nil || g[pkg].Dir == "" {
		return "", fmt.Errorf("cannot find the directory of %s; build without -trimpath", c.File)
	}
	return g[pkg].Dir, nil
}

func (b *builder) testSource() source {
	root, _ := importPath(b.parent.Dir)
	root = cmp.Or(root, b.parent.Dir)
	return source{dir: root, work: b.workspace(root)}
}

// workspace returns the go.work file that applies in a directory, or "".
func (b *builder) workspace(dir string) string {
	if file := b.parent.Getenv("GOWORK"); file != "" {
		return file
	}
	for dir := range upward(dir) {
		if file := filepath.Join(dir, "go.work"); exists(file) {
			return file
		}
	}
	return ""
}

// enclosed returns the directory of a package in one of the modules that contain from, or "".
func enclosed(pkg, from string) string {
	for root := range upward(from) {
		if mod := modulePath(root); mod != "" && within(pkg, mod) {
			dir := filepath.Join(root, pkg[len(mod):])
			if _, path := importPath(dir); path == pkg && exists(dir) {
				return dir
			}
		}
	}
	return ""
}

// importPath returns the root of the module that contains dir, and the import path of dir.
// Both are "" outside of modules.
func importPath(dir string) (root, pkg string) {
	for root := range upward(dir) {
		if mod := modulePath(root); mod != "" {
			return root, path.Join(mod, dir[len(root):])
		}
	}
	return "", ""
}

// modulePath returns the path of the module whose root is dir, or "".
func modulePath(dir string) string {
	data, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most directories have none
	return modfile.ModulePath(data)
}

// upward yields a directory and then its parents.
func upward(dir string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for d := dir; yield(d) && d != filepath.Dir(d); {
			d = filepath.Dir(d)
		}
	}
}

// within reports whether a file or import path is root or lies below it.
func within(path, root string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(root, "/")+"/")
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
