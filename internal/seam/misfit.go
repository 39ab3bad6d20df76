package seam

import (
	"cmp"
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
	Misfits  []AnchorError     // a file that is missing counts as empty
	Occupied []string          // files that the patches add, and that the GOROOT already has
	Patched  map[string]string // the text of each file after the edits that fit
}

// PatchesFor returns the release of a GOROOT if that is supported, and otherwise the newest that is.
func PatchesFor(goroot string) string {
	version, _ := readVersion(goroot) // TryPatches reports the error
	release, _ := releaseOf(version)
	return cmp.Or(release, Newest())
}

// TryPatches applies the patches of a supported release to any GOROOT, in memory. Unlike a build, it
// continues after an anchor that does not fit. It applies the patches in more last.
func TryPatches(release, goroot string, more ...Patch) (*Fit, error) {
	if !slices.Contains(Supported(), release) {
		return nil, fmt.Errorf("expected the patches of Go %s, found %q", strings.Join(Supported(), " or "), release)
	}
	s, err := setFor(release)
	if err != nil {
		return nil, err
	}
	s.patches = append(s.patches, more...)
	return s.try(goroot)
}

func (s *set) try(goroot string) (*Fit, error) {
	version, err := readVersion(goroot)
	if err != nil {
		return nil, err
	}
	sources := map[string]string{}
	fit := &Fit{Version: version, Patched: sources}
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
				if p.optional != nil {
					misfit.Loss = p.optional.loss
				}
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
