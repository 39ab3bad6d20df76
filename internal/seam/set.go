package seam

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
)

//go:embed all:files names
var embedded embed.FS

// A set is all that makes one simulation build differ from the GOROOT.
type set struct {
	patches []Patch
	added   map[string]string // path below GOROOT/src → contents
}

// setFor returns the set for a release, one of Supported.
func setFor(release string) (*set, error) {
	added, err := addedFiles(embedded)
	if err != nil {
		return nil, err
	}
	names, err := embedded.ReadFile("names/go" + release + ".go.txt")
	if err != nil {
		return nil, err
	}
	added["cmd/compile/internal/dst/names/names.go"] = string(names)
	return &set{patches: patches(release), added: added}, nil
}

// addedFiles reads the tree beneath files/: each name is a path below
// GOROOT/src with .txt appended.
func addedFiles(fsys fs.FS) (map[string]string, error) {
	added := make(map[string]string)
	err := fs.WalkDir(fsys, "files", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		name, ok := strings.CutSuffix(path, ".txt")
		if !ok {
			return fmt.Errorf("internal/seam/%s: expected a name that ends in .txt", path)
		}
		data, err := fs.ReadFile(fsys, path)
		added[strings.TrimPrefix(name, "files/")] = string(data)
		return err
	})
	return added, err
}

// A change is one file of the GOROOT before and after.
type change struct {
	file   string // path below GOROOT/src, slash separated
	before string
	after  string
	added  bool // the GOROOT has no such file
}

// changes applies the set to t's GOROOT, in memory, ordered by file. It leaves out each optional
// feature that does not fit, with a notice.
func (s *set) changes(t *Toolchain) ([]change, error) {
	byFile := make(map[string]*change)
	for _, p := range s.patches {
		err := p.applyTo(byFile, t)
		if err != nil && p.optional != nil {
			notify("an optional patch does not fit src/%s of %s, so %s; update dst", p.File, t.Version, p.optional.loss)
			return s.without(p.optional).changes(t)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, file := range slices.Sorted(maps.Keys(s.added)) {
		text := s.added[file]
		// An overlay would replace such a file without a word.
		_, err := os.Lstat(filepath.Join(t.GOROOT, "src", filepath.FromSlash(file)))
		if byFile[file] != nil || err == nil {
			return nil, fmt.Errorf("%s does not fit the simulation patches: it already has src/%s, which they add; update dst, or use an unmodified Go of a supported release", t.Version, file)
		}
		byFile[file] = &change{file: file, after: text, added: true}
	}
	list := make([]change, 0, len(byFile))
	for _, c := range byFile {
		list = append(list, *c)
	}
	sort.Slice(list, func(i, j int) bool { return list[i].file < list[j].file })
	return list, nil
}

// applyTo adds the edits of p to the change of its file.
func (p *Patch) applyTo(byFile map[string]*change, t *Toolchain) error {
	c := byFile[p.File]
	if c == nil {
		data, err := os.ReadFile(filepath.Join(t.GOROOT, "src", filepath.FromSlash(p.File)))
		if err != nil {
			return fmt.Errorf("%s does not fit the simulation patches: expected the file src/%s: %w; update dst, or use an unmodified Go of a supported release", t.Version, p.File, err)
		}
		c = &change{file: p.File, before: string(data)}
		c.after = c.before
		byFile[p.File] = c
	}
	after, err := p.Apply(c.after)
	if ae, ok := errors.AsType[*AnchorError](err); ok {
		ae.Version = t.Version
	}
	c.after = after
	return err
}
