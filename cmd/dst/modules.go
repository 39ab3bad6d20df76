package main

import (
	"cmp"
	"errors"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/programs"
)

// testModules runs go test. Unlike the go command, it follows directories and patterns into the
// separate modules that dst init writes, whose tests would otherwise be skipped without a word.
func testModules(args []string, stderr io.Writer, watch *gocmd.Watch) error {
	line, err := gocmd.Syntax{Verb: "test"}.Parse(args)
	if err != nil { // the go command decides
		return program.Test(args, programs.Swap, stderr, watch)
	}
	dir := cmp.Or(line.Chdir().Flags().Value("C"), ".")
	abs, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	current := gocmd.Enclosing(abs, "go.mod")
	groups := groupPackages(line.Packages(), abs, current)
	if skipped := firsttest.TestModuleOf(cmp.Or(current, abs)); skipped != "" && groups[skipped] == nil {
		defer fmt.Fprintf(stderr, "dst: the simulation tests in %s did not run; add that directory to the packages\n", text.OneLine(skipped))
	}
	if len(groups) == 0 || len(groups) == 1 && groups[abs] != nil {
		return testModule(current, args, stderr, watch)
	}
	var flags []string
	for _, f := range line.Flags()[len(line.Chdir()):] {
		if len(groups) > 1 && slices.Contains([]string{"c", "o", "coverprofile", "fuzz", "modfile"}, f.Name) {
			return gocmd.UsageError(fmt.Sprintf("test: -%s needs packages of one module, found those of %q; test them one by one", f.Name, slices.Sorted(maps.Keys(groups))))
		}
		if (f.Name == "o" || f.Name == "outputdir" || f.Name == "coverprofile" && !line.Flags().Has("outputdir")) && !filepath.IsAbs(f.Value) {
			f.Value = abs + string(filepath.Separator) + f.Value
		}
		flags = append(flags, f.String())
	}
	var status error
	for _, module := range slices.Sorted(maps.Keys(groups)) {
		args := slices.Concat(flags, groups[module])
		// Tests that cannot import dst would reject its flags.
		if module != abs || firsttest.RequiresToolkit(current) || !slices.ContainsFunc(line.BinaryFlags(), isToolkitFlag) {
			args = slices.Concat(args, []string{"-args"}, line.Args())
		}
		rel, err := filepath.Rel(abs, module)
		if err == nil {
			err = testIn(filepath.Join(dir, rel), args, stderr, watch)
		}
		testsFailed := errors.Is(err, gocmd.ExitCode(1)) && !gocmd.Interrupted()
		if err != nil && !testsFailed {
			return err
		}
		status = cmp.Or(status, err)
	}
	return status
}

func isToolkitFlag(f gocmd.Flag) bool {
	return strings.HasPrefix(f.Name, "dst.") || slices.Contains(dialect.Shared, f.Name)
}

// groupPackages returns the packages by the directory in which to test them: the root of a separate
// test module, or the working directory dir, which lies in the module whose root is current.
func groupPackages(packages []string, dir, current string) map[string][]string {
	groups := map[string][]string{}
	for _, pkg := range packages {
		name, recursive := strings.CutSuffix(pkg, "/...")
		if build.IsLocalImport(name) {
			name = filepath.Join(dir, name)
		}
		if !filepath.IsAbs(name) {
			groups[dir] = append(groups[dir], pkg)
			continue
		}
		name = filepath.Clean(name)
		module := gocmd.Enclosing(name, "go.mod")
		if module != current && firsttest.IsTestModule(module) {
			pkg = "." + name[len(module):]
			if recursive || name == module { // the tests are in its subdirectories
				pkg += "/..."
			}
			groups[module] = append(groups[module], pkg)
			continue
		}
		var nested []string
		if recursive {
			nested = testModulesBelow(name)
		}
		for _, m := range nested {
			groups[m] = append(groups[m], "./...")
		}
		if nested == nil || module != "" {
			groups[dir] = append(groups[dir], pkg)
		}
	}
	return groups
}

// testModulesBelow returns the separate test modules in the directories that a wildcard covers.
func testModulesBelow(root string) (list []string) {
	// Unreadable directories are for the go command to report.
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		switch dir := filepath.Join(root, name); {
		case err != nil || !d.IsDir() || name == ".":
		case strings.IndexAny(d.Name(), "._") == 0 || d.Name() == "testdata" || d.Name() == "vendor":
			return fs.SkipDir
		case firsttest.IsTestModule(dir):
			list = append(list, dir)
		}
		return nil
	})
	return list
}

// testIn runs go test in a directory.
func testIn(dir string, args []string, stderr io.Writer, watch *gocmd.Watch) error {
	return testModule(dir, append([]string{"-C", dir}, args...), stderr, watch)
}

// testModule runs go test with arguments that select packages of the module whose root is dir.
func testModule(dir string, args []string, stderr io.Writer, watch *gocmd.Watch) error {
	// If dst selects a toolchain, the next module must not inherit it: its rerun commands would not.
	defer setenv([]string{"GOTOOLCHAIN=" + os.Getenv("GOTOOLCHAIN")})()
	if firsttest.IsTestModule(dir) {
		defer isolate(dir)()
		if err := firsttest.CheckVersion(dir); err != nil {
			return err
		}
	}
	return program.Test(args, programs.Swap, stderr, watch)
}

// isolate hides -mod=vendor in GOFLAGS from a separate test module that has no vendor directory. The
// setting is meant for the user's module, where it is the default.
func isolate(module string) (restore func()) {
	saved := os.Getenv("GOFLAGS")
	if _, err := os.Stat(filepath.Join(module, "vendor")); err != nil {
		_ = os.Setenv("GOFLAGS", strings.ReplaceAll(saved, "-mod=vendor", "-mod=")) // the name is valid
	}
	return func() { _ = os.Setenv("GOFLAGS", saved) }
}
