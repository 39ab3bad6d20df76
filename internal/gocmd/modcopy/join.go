package modcopy

import (
	"errors"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
)

// requirer is the path of a module that only requires the overrides.
const requirer = "dst.invalid/requirements"

// Join adds overrides that need a certain Go version to the module in root, or to its go.work file
// unless that is "". A requirement in go.mod would raise the module's go line, which changes what its
// code means. So the requirements go into another module, in a workspace with the user's.
func (c Copy) Join(root, workFile, goVersion string) (Result, error) {
	var work *modfile.WorkFile
	var vendored []Override
	var workErr, vendorErr error
	if workFile == "" {
		workFile = filepath.Join(root, "go.work")
		work, workErr = workspaceOf(root)
		vendored, vendorErr = c.vendored(filepath.Join(root, "go.mod"))
	} else {
		work, workErr = Parse(workFile, modfile.ParseWork)
	}
	if err := errors.Join(workErr, vendorErr); err != nil {
		return Result{}, err
	}
	c.Overrides = slices.Concat(vendored, c.Overrides)
	dir := filepath.Join(c.Dir, "requirements")
	if err := errors.Join(raiseGo(work, goVersion), c.writeRequirer(dir, goVersion)); err != nil {
		return Result{}, err
	}
	c.Overrides = append(c.Overrides, Override{Module: module.Version{Path: requirer}, Source: module.Version{Path: dir}})
	result, err := c.workspace(work, workFile)
	result.Flags = []string{"-mod=readonly"} // a workspace permits no other
	return result, err
}

// workspaceOf returns a workspace in which the module in root builds as it does alone.
func workspaceOf(root string) (*modfile.WorkFile, error) {
	mod, err := Parse(filepath.Join(root, "go.mod"), modfile.Parse)
	if err != nil {
		return nil, err
	}
	goVersion := DefaultGo
	if mod.Go != nil {
		goVersion = mod.Go.Version
	}
	text := fmt.Appendf(nil, "go %s\nuse %s\n", goVersion, modfile.AutoQuote(root))
	for _, g := range mod.Godebug {
		text = fmt.Appendf(text, "godebug %s=%s\n", g.Key, g.Value)
	}
	return modfile.ParseWork("go.work", text, nil)
}

// raiseGo makes a workspace require at least a Go version. Programs keep their GODEBUG settings.
func raiseGo(work *modfile.WorkFile, goVersion string) error {
	old := "go" + DefaultGo
	if work.Go != nil {
		old = "go" + work.Go.Version
	}
	if version.Compare(old, "go"+goVersion) >= 0 {
		return nil
	}
	if !slices.ContainsFunc(work.Godebug, func(g *modfile.Godebug) bool { return g.Key == "default" }) {
		if err := work.AddGodebug("default", version.Lang(old)); err != nil {
			return err
		}
	}
	return work.AddGoStmt(goVersion)
}

// writeRequirer writes a module that requires the overrides.
func (c Copy) writeRequirer(dir, goVersion string) error {
	text := fmt.Appendf(nil, "module %s\n\ngo %s\n\n", requirer, goVersion)
	for _, o := range c.Overrides {
		if o.Module.Version != "" {
			text = fmt.Appendf(text, "require %s %s\n", o.Module.Path, o.Module.Version)
		}
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "go.mod"), text, 0o600)
}
