package programs

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/gocmd/modcopy"
)

// testSource returns the module or workspace in which the test is built.
func (b *builder) testSource() source {
	root, _ := importPath(b.parent.Dir)
	return source{dir: cmp.Or(root, b.parent.Dir), work: b.workFile(b.parent.Dir)}
}

// localSource returns the source for a module in the user's working tree.
func (b *builder) localSource(root string) source {
	s := source{dir: root}
	if work := b.workFile(root); slices.Contains(members(work), root) {
		s.work = work
	}
	if s.work != "" && s.work == b.test.work {
		return b.test
	}
	return s
}

// workFile returns the go.work file that the go command selects in a directory, or "".
func (b *builder) workFile(dir string) string {
	switch setting := b.parent.Getenv("GOWORK"); setting {
	case "off":
		return ""
	case "", "auto":
		return nearest(dir, "go.work")
	default:
		return setting
	}
}

// members returns the module directories of a go.work file, or nil if it cannot be read.
func members(file string) (dirs []string) {
	if work, err := modcopy.Parse(file, modfile.ParseWork); err == nil {
		for _, u := range work.Use {
			dirs = append(dirs, gocmd.Absolute(filepath.Dir(file), u.Path))
		}
	}
	return dirs
}

// moduleFiles selects the go.mod or go.work file for a build in s. It is a copy in the directory
// temp if it needs edits, or if the go command might write to the user's files.
func (b *builder) moduleFiles(s source, temp string, overlay *gocmd.Overlay) (result modcopy.Result, err error) {
	edited := modcopy.Copy{Dir: temp, Overlay: overlay}
	gomod := filepath.Join(s.dir, "go.mod")
	if b.swaps(s) && !s.requiresSimulator() {
		return b.addSimulator(s, edited)
	}
	if s == b.test {
		if edited.Mod = b.parent.Flags.Value("mod"); edited.Mod != "" {
			result.Flags = append(result.Flags, "-mod="+edited.Mod)
		}
		if file := b.parent.Flags.Value("modfile"); file != "" {
			gomod = gocmd.Absolute(b.parent.Dir, file)
			result.Flags = append(result.Flags, "-modfile="+gomod)
		}
	} else if edited.Overrides, err = b.simulatorOverrides(s, overlay); err != nil {
		return result, err
	}
	switch {
	case s.work != "": // go.work.sum is updated even with -mod=readonly
		return edited.Workspace(s.work)
	case edited.Overrides != nil || edited.Mod == "mod":
		return edited.Module(s.dir, gomod)
	case s.wraps != "":
		result.Flags = []string{"-mod=mod"}
	}
	return result, nil
}

// simulatorOverrides returns the edits that make a source use the test's copy of dst, while its
// other dependencies keep their versions. There are none if the source does not depend on dst.
func (b *builder) simulatorOverrides(s source, overlay *gocmd.Overlay) ([]modcopy.Override, error) {
	if !s.requiresSimulator() || modulePath(s.dir) == gocmd.Module || gocmd.Within(s.wraps, gocmd.Module) {
		return nil, nil
	}
	root, err := b.findSimulator()
	if err != nil {
		return nil, err
	}
	return b.overridesFor(s, root, overlay)
}

// addSimulator lets a source that does not require dst import the drop-in packages.
func (b *builder) addSimulator(s source, edited modcopy.Copy) (modcopy.Result, error) {
	root, err := b.findSimulator()
	if err != nil {
		return modcopy.Result{}, err
	}
	edited.Overrides, err = b.overridesFor(s, root, edited.Overlay)
	if err != nil {
		return modcopy.Result{}, err
	}
	return edited.Join(s.dir, s.work, root.Module.GoVersion)
}

// findSimulator returns the test's package dst, or this command's if the test's module has none.
func (b *builder) findSimulator() (*listedPackage, error) {
	if b.swaps(b.test) && !b.test.requiresSimulator() {
		dir, err := gocmd.Source()
		if err != nil {
			return nil, err
		}
		mod, err := modcopy.Parse(filepath.Join(dir, "go.mod"), modfile.ParseLax)
		if err != nil {
			return nil, err
		}
		return &listedPackage{Dir: dir, Module: &listedModule{Path: gocmd.Module, Version: "v0.0.0", GoVersion: mod.Go.Version}}, nil
	}
	root, err := b.find(b.test, gocmd.Module)
	if err != nil || root.Module == nil {
		return nil, cmp.Or(err, fmt.Errorf("expected %s among the modules of the test in %s, found none", gocmd.Module, b.test.dir))
	}
	return root, nil
}

// overridesFor returns the edits that make a source use the copy of dst that has the package root.
func (b *builder) overridesFor(s source, root *listedPackage, overlay *gocmd.Overlay) ([]modcopy.Override, error) {
	selected, m := s.requirements(), root.Module
	dst := modcopy.Override{Module: module.Version{Path: m.Path, Version: m.Version}, Source: module.Version{Path: root.Dir}}
	if !gocmd.Within(root.Dir, b.parent.ModCache) {
		return []modcopy.Override{dst}, modcopy.Standalone(overlay, root.Dir, m.Path, m.GoVersion)
	}
	// An overlay cannot hide requirements in the module cache, so undo the upgrades that they cause.
	mod, err := modcopy.Parse(filepath.Join(root.Dir, "go.mod"), modfile.ParseLax)
	if err != nil {
		return nil, err
	}
	overrides := []modcopy.Override{dst}
	for _, r := range mod.Require {
		if version := selected[r.Mod.Path]; version != "" && semver.Compare(version, r.Mod.Version) < 0 {
			own := module.Version{Path: r.Mod.Path, Version: version}
			overrides = append(overrides, modcopy.Override{Module: own, Source: own})
		}
	}
	return overrides, nil
}

// requiresSimulator reports whether the packages of s can import dst.
func (s source) requiresSimulator() bool {
	_, ok := s.requirements()[gocmd.Module]
	return ok
}

// requirements returns the version of each module that the go.mod files of s list. The version is
// "" if it does not select the module's code: for main, replaced and vendored modules.
func (s source) requirements() map[string]string {
	dirs, vendored := []string{s.dir}, modcopy.Vendors(filepath.Join(s.dir, "go.mod"), "")
	var replaces []*modfile.Replace
	if work, err := modcopy.Parse(s.work, modfile.ParseWork); err == nil {
		dirs, vendored, replaces = members(s.work), modcopy.Vendors(s.work, ""), work.Replace
	}
	versions := map[string]string{}
	for _, dir := range dirs {
		mod, err := modcopy.Parse(filepath.Join(dir, "go.mod"), modfile.Parse)
		if err != nil {
			continue // the go command reports it
		}
		replaces = append(replaces, mod.Replace...)
		for _, r := range mod.Require {
			if vendored {
				versions[r.Mod.Path] = ""
			} else if semver.Compare(r.Mod.Version, versions[r.Mod.Path]) > 0 {
				versions[r.Mod.Path] = r.Mod.Version
			}
		}
	}
	for _, r := range replaces {
		if version, ok := versions[r.Old.Path]; ok && (r.Old.Version == "" || r.Old.Version == version) {
			versions[r.Old.Path] = ""
		}
	}
	for _, dir := range dirs {
		versions[modulePath(dir)] = ""
	}
	return versions
}
