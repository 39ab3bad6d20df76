package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/page"
	"github.com/dstkit/dst/internal/rerun"
)

// appendSummary appends Markdown to a file, since other commands of a CI step may share it.
func appendSummary(path string, o *report.Overview) error {
	if path == "" {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o666)
	if err != nil {
		return err
	}
	return errors.Join(ci.Markdown(f, o), f.Close())
}

// writePages applies -html, and removes the paths of other machines from the reports.
func (c *reportCommand) writePages(o *report.Overview) error {
	var errs []error
	path, err := filepath.Abs(c.html)
	if err != nil {
		return err
	}
	for i, row := range o.Causes() {
		for _, rep := range row.Reports {
			for _, file := range []*string{&rep.File, &rep.Page, &rep.Packets} {
				if !gocmd.Exists(*file) {
					*file = ""
				}
			}
		}
		if c.html != "" {
			rep := row.Reports[0]
			target := fmt.Sprintf("%s-%d.html", strings.TrimSuffix(path, ".html"), i+1)
			errs = append(errs, writeReport(target, func(w io.Writer) error { return page.Copy(w, rep) }))
			rep.Page = target
		}
	}
	errs = append(errs, writeReport(c.html, func(w io.Writer) error { return page.WriteSweep(w, o, filepath.Dir(path)) }))
	return errors.Join(errs...)
}

// saveCases applies -save. Without that flag, it points out the saved failures that the checkout lacks.
func (c *reportCommand) saveCases(o *report.Overview, dir string) error {
	root := cmp.Or(gocmd.Enclosing(dir, "go.mod"), dir)
	modules := sync.OnceValue(func() []string { return append(testModulesBelow(root), root) })
	for _, row := range o.Causes() {
		for _, rep := range row.Reports {
			if rep.Case == nil {
				continue
			}
			path, err := casePath(rep, modules())
			if filepath.Base(path) != filepath.Base(rep.Case.Path) { // the commands select the file by its name
				rep.RerunMinimized = ""
				rep.Continue = ""
				rep.Debug = ""
			}
			switch {
			case err == nil && gocmd.Exists(path):
				rep.Notes = append(rep.Notes, "saved as "+path)
			case !c.save:
				rep.RerunMinimized = ""
				rep.Notes = append(rep.Notes, "dst report -save adds the minimized run to a checkout")
			case err != nil:
				return err
			default:
				if err := writeReport(path, func(w io.Writer) error { _, err := io.WriteString(w, rep.Case.Text); return err }); err != nil {
					return err
				}
				rep.Notes = append(rep.Notes, "saved as "+path)
			}
		}
	}
	return nil
}

// casePath returns the file that has a report's saved failure, or else an unused name for it.
func casePath(rep *report.Report, modules []string) (string, error) {
	tests, name := filepath.Split(filepath.FromSlash(rep.Case.Path))
	if filepath.Dir(filepath.Clean(tests)) != filepath.FromSlash(rerun.SavedDir) || !filepath.IsLocal(name) {
		return "", fmt.Errorf("expected a saved failure in a directory of %s, found %q", rerun.SavedDir, rep.Case.Path)
	}
	pkg, err := packageDir(rep.Package, modules)
	if err != nil {
		return "", err
	}
	if rep.Saved != "" { // the checkout may have it with another rate
		return filepath.Join(pkg, tests, name), nil
	}
	base := filepath.Join(pkg, tests, strconv.FormatUint(rep.Seed, 10))
	path := base
	for n := 2; ; n++ {
		old, err := limit.SavedFailure.ReadFile(path)
		if !gocmd.Exists(path) || err == nil && string(old) == rep.Case.Text {
			return path, nil
		}
		path = fmt.Sprintf("%s-%d", base, n)
	}
}

// packageDir returns the directory of a package in one of some modules, of which the user's own is the last.
func packageDir(pkg string, modules []string) (string, error) {
	for _, module := range modules {
		data, _ := os.ReadFile(filepath.Join(module, "go.mod")) // without one, there is no prefix
		rest, ok := strings.CutPrefix(pkg+"/", modfile.ModulePath(data)+"/")
		rest = filepath.Clean("./" + rest)
		if path := filepath.Join(module, rest); ok && filepath.IsLocal(rest) && gocmd.Exists(path) {
			return path, nil
		}
	}
	return "", fmt.Errorf("-save: expected the package %q in %s, found none; run the command in its module", pkg, modules[len(modules)-1])
}
