package programs

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/swap"
)

// Swap is a [gocmd.Wrapper] that swaps imports if the command has [linked.SwapTag]. It covers the
// packages of the command itself, since only the linker knows its programs.
func Swap(inv *gocmd.Invocation, stderr io.Writer, run func(flags, env []string) error) error {
	if hasSwapTag(inv) {
		return runSwapped(inv, run)
	}
	err := run(nil, nil)
	if errors.Is(err, gocmd.ExitCode(1)) && !gocmd.Interrupted() {
		blameTwins(inv, stderr)
	}
	return err
}

// runSwapped calls run with an overlay that swaps the imports of a command's packages.
func runSwapped(inv *gocmd.Invocation, run func(flags, env []string) error) error {
	if inv.Covers() {
		return fmt.Errorf("expected the tag %s or coverage, found both: Go's coverage tool reads the unswapped files, which can reach the real machine; "+
			"measure coverage in a separate run, or swap in files with dstrewrite swap -w", linked.SwapTag)
	}
	b, err := newBuilder(inv)
	if err != nil {
		return err
	}
	defer b.close()
	c, err := b.moduleCommand(b.test)
	if err != nil {
		return err
	}
	c.dir, c.env = inv.Dir, append(c.env, "PWD="+inv.Dir) // the patterns are relative to it
	flags := append(slices.Clone(c.flags), "-tags="+strings.Join(append(tagsOf(inv), linked.SwappedTag), ","))
	c.flags = append(c.flags, inv.Flags.Args("tags", "race", "asan", "msan")...)
	if err := b.swapImports(c, patternsOf(inv), "-test"); err != nil {
		return err
	}
	return run(flags, c.work)
}

// blameTwins prints the twins of a failed command that are out of date. They may have kept a package
// from compiling, and then the linker has not checked them.
func blameTwins(inv *gocmd.Invocation, stderr io.Writer) {
	b := &builder{parent: inv}
	c := &goCommand{path: inv.Go, dir: inv.Dir, env: inv.Env, flags: inv.Flags.Args("tags", "mod", "modfile", "overlay")}
	g, _ := c.list(patternsOf(inv), "-deps", "-test") // the command has reported errors
	if err := b.checkTwins(g.dirs()); err != nil {
		_, _ = fmt.Fprintln(stderr, "dst:", err) // the command fails anyway
	}
}

// patternsOf returns the packages or files that a command names.
func patternsOf(inv *gocmd.Invocation) []string {
	if inv.Verb != "run" || len(inv.Packages) == 0 {
		return inv.Packages
	}
	// The program's arguments follow its package or its files.
	files := 0
	for files < len(inv.Packages) && strings.HasSuffix(inv.Packages[files], ".go") {
		files++
	}
	return inv.Packages[:max(files, 1)]
}

func tagsOf(inv *gocmd.Invocation) []string {
	tags, _ := gocmd.SplitTags(inv.Flags.Value("tags")) // the go command reports errors
	return tags
}

func hasSwapTag(inv *gocmd.Invocation) bool { return slices.Contains(tagsOf(inv), linked.SwapTag) }

// swaps reports whether the imports of a source are swapped in this build.
func (b *builder) swaps(s source) bool { return s.version == "" && hasSwapTag(b.parent) }

// isEditable reports whether a directory has the user's own code, and not a copy of a dependency.
func (b *builder) isEditable(dir string) bool {
	if gocmd.Within(dir, b.parent.ModCache) {
		return false
	}
	root := gocmd.Enclosing(dir, "go.mod")
	return !gocmd.Within(dir, filepath.Join(root, "vendor"))
}

// swapImports adds to c's overlay the swapped files of some packages and of their dependencies, where
// those are the user's own code. Tests keep their imports, so that they can read test data.
func (b *builder) swapImports(c *goCommand, patterns []string, listFlags ...string) error {
	g, err := c.list(patterns, append(listFlags, "-deps", "-json=EmbedFiles")...)
	if err != nil {
		return err
	}
	embedded := map[string]bool{} // the overlay would change them as data too
	for _, p := range g {
		for _, name := range p.EmbedFiles {
			embedded[filepath.Join(p.Dir, name)] = true
		}
	}
	for _, path := range slices.Sorted(maps.Keys(g)) {
		p := g[path]
		isGenerated := p.Name == "main" && strings.HasSuffix(path, ".test")
		if p.shared() || isGenerated || !b.isEditable(p.Dir) {
			continue
		}
		if err := swapPackage(c.overlay, p, embedded); err != nil {
			return err
		}
	}
	_, err = c.overlay.Write()
	return err
}

func swapPackage(overlay *gocmd.Overlay, p *listedPackage, embedded map[string]bool) error {
	sources := map[string][]byte{}
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file := filepath.Join(p.Dir, name)
		if strings.HasSuffix(name, "_test.go") || embedded[file] {
			continue
		}
		source, err := overlay.ReadFile(file)
		if err != nil {
			return err
		}
		sources[file] = source
	}
	swapped, err := swap.Files(sources)
	for _, file := range slices.Sorted(maps.Keys(swapped)) {
		err = errors.Join(err, overlay.Add(file, string(swapped[file])))
	}
	return err
}

// dirs returns the directories of the packages that are neither Go's nor dst's.
func (g graph) dirs() (dirs []string) {
	for _, path := range slices.Sorted(maps.Keys(g)) {
		if p := g[path]; !p.shared() && p.Dir != "" && !slices.Contains(dirs, p.Dir) {
			dirs = append(dirs, p.Dir)
		}
	}
	return dirs
}

// locateAll returns the absolute paths of directories that -trimpath may have shortened. It omits
// those that it cannot find, which come from line directives.
func (b *builder) locateAll(dirs []string) (found []string) {
	for _, dir := range dirs {
		if located, err := b.locate([]Call{{File: filepath.Join(dir, "file.go")}}); err == nil {
			found = append(found, located[0].dir)
		}
	}
	return found
}

// checkTwins notes whether the build has twins in some directories. The error names those that are
// out of date.
func (b *builder) checkTwins(dirs []string) error {
	var errs []error
	tags := tagsOf(b.parent)
	for _, dir := range dirs {
		if !b.isEditable(dir) {
			continue
		}
		found, err := swap.Check(dir, tags)
		b.hasTwins = b.hasTwins || found
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
