// Package load finds the packages that dstrewrite swap is asked for, and plans their swap. It is
// separate from package swap so that the dst command need not compile go/packages.
package load

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/dstkit/dst/internal/dropin"
	"github.com/dstkit/dst/internal/swap"
)

// Swap plans the swap of all packages that the patterns name, from a directory.
func Swap(dir, tag string, patterns []string) (*swap.Plan, error) {
	if err := swap.CheckTag(tag); err != nil {
		return nil, err
	}
	list, err := load(dir, patterns)
	if err != nil {
		return nil, err
	}
	var (
		plan    swap.Plan
		refused swap.Refusal
		wanted  = map[string][]*dropin.Package{} // by the directory of the module
		modules = map[string]string{}
	)
	for _, p := range list {
		if p.Module.Path == dropin.Module {
			below, err := isBelow(p)
			if err != nil {
				return nil, err
			}
			if below {
				refused = append(refused, p.PkgPath+": the drop-in packages import it")
				continue
			}
		}
		used, err := plan.Swap(p.Dir, tag)
		problems, isRefusal := errors.AsType[swap.Refusal](err)
		if err != nil && !isRefusal {
			return nil, err
		}
		refused = append(refused, problems...)
		wanted[p.Module.Dir] = append(wanted[p.Module.Dir], used...)
		modules[p.Module.Dir] = p.Module.Path
	}
	if refused != nil {
		return nil, refused
	}
	for _, dir := range slices.Sorted(maps.Keys(modules)) {
		ok, err := requires(dir, wanted[dir])
		if err != nil {
			return nil, err
		}
		if !ok {
			plan.Missing = append(plan.Missing, modules[dir])
		}
	}
	sortChanges(&plan)
	return &plan, nil
}

// Undo plans the undoing of all swaps in the packages that the patterns name.
func Undo(dir string, patterns []string) (*swap.Plan, error) {
	list, err := load(dir, patterns)
	if err != nil {
		return nil, err
	}
	var plan swap.Plan
	var refused swap.Refusal
	for _, p := range list {
		err := plan.Undo(p.Dir)
		problems, isRefusal := errors.AsType[swap.Refusal](err)
		if err != nil && !isRefusal {
			return nil, err
		}
		refused = append(refused, problems...)
	}
	if refused != nil {
		return nil, refused
	}
	sortChanges(&plan)
	return &plan, nil
}

func sortChanges(p *swap.Plan) {
	slices.SortFunc(p.Changes, func(a, b swap.Change) int { return strings.Compare(a.Path, b.Path) })
}

// load finds the packages, which have to be in a main module.
//
//dst:ignore wallclock,escape it asks the go command
func load(dir string, patterns []string) ([]*packages.Package, error) {
	list, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedFiles | packages.NeedModule, Dir: dir}, patterns...)
	if err != nil {
		return nil, err
	}
	var refused swap.Refusal
	for _, p := range list {
		errs := slices.DeleteFunc(slices.Clone(p.Errors), func(e packages.Error) bool {
			// A package for another system, or one with nothing but tests. It is swapped, too.
			return p.Dir != "" && (strings.Contains(e.Msg, "build constraints exclude all Go files") || strings.Contains(e.Msg, "no non-test Go files"))
		})
		switch {
		case len(errs) > 0:
			for _, e := range errs {
				refused = append(refused, e.Error())
			}
		case p.Module == nil:
			refused = append(refused, p.PkgPath+": it is in no module")
		case !p.Module.Main:
			refused = append(refused, p.PkgPath+": it is in module "+p.Module.Path+", a dependency; only the packages of your own module can be written to")
		}
	}
	if refused != nil {
		return nil, refused
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("no packages match %q: check the path and the build tags", strings.Join(patterns, " "))
	}
	for _, pattern := range patterns {
		// The go command only warns about a wildcard that matches nothing.
		if len(patterns) > 1 && strings.Contains(pattern, "...") {
			if _, err := load(dir, []string{pattern}); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

// isBelow reports whether a drop-in package imports p.
func isBelow(p *packages.Package) (bool, error) {
	var paths []string
	for _, d := range dropin.Packages {
		paths = append(paths, d.Path)
	}
	list, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps, Dir: p.Dir}, paths...) //dst:ignore wallclock,escape it asks the go command
	if err != nil {
		return false, err
	}
	below := false
	packages.Visit(list, nil, func(q *packages.Package) { below = below || q.PkgPath == p.PkgPath })
	return below, nil
}

// requires reports whether a module can import the drop-ins.
func requires(dir string, dropins []*dropin.Package) (bool, error) {
	if len(dropins) == 0 {
		return true, nil
	}
	var paths []string
	for _, p := range dropins {
		if !slices.Contains(paths, p.Path) {
			paths = append(paths, p.Path)
		}
	}
	list, err := packages.Load(&packages.Config{Mode: packages.NeedName, Dir: dir}, paths...) //dst:ignore wallclock,escape it asks the go command
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(list, func(p *packages.Package) bool { return len(p.Errors) > 0 }), nil
}
