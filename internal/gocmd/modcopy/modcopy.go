// Package modcopy makes the go command use an edited copy of a go.mod or go.work file. A build can
// then take modules from other places and add checksums, while the user's files stay unchanged.
package modcopy

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"github.com/dstkit/dst/internal/gocmd"
)

// An Override adds a module to a build and sets its source.
type Override struct {
	Module module.Version // without a version, it joins the workspace if there is one
	Source module.Version // another module, or an absolute directory without a version
}

// A Copy describes the edits to make.
type Copy struct {
	Dir       string         // receives the copied files
	Overlay   *gocmd.Overlay // of the build; receives a go.mod for each vendored module
	Mod       string         // the user's -mod flag
	Overrides []Override
}

// A Result has the settings with which the go command uses a copy.
type Result struct {
	Flags []string
	Env   []string
	Trees []string // the user's directories that the file refers to
}

// Module copies file, which is the go.mod of the module in root, and its go.sum.
func (c Copy) Module(root, file string) (Result, error) {
	mod, err := Parse(file, modfile.Parse)
	if err != nil {
		return Result{}, err
	}
	copied := filepath.Join(c.Dir, "go.mod")
	result := Result{Flags: []string{"-mod=mod", "-modfile=" + copied}, Trees: c.replacementDirs(root, mod.Replace)}
	vendored, err := c.vendored(filepath.Join(root, "go.mod"))
	if len(vendored) > 0 {
		mod.SetRequire(nil)
	}
	for _, o := range append(vendored, c.Overrides...) {
		err = errors.Join(err, mod.AddRequire(o.Module.Path, cmp.Or(o.Module.Version, "v0.0.0")),
			mod.AddReplace(o.Module.Path, "", o.Source.Path, o.Source.Version))
	}
	return result, errors.Join(err, Write(copied, mod.Syntax), File(filepath.Join(c.Dir, "go.sum"), strings.TrimSuffix(file, ".mod")+".sum"))
}

// Workspace copies a go.work file and its go.work.sum.
func (c Copy) Workspace(file string) (Result, error) {
	work, err := Parse(file, modfile.ParseWork)
	if err != nil {
		return Result{}, err
	}
	return c.workspace(work, file)
}

// workspace is like Workspace, given the contents of the file.
func (c Copy) workspace(work *modfile.WorkFile, file string) (Result, error) {
	root, copied := filepath.Dir(file), filepath.Join(c.Dir, "go.work")
	result := Result{Env: []string{"GOWORK=" + copied}, Trees: append(c.replacementDirs(root, work.Replace), root)}
	MoveDirs(work.Use, work.Replace, func(dir string) string { return gocmd.Absolute(root, dir) })
	members := map[string]bool{}
	for _, u := range work.Use {
		gomod, err := os.ReadFile(filepath.Join(u.Path, "go.mod"))
		if path := modfile.ModulePath(gomod); c.overrides(path) {
			err = work.DropUse(u.Path)
		} else {
			members[path], result.Trees = true, append(result.Trees, u.Path)
		}
		if err != nil {
			return Result{}, err
		}
	}
	work.Cleanup()
	for _, o := range c.Overrides {
		members[o.Module.Path] = o.Module.Version == ""
	}
	vendored, err := c.vendored(file)
	for _, o := range append(vendored, c.Overrides...) {
		switch m := o.Module; {
		case m.Version == "":
			err = errors.Join(err, work.DropReplace(m.Path, ""))
			work.AddNewUse(o.Source.Path, "")
		case members[m.Path]: // a member cannot be replaced at all versions
			err = errors.Join(err, work.AddReplace(m.Path, m.Version, o.Source.Path, o.Source.Version))
		default:
			err = errors.Join(err, work.AddReplace(m.Path, "", o.Source.Path, o.Source.Version))
		}
	}
	return result, errors.Join(err, Write(copied, work.Syntax), File(copied+".sum", file+".sum"))
}

func (c Copy) overrides(path string) bool {
	return slices.ContainsFunc(c.Overrides, func(o Override) bool { return o.Module.Path == path })
}

// replacementDirs returns the directories of the replace directives that stay in effect.
func (c Copy) replacementDirs(root string, list []*modfile.Replace) (dirs []string) {
	for _, r := range list {
		if r.New.Version == "" && !c.overrides(r.Old.Path) {
			dirs = append(dirs, gocmd.Absolute(root, r.New.Path))
		}
	}
	return dirs
}
