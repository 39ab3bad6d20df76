package conformance

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/inhost/link"
	"github.com/dstkit/dst/internal/seam"
)

// A Builder builds test binaries of the standard library.
type Builder struct {
	Toolchain *seam.Toolchain
	GOROOT    string // of simulation builds
	Module    string // directory of this module
	Dir       string // for what is built
	dst       string
}

// NewBuilder returns a Builder for the Go installation that is selected in the
// folder module, that of this module. What it makes lies in dir.
func NewBuilder(module, dir string) (*Builder, error) {
	t, err := seam.Find(module)
	if err != nil {
		return nil, err
	}
	root, err := cache.Dir()
	if err != nil {
		return nil, err
	}
	tree, err := seam.Make(t, root, os.Stderr)
	if err != nil {
		return nil, err
	}
	b := &Builder{Toolchain: t, GOROOT: tree.GOROOT, Module: module, Dir: dir, dst: filepath.Join(dir, "dst")}
	return b, b.run(b.Toolchain.Go(), "build", "-o", b.dst, "./cmd/dst")
}

// Source returns the folder of a package of the standard library.
func (b *Builder) Source(pkg string) string {
	return filepath.Join(b.Toolchain.GOROOT, "src", filepath.FromSlash(pkg))
}

// Real builds the tests of a package as they are, and returns the binary.
func (b *Builder) Real(pkg string) (string, error) {
	bin := filepath.Join(b.Dir, flat(pkg)+".real")
	return bin, b.run(b.Toolchain.Go(), "test", "-c", "-vet=off", "-tags=netgo,osusergo", "-o", bin, pkg)
}

// Simulated builds the tests of a package so that they run in a host.
func (b *Builder) Simulated(pkg string) (string, error) {
	overlay, err := b.overlay(pkg)
	if err != nil {
		return "", err
	}
	bin := filepath.Join(b.Dir, flat(pkg)+".sim")
	args := append([]string{b.dst, "test", "-c", "-overlay=" + overlay, "-o", bin}, link.Flags...)
	return bin, b.run(append(args, pkg)...)
}

// overlay has the tests of a package run in a host.
func (b *Builder) overlay(pkg string) (string, error) {
	name, err := b.packageName(pkg)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(b.Dir, flat(pkg)+".overlay")
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	o, err := link.New(dir, b.GOROOT, b.Module)
	if err != nil {
		return "", err
	}
	if err := o.AddPackage(filepath.Join(b.GOROOT, "src", filepath.FromSlash(pkg)), name); err != nil {
		return "", err
	}
	return o.Write()
}

var packageClause = regexp.MustCompile(`(?m)^package (\w+)$`)

// packageName reads the name of a package, which need not be the path's last
// part (math/rand/v2).
func (b *Builder) packageName(pkg string) (string, error) {
	files, err := filepath.Glob(filepath.Join(b.Source(pkg), "*.go"))
	if err != nil {
		return "", err
	}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		data, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		if m := packageClause.FindSubmatch(data); m != nil && string(m[1]) != "main" {
			return string(m[1]), nil
		}
	}
	return "", fmt.Errorf("expected the source of package %s in %s, found none; name a package of the standard library", pkg, b.Source(pkg))
}

// run runs a command in the module's folder, without flags that the user's
// environment adds to builds.
func (b *Builder) run(argv ...string) error {
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir = b.Module
	cmd.Env = append(os.Environ(), "GOFLAGS=", "GOROOT="+b.Toolchain.GOROOT, "GOTOOLCHAIN=local",
		"PATH="+filepath.Dir(b.Toolchain.Go())+string(os.PathListSeparator)+os.Getenv("PATH"))
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Run(); err != nil { //dst:ignore escape it builds the tests
		return fmt.Errorf("%s: %w\n%s", path.Base(argv[0])+" "+strings.Join(argv[1:], " "), err, strings.TrimSpace(out.String()))
	}
	return nil
}

// flat makes a package's path a file's name.
func flat(pkg string) string { return strings.ReplaceAll(pkg, "/", "-") }
