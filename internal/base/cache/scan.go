package cache

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// An entry is what a scan has found at a path.
type entry struct {
	policy
	path  string
	info  fs.FileInfo
	size  int64
	used  time.Time // when it was last used, as far as is known
	tools string    // for a GOROOT, the name of the entry that it links to

	failed bool // it could not be removed
}

// scan returns the entries of the cache directory root, least recently used first. Tools come after
// the GOROOTs that link to them. It follows no symbolic links, and skips what it cannot read.
func scan(root string) []*entry {
	var entries []*entry
	for _, p := range policies {
		dir, names := filepath.Join(root, string(p.kind)), regexp.MustCompile(p.names)
		if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
			continue
		}
		list, _ := os.ReadDir(dir)
		for _, d := range list {
			e := &entry{policy: p, path: filepath.Join(dir, d.Name())}
			switch {
			case strings.HasPrefix(d.Name(), incompletePrefix): // earlier releases write these without a lock
				e.policy = policy{label: "leftovers", maxAge: day, margin: day}
			case strings.HasPrefix(d.Name(), removedPrefix):
				e.policy = policy{label: "leftovers"}
			case !names.MatchString(d.Name()):
				continue
			}
			if (d.IsDir() || d.Type().IsRegular()) && e.measure() {
				entries = append(entries, e)
			}
		}
	}
	for _, tools := range entries {
		for _, e := range entries {
			if e.needs(tools) && e.used.After(tools.used) {
				tools.used = e.used
			}
		}
	}
	slices.SortStableFunc(entries, func(a, b *entry) int { return a.used.Compare(b.used) })
	return entries
}

func (e *entry) needs(other *entry) bool {
	return other.kind == Tools && e.tools == filepath.Base(other.path)
}

// measure completes an entry from its files, and reports whether it still exists.
func (e *entry) measure() bool {
	var err error
	if e.info, err = os.Lstat(e.path); err != nil {
		return false
	}
	e.used = e.info.ModTime()
	toolDir := filepath.Join(e.path, "pkg", "tool") + string(filepath.Separator)
	_ = filepath.WalkDir(e.path, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil
		}
		info, err := d.Info()
		if err != nil {
			return nil
		}
		e.size += info.Size()
		// The access times of directories and of this link mean nothing, since scans read them.
		if e.kind == GOROOTs && d.Name() == "compile" && strings.HasPrefix(path, toolDir) {
			target, _ := os.Readlink(path)
			e.tools = filepath.Base(filepath.Dir(target))
		} else if read := lastRead(info); !d.IsDir() && read.After(e.used) {
			e.used = read
		}
		return nil
	})
	return true
}

// A Usage is the space that entries with one label take.
type Usage struct {
	Kind    string `json:"kind"`
	Entries int    `json:"entries"`
	Bytes   Size   `json:"bytes"`
}

// Usages lists the space by label, largest first.
type Usages []Usage

// Measure returns the space that the cache takes.
func Measure() (Usages, error) {
	root, err := Dir()
	if err != nil {
		return nil, err
	}
	return usagesOf(scan(root)), nil
}

func usagesOf(entries []*entry) Usages {
	var list Usages
	for _, e := range entries {
		i := slices.IndexFunc(list, func(u Usage) bool { return u.Kind == e.label })
		if i < 0 {
			i, list = len(list), append(list, Usage{Kind: e.label})
		}
		list[i].Bytes += Size(e.size)
		if e.kind != Tools && e.kind != Built { // these are parts of a toolchain
			list[i].Entries++
		}
	}
	slices.SortFunc(list, func(a, b Usage) int { return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Kind, b.Kind)) })
	return list
}

// Total returns the sum of the sizes.
func (list Usages) Total() (total Size) {
	for _, u := range list {
		total += u.Bytes
	}
	return total
}

// String returns the total and its parts, as in "141MiB (images 99MiB, toolchains 42MiB)".
func (list Usages) String() string {
	if len(list) == 0 {
		return "nothing"
	}
	var parts []string
	for _, u := range list {
		parts = append(parts, u.Kind+" "+u.Bytes.String())
	}
	return list.Total().String() + " (" + strings.Join(parts, ", ") + ")"
}
