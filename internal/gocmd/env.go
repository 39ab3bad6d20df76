package gocmd

import (
	"fmt"
	"io"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// Prepare finds the toolchain for dir and makes the one for simulation.
func Prepare(dir string, stderr io.Writer) (*seam.Toolchain, *seam.Tree, error) {
	t, err := seam.Find(dir)
	if err != nil {
		return nil, nil, err
	}
	tree, err := makeTree(t, stderr)
	if err == nil {
		err = admit(t, tree, stderr)
	}
	if err != nil && t.Newer() {
		return nil, nil, fmt.Errorf("%w\ndst cannot use %s; update dst, or unset %s", err, t.Version, seam.NewerVariable)
	}
	return t, tree, err
}

func makeTree(t *seam.Toolchain, stderr io.Writer) (*seam.Tree, error) {
	root, err := cache.Dir()
	if err != nil {
		return nil, err
	}
	if _, err := cache.Limit(); err != nil { // before the build, which may take a minute
		return nil, err
	}
	tree, err := seam.Make(t, root, stderr)
	if err != nil {
		return nil, err
	}
	return tree, cache.Trim()
}

// Env prints the environment in which plain go commands make simulation builds.
func (p Program) Env(args []string, stdout, stderr io.Writer) error {
	asJSON, err := OnlyFlag("env", "json", args)
	if err != nil {
		return err
	}
	t, tree, err := Prepare("", stderr)
	if err != nil {
		return err
	}
	flags, err := goflags(t.GOFLAGS)
	if err != nil {
		return err
	}
	self, err := cachedExecutable()
	if err != nil {
		return err
	}
	cache.Reserve(tree.GOROOT)
	cache.Reserve(filepath.Dir(self))
	vars := append(pinned(tree, self), variable{"GOFLAGS", flags}, variable{rerun.Variable, rerun.Plain})
	if asJSON {
		m := make(map[string]string)
		for _, v := range vars {
			m[v.name] = v.value
		}
		return PrintJSON(stdout, m)
	}
	for _, v := range vars {
		if _, err := fmt.Fprintf(stdout, "export %s=%s\n", v.name, rerun.Quote(v.value)); err != nil {
			return err
		}
	}
	return nil
}
