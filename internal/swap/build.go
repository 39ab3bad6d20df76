package swap

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/linked"
)

// Files swaps the imports of one package's files, given by path. It returns those that have changed.
func Files(sources map[string][]byte) (map[string][]byte, error) {
	names := map[string]bool{}
	paths := slices.Sorted(maps.Keys(sources))
	for _, path := range paths {
		declared(sources[path], names)
	}
	changed := map[string][]byte{}
	for _, path := range paths {
		swapped, dropins, err := rewrite(path, sources[path], names)
		if err != nil {
			return nil, fmt.Errorf("cannot swap the imports of %s: %w", path, err)
		}
		if dropins != nil {
			changed[path] = swapped
		}
	}
	return changed, nil
}

// Check reports whether the package in dir has twins in a build with some tags. The error names
// those that are out of date.
func Check(dir string, tags []string) (found bool, err error) {
	entries, _ := os.ReadDir(dir) // the package may exist only in an overlay
	for _, tag := range tags {
		mayBeTwin := func(e os.DirEntry) bool { return strings.Contains(e.Name(), "_"+tag) }
		if !slices.ContainsFunc(entries, mayBeTwin) {
			continue
		}
		f, err := readFolder(dir)
		if refused, ok := errors.AsType[Refusal](err); ok {
			return false, errors.New(strings.Join(refused, "\n"))
		}
		if err != nil {
			return false, err
		}
		if stale := f.stale(tag); stale != nil {
			return true, staleError(dir, tag, stale)
		}
		found = found || slices.ContainsFunc(f.twins, func(t twinFile) bool { return t.tag == tag })
	}
	return found, nil
}

// stale returns the names of the twins that are missing, or differ from their originals.
func (f *folder) stale(tag string) (twins []string) {
	fresh := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		if markedFor(f.files[name]) != tag {
			continue
		}
		twin := twinName(name, tag)
		base, unmarked := unmark(f.files[name], tag)
		made, _ := makeTwin(name, base, tag, nil) // an original that cannot be swapped has changed
		fresh[twin] = unmarked && made != nil && current(f.files[twin], made.text)
		if !fresh[twin] {
			twins = append(twins, twin)
		}
	}
	for _, t := range f.twins {
		if _, hasOriginal := fresh[t.name]; t.tag == tag && !hasOriginal {
			twins = append(twins, t.name)
		}
	}
	return twins
}

func staleError(dir, tag string, twins []string) error {
	var b strings.Builder
	for _, name := range twins {
		fmt.Fprintf(&b, "%s is out of date: expected a copy of its original with swapped imports\n", filepath.Join(dir, name))
	}
	update := "dstrewrite swap -w"
	if tag != "dst" {
		update += " -tag " + tag
	}
	return fmt.Errorf("%sin that directory, run %s; or remove the copies with dstrewrite swap -u, and build with the tag %s", &b, update, linked.SwapTag)
}
