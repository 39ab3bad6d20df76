package discover

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/service"
	"github.com/dstkit/dst/internal/service/observer"
)

const (
	maxRounds    = 12       // of changes to the disk; a program may stop at each file that it misses
	maxCopyBytes = 16 << 20 // of a copy that the user did not request; every seed repeats it
)

// provision supplies the files that the service missed in o, and repeats that while it helps.
func (s *Search) provision(o *Observation) *Observation {
	for range maxRounds {
		var next *Observation
		if plan := withCopies(o, s.Roots); len(plan.Copies) > len(o.Plan.Copies) {
			next = s.observe(plan)
		} else if !o.Serves() {
			next = s.tryDirectories(o)
		}
		// A developer's own configuration may need more than the defaults do.
		if next == nil || o.Serves() && !next.Serves() {
			break
		}
		o = next
	}
	return o
}

// withCopies returns the plan of o, with copies of the missing paths that the project has.
func withCopies(o *Observation, roots []string) observer.Plan {
	plan := o.Plan
	for _, name := range slices.Sorted(slices.Values(o.Missing)) {
		if slices.ContainsFunc(plan.Copies, func(c service.Copy) bool { return gocmd.Within(name, c.To) }) {
			continue
		}
		for _, root := range roots {
			from := name
			if !gocmd.Within(name, root) {
				from = filepath.Join(root, name) // the working directory of a host is /
			}
			if info, err := os.Stat(from); err == nil && safeToCopy(from, root) {
				plan.Copies = append(slices.Clip(plan.Copies), service.Copy{From: from, To: name, IsDir: info.IsDir()})
				break
			}
		}
	}
	return plan
}

// safeToCopy reports whether a file or directory is small, lies in root, and holds only plain files.
func safeToCopy(name, root string) bool {
	name, nameErr := filepath.EvalSymlinks(name)
	root, rootErr := filepath.EvalSymlinks(root)
	if nameErr != nil || rootErr != nil || name == root || !gocmd.Within(name, root) {
		return false
	}
	var size int64
	return filepath.Walk(name, func(_ string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		if size += info.Size(); size > maxCopyBytes || info.Name() == ".git" || !info.IsDir() && !info.Mode().IsRegular() {
			return errors.ErrUnsupported
		}
		return nil
	}) == nil
}

// tryDirectories returns a run in which one more directory takes the service further, or nil.
// A failed open does not tell a missing file from a missing directory, so it tries both.
func (s *Search) tryDirectories(o *Observation) *Observation {
	var dirs []string
	for _, name := range slices.Backward(last(o.Missing, 3)) {
		dirs = appendNew(dirs, path.Dir(name))
		if ext := path.Ext(strings.TrimPrefix(path.Base(name), ".")); ext == "" || ext == ".d" {
			dirs = appendNew(dirs, name)
		}
	}
	for _, dir := range dirs {
		if dir == "/" || slices.Contains(o.Plan.Dirs, dir) {
			continue
		}
		plan := o.Plan
		plan.Dirs = append(slices.Clip(plan.Dirs), dir)
		if next := s.observe(plan); !slices.Contains(next.notDirs, dir) && next.surpasses(o) {
			return next
		}
	}
	return nil
}

// surpasses reports whether the service serves in o, or stops for another reason than before.
func (o *Observation) surpasses(before *Observation) bool {
	return o.Serves() || o.reason() != before.reason() ||
		slices.ContainsFunc(o.Missing, func(name string) bool { return !slices.Contains(before.Missing, name) })
}
