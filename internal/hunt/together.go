package hunt

import (
	"bufio"
	"cmp"
	"errors"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
)

// buildAll builds the packages, and calls built with each as soon as it has a binary or an error.
// It also compiles the builder's untested packages, and calls built with those that fail. The order
// of the calls does not depend on how long a build takes.
//
// A go command spends more on loading packages than many tests cost, so each builds as many as it can.
func (b *builder) buildAll(packages []*pkg, built func(*pkg, error)) error {
	var rest, unchecked []*pkg
	for _, p := range slices.Concat(packages, b.untested) {
		if p.Error != nil {
			built(p, p.Error)
		} else {
			rest = append(rest, p)
		}
	}
	for len(rest) > 0 && b.ctx.Err() == nil {
		var round []*pkg
		if round, rest = distinct(rest); len(round) > 1 && round[0].tested() {
			round = b.buildTogether(round, built)
		}
		for _, p := range round { // alone, so that the errors of packages are not mixed
			if !p.tested() {
				unchecked = append(unchecked, p)
			} else if err := b.build(p); b.ctx.Err() == nil {
				built(p, err)
			}
		}
	}
	slices.SortFunc(unchecked, func(p, q *pkg) int { return p.index - q.index })
	broken, err := b.broken(unchecked)
	if b.ctx.Err() != nil {
		return nil
	}
	for _, p := range broken {
		built(p, p.Error)
	}
	return errors.Join(err, cache.Trim())
}

// distinct divides packages into those whose binaries can share a directory, and the others.
func distinct(packages []*pkg) (round, rest []*pkg) {
	taken := map[string]bool{}
	for _, p := range packages {
		if name := goBinaryName(p.ImportPath); taken[name] {
			rest = append(rest, p)
		} else {
			round, taken[name] = append(round, p), true
		}
	}
	return round, rest
}

// majorVersion matches a last element of an import path that the go command does not take as a name.
var majorVersion = regexp.MustCompile(`/v([2-9]|[1-9][0-9]+)$`)

// goBinaryName returns the name of the file that go test -o writes to a directory.
func goBinaryName(importPath string) string {
	return path.Base(majorVersion.ReplaceAllString(importPath, "")) + ".test"
}

// buildTogether builds packages with one go command, calls built with each tested one that succeeds,
// and returns those that did not succeed.
//
// The command runs true in place of each binary. Unlike go test -c, it then prints a line for each
// package when its binary has been written.
//
//dst:ignore escape the go command runs at build time
func (b *builder) buildTogether(packages []*pkg, built func(*pkg, error)) (failed []*pkg) {
	dir, err := os.MkdirTemp(b.dir, "together-")
	if err != nil {
		return packages
	}
	dir += string(filepath.Separator)
	keep := map[*pkg]func(){}
	for _, p := range packages {
		if p.tested() {
			keep[p] = b.reuse(p, b.tree.GOROOT, dir+goBinaryName(p.ImportPath))
		}
	}
	cmd, err := b.linker(b.named, dir, packages, "-count=1", "-exec=true")
	if err != nil {
		return packages
	}
	out, err := cmd.StdoutPipe()
	if err != nil || cmd.Start() != nil {
		return packages
	}
	failed = slices.Clone(packages)
	for lines := bufio.NewScanner(out); lines.Scan(); {
		status, rest, _ := strings.Cut(lines.Text(), "\t")
		importPath, _, _ := strings.Cut(rest, "\t")
		i := slices.IndexFunc(failed, func(p *pkg) bool { return p.ImportPath == importPath })
		if status = strings.TrimSpace(status); i < 0 || status != "ok" && status != "?" {
			continue
		}
		if p := failed[i]; p.tested() {
			keep[p]()
			binary := p.binaryIn(p.binaryDir())
			if cmp.Or(os.MkdirAll(p.binaryDir(), 0o777), os.Rename(dir+goBinaryName(importPath), binary)) != nil {
				continue
			}
			p.current.Store(&linkage{binary: binary, programs: b.named})
			built(p, nil)
		}
		failed = slices.Delete(failed, i, i+1)
	}
	_ = cmd.Wait() // the packages that have failed are built again, for their errors
	return failed
}

// broken compiles packages, and returns those that have an error.
func (b *builder) broken(packages []*pkg) ([]*pkg, error) {
	if len(packages) == 0 {
		return nil, nil
	}
	compiled, err := b.list(append([]string{"-export"}, importPaths(packages)...)...)
	return slices.DeleteFunc(compiled, func(p *pkg) bool { return p.Error == nil }), err
}

func importPaths(packages []*pkg) (paths []string) {
	for _, p := range packages {
		paths = append(paths, p.ImportPath)
	}
	return paths
}
