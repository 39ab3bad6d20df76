package hunt

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

var goLine = regexp.MustCompile(`(?m)^go (1\.\d+).*$`)

// module has builds of the user's module link the toolkit. That takes part in the build without
// requirements of its own, and as if written in a Go version that asks none of other modules
// (before 1.21): so it changes neither what the module depends on nor what the module's code
// means. The go.mod or go.work that requires it is a copy.
func (b *builder) module(toolkit string) error {
	own, err := os.ReadFile(filepath.Join(toolkit, "go.mod"))
	if err != nil {
		return err
	}
	m := goLine.FindSubmatch(own)
	if m == nil {
		return fmt.Errorf("expected a version of Go in %s, found none", filepath.Join(toolkit, "go.mod"))
	}
	b.lang = "go" + string(m[1])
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
	file := filepath.Join(b.dir, "go.mod")
	b.args = []string{"-mod=mod", "-modfile=" + file}
	vendored := filepath.Join(filepath.Dir(env.GOMOD), "vendor", "modules.txt")
	if text, err := os.ReadFile(vendored); err == nil {
		err = b.vendor(env.GOMOD, file, filepath.Dir(vendored), string(text))
		if err != nil {
			return err
		}
	} else if errors.Is(err, os.ErrPermission) {
		return err
	} else if err := errors.Join(copyFile(file, env.GOMOD), copyFile(filepath.Join(b.dir, "go.sum"), strings.TrimSuffix(env.GOMOD, ".mod")+".sum")); err != nil {
		return err
	}
	_, err = b.plainGo("mod", "edit", "-require="+gocmd.Module+"@v0.0.0", "-replace="+gocmd.Module+"="+toolkit, file)
	return err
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

// A replacement is one of a go.mod or go.work, as go mod edit -json has it.
type replacement struct {
	Old, New struct{ Path, Version string }
}

// workspace writes a go.work that is the user's and uses the toolkit.
func (b *builder) workspace(file, toolkit string) error {
	var work struct {
		Go      string
		Use     []struct{ DiskPath string }
		Replace []replacement
	}
	if err := b.goJSON(&work, "work", "edit", "-json", file); err != nil {
		return err
	}
	absolute := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(filepath.Dir(file), path)
	}
	var text strings.Builder
	if work.Go != "" {
		fmt.Fprintf(&text, "go %s\n", work.Go)
	}
	fmt.Fprintf(&text, "use %q\n", toolkit)
	for _, u := range work.Use {
		fmt.Fprintf(&text, "use %q\n", absolute(u.DiskPath))
	}
	for _, r := range work.Replace {
		if r.New.Version == "" {
			r.New.Path = absolute(r.New.Path)
		}
		fmt.Fprintf(&text, "replace %s %s => %q %s\n", r.Old.Path, r.Old.Version, r.New.Path, r.New.Version)
	}
	own := filepath.Join(b.dir, "go.work")
	b.env = []string{"GOWORK=" + own}
	return errors.Join(os.WriteFile(own, []byte(text.String()), 0o666), copyFile(own+".sum", file+".sum"))
}

var (
	vendoredModule = regexp.MustCompile(`^# (\S+) (v\S+)`)
	vendoredGo     = regexp.MustCompile(`^## .*\bgo (\d\S*)`)
)

// vendor writes a go.mod for a module with a vendor folder: each module there is replaced by its
// folder, to which the overlay adds a go.mod. So the build takes what the user's takes, and needs
// no network.
func (b *builder) vendor(file, to, dir, modules string) error {
	var mod struct {
		Module struct{ Path string }
		Go     string
	}
	if err := b.goJSON(&mod, "mod", "edit", "-json", file); err != nil {
		return err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "module %s\n\ngo %s\n", mod.Module.Path, mod.Go)
	lines := strings.Split(modules, "\n")
	for i, line := range lines {
		m := vendoredModule.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		version := "1.16" // of Go; what does not say has none newer
		if i+1 < len(lines) {
			if g := vendoredGo.FindStringSubmatch(lines[i+1]); g != nil {
				version = g[1]
			}
		}
		path := filepath.Join(dir, filepath.FromSlash(m[1]))
		if err := b.overlay.Add(filepath.Join(path, "go.mod"), "module "+m[1]+"\n\ngo "+version+"\n"); err != nil {
			return err
		}
		fmt.Fprintf(&text, "require %s %s\nreplace %s => %q\n", m[1], m[2], m[1], path)
	}
	return os.WriteFile(to, []byte(text.String()), 0o666)
}
