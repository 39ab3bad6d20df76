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
	root, original := filepath.Dir(env.GOMOD), cmp.Or(b.settings.Flags.Value("modfile"), env.GOMOD)
	mod, err := parseFile(original, modfile.Parse)
	if err != nil {
		return err
	}
	b.addReplacements(root, mod.Replace)
	vendored, err := b.vendor(root, false)
	if len(vendored) > 0 {
		mod.SetRequire(nil)
	}
	for _, m := range append(vendored, localModule{gocmd.Module, "v0.0.0", toolkit}) {
		err = errors.Join(err, mod.AddRequire(m.path, m.version), mod.AddReplace(m.path, "", m.dir, ""))
	}
	if err != nil {
		return err
	}
	mod.Cleanup()
	file, sums := filepath.Join(b.dir, "go.mod"), strings.TrimSuffix(original, ".mod")+".sum"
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

// addReplacements lets the tests read the directories that replace modules.
func (b *builder) addReplacements(root string, list []*modfile.Replace) {
	for _, r := range list {
		if r.New.Version == "" && r.Old.Path != gocmd.Module {
			b.trees = append(b.trees, absolute(root, r.New.Path))
		}
	}
}

// absolute resolves a path in a go.mod or go.work file in the directory root.
func absolute(root, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(root, path)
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
	root := filepath.Dir(file)
	b.trees = append(b.trees, root)
	b.addReplacements(root, work.Replace)
	// The copy is in another directory, so the path that ends a directive must be absolute.
	resolve := func(line *modfile.Line, path string) {
		line.Token[len(line.Token)-1] = modfile.AutoQuote(absolute(root, path))
	}
	for _, r := range work.Replace {
		if r.New.Version == "" {
			resolve(r.Syntax, r.New.Path)
		}
	}
	used := map[string]bool{gocmd.Module: true}
	for _, u := range work.Use {
		dir := absolute(root, u.Path)
		gomod, err := os.ReadFile(filepath.Join(dir, "go.mod"))
		if path := modfile.ModulePath(gomod); path == gocmd.Module {
			err = work.DropUse(u.Path)
		} else {
			resolve(u.Syntax, u.Path)
			used[path], b.trees = true, append(b.trees, dir)
		}
		if err != nil {
			return err
		}
	}
	vendored, err := b.vendor(root, true)
	for _, m := range vendored {
		if !used[m.path] { // a module of the workspace cannot be replaced at all versions
			m.version = ""
		}
		err = errors.Join(err, work.AddReplace(m.path, m.version, m.dir, ""))
	}
	if err != nil {
		return err
	}
	work.Cleanup()
	work.AddNewUse(toolkit, "")
	own := filepath.Join(b.dir, "go.work")
	b.env = []string{"GOWORK=" + own}
	return errors.Join(os.WriteFile(own, modfile.Format(work.Syntax), 0o666), copyFile(own+".sum", file+".sum"))
}

// vendoredLine matches a module in vendor/modules.txt: its path, its version and its Go version, if any.
var vendoredLine = regexp.MustCompile(`(?m)^# (\S+) (v\S+).*(?:\n## .*\bgo (\d\S*))?`)

// A localModule is a module whose source is in a directory.
type localModule struct{ path, version, dir string }

// vendor returns the modules in the vendor directory of a module or workspace, if the build uses one.
// The overlay adds a go.mod to each, so the build uses the user's sources and needs no network.
func (b *builder) vendor(root string, workspace bool) (modules []localModule, err error) {
	if mode := b.settings.Flags.Value("mod"); mode == "mod" || mode == "readonly" {
		return nil, nil
	}
	list, err := os.ReadFile(filepath.Join(root, "vendor", "modules.txt"))
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	}
	if err != nil || strings.HasPrefix(string(list), "## workspace") != workspace {
		return nil, err
	}
	for _, m := range vendoredLine.FindAllStringSubmatch(string(list), -1) {
		dir := filepath.Join(root, "vendor", filepath.FromSlash(m[1]))
		gomod := fmt.Sprintf("module %s\n\ngo %s\n", m[1], cmp.Or(m[3], "1.16")) // the go command's default
		err = errors.Join(err, b.overlay.Add(filepath.Join(dir, "go.mod"), gomod))
		modules = append(modules, localModule{m[1], m[2], dir})
	}
	return modules, err
}
