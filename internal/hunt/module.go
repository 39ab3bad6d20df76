package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/gocmd"
)

// module has builds of the user's module link the toolkit. That takes part in the build without
// requirements of its own, and as if written in a Go version that asks none of other modules
// (before 1.21): so it changes neither what the module depends on nor what the module's code
// means. The go.mod or go.work that requires it is a copy.
func (b *builder) module(toolkit string) error {
	own, err := parseFile(filepath.Join(toolkit, "go.mod"), modfile.Parse)
	if err != nil {
		return err
	}
	b.lang = version.Lang("go" + own.Go.Version)
	if err := b.overlay.Add(filepath.Join(toolkit, "go.mod"), "module "+gocmd.Module+"\n\ngo 1.17\n"); err != nil {
		return err
	}
	var env struct{ GOMOD, GOWORK string }
	if err := b.goJSON(&env, "env", "-json", "GOMOD", "GOWORK"); err != nil {
		return err
	}
	if env.GOWORK != "" && env.GOWORK != "off" {
		return b.workspace(env.GOWORK, toolkit)
	}
	if env.GOMOD == "" || env.GOMOD == os.DevNull {
		return errors.New("expected a go.mod in this directory or a parent, found none; change to a module's directory, or name packages as example.com/m/...@latest")
	}
	mod, err := parseFile(env.GOMOD, modfile.Parse)
	if err != nil {
		return err
	}
	if err := b.vendor(mod, filepath.Join(filepath.Dir(env.GOMOD), "vendor")); err != nil {
		return err
	}
	if err := require(mod, gocmd.Module, "v0.0.0", toolkit); err != nil {
		return err
	}
	mod.Cleanup()
	file, sums := filepath.Join(b.dir, "go.mod"), strings.TrimSuffix(env.GOMOD, ".mod")+".sum"
	b.args = []string{"-mod=mod", "-modfile=" + file}
	return errors.Join(os.WriteFile(file, modfile.Format(mod.Syntax), 0o666), copyFile(filepath.Join(b.dir, "go.sum"), sums))
}

// parseFile reads a go.mod or go.work file.
func parseFile[F modfile.File | modfile.WorkFile](path string, parse func(string, []byte, modfile.VersionFixer) (*F, error)) (*F, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parse(path, data, nil)
}

// require makes mod depend on the module in dir.
func require(mod *modfile.File, path, version, dir string) error {
	return errors.Join(mod.AddRequire(path, version), mod.AddReplace(path, "", dir, ""))
}

// copyFile copies a text, if there is one.
func copyFile(to, from string) error {
	text, err := os.ReadFile(from)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o666)
}

// workspace writes a go.work that is the user's and uses the toolkit.
func (b *builder) workspace(file, toolkit string) error {
	work, err := parseFile(file, modfile.ParseWork)
	if err != nil {
		return err
	}
	// The copy is in another directory, so the path that ends a directive must be absolute.
	resolve := func(line *modfile.Line, path string) {
		if !filepath.IsAbs(path) {
			line.Token[len(line.Token)-1] = modfile.AutoQuote(filepath.Join(filepath.Dir(file), path))
		}
	}
	for _, u := range work.Use {
		resolve(u.Syntax, u.Path)
	}
	for _, r := range work.Replace {
		if r.New.Version == "" {
			resolve(r.Syntax, r.New.Path)
		}
	}
	work.AddNewUse(toolkit, "")
	own := filepath.Join(b.dir, "go.work")
	b.env = []string{"GOWORK=" + own}
	return errors.Join(os.WriteFile(own, modfile.Format(work.Syntax), 0o666), copyFile(own+".sum", file+".sum"))
}

// vendored matches a module in vendor/modules.txt: its path, its version and its Go version, if any.
var vendored = regexp.MustCompile(`(?m)^# (\S+) (v\S+).*(?:\n## .*\bgo (\d\S*))?`)

// vendor replaces the requirements of mod by the modules in a vendor directory, if there is one.
// The overlay adds a go.mod to each, so the build uses the user's sources and needs no network.
func (b *builder) vendor(mod *modfile.File, dir string) error {
	list, err := os.ReadFile(filepath.Join(dir, "modules.txt"))
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	mod.SetRequire(nil)
	for _, m := range vendored.FindAllStringSubmatch(string(list), -1) {
		path := filepath.Join(dir, filepath.FromSlash(m[1]))
		gomod := fmt.Sprintf("module %s\n\ngo %s\n", m[1], cmp.Or(m[3], "1.16")) // the go command's default
		err = errors.Join(err, b.overlay.Add(filepath.Join(path, "go.mod"), gomod), require(mod, m[1], m[2], path))
	}
	return err
}
