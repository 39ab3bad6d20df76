package seam

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A Fit is the result of trying all patches on a GOROOT.
type Fit struct {
	Version  string // of the GOROOT
	Anchors  int
	Misfits  []AnchorError // a file that is missing counts as empty
	Occupied []string      // files that the patches add, and that the GOROOT already has
}

// TryPatches applies the patches of a supported release to any GOROOT, in memory. Unlike a build, it
// continues after an anchor that does not fit.
func TryPatches(release, goroot string) (*Fit, error) {
	if !slices.Contains(Supported(), release) {
		return nil, fmt.Errorf("expected the patches of Go %s, found %q", strings.Join(Supported(), " or "), release)
	}
	s, err := setFor(release)
	if err != nil {
		return nil, err
	}
	return s.try(goroot)
}

func (s *set) try(goroot string) (*Fit, error) {
	version, err := readVersion(goroot)
	if err != nil {
		return nil, err
	}
	fit, sources := &Fit{Version: version}, map[string]string{}
	path := func(file string) string { return filepath.Join(goroot, "src", filepath.FromSlash(file)) }
	for _, p := range s.patches {
		if _, ok := sources[p.File]; !ok {
			data, err := os.ReadFile(path(p.File))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
			sources[p.File] = string(data)
		}
		for _, e := range p.Edits {
			fit.Anchors++
			after, err := (&Patch{File: p.File, Edits: []Edit{e}}).Apply(sources[p.File])
			if misfit, ok := errors.AsType[*AnchorError](err); ok {
				fit.Misfits = append(fit.Misfits, *misfit)
			} else {
				sources[p.File] = after
			}
		}
	}
	for _, file := range sortedNames(s.added) {
		if _, err := os.Lstat(path(file)); err == nil {
			fit.Occupied = append(fit.Occupied, file)
		}
	}
	return fit, nil
}
