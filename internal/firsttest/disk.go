package firsttest

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/firsttest/observer"
	"github.com/dstkit/dst/internal/service"
)

const (
	maxRounds    = 12       // of changes to the disk; a program may stop at each file that it misses
	maxCopyBytes = 16 << 20 // of a copy that the user did not request; every seed repeats it
)

// provision supplies the files that the service missed in o, and repeats that while it helps.
// They are taken from the first of the real directories roots that has them.
func provision(o *observation, roots []string, observe func(observer.Plan) *observation) *observation {
	for range maxRounds {
		var next *observation
		if plan := withCopies(o, roots); len(plan.Copies) > len(o.plan.Copies) {
			next = observe(plan)
		} else if !o.serves() {
			next = tryDirectories(o, observe)
		}
		// A developer's own configuration may need more than the defaults do.
		if next == nil || o.serves() && !next.serves() {
			break
		}
		o = next
	}
	return o
}

// withCopies returns the plan of o, with copies of the missing paths that the project has.
func withCopies(o *observation, roots []string) observer.Plan {
	plan := o.plan
	for _, name := range slices.Sorted(slices.Values(o.missing)) {
		if slices.ContainsFunc(plan.Copies, func(c service.Copy) bool { return within(name, c.To) }) {
			continue
		}
		for _, root := range roots {
			from := name
			if !within(name, root) {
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
	if nameErr != nil || rootErr != nil || name == root || !within(name, root) {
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
func tryDirectories(o *observation, observe func(observer.Plan) *observation) *observation {
	var dirs []string
	for _, name := range slices.Backward(last(o.missing, 3)) {
		dirs = appendNew(dirs, path.Dir(name))
		if ext := path.Ext(strings.TrimPrefix(path.Base(name), ".")); ext == "" || ext == ".d" {
			dirs = appendNew(dirs, name)
		}
	}
	for _, dir := range dirs {
		if dir == "/" || slices.Contains(o.plan.Dirs, dir) {
			continue
		}
		plan := o.plan
		plan.Dirs = append(slices.Clip(plan.Dirs), dir)
		if next := observe(plan); !slices.Contains(next.notDirs, dir) && next.surpasses(o) {
			return next
		}
	}
	return nil
}

// surpasses reports whether the service serves in o, or stops for another reason than before.
func (o *observation) surpasses(before *observation) bool {
	return o.serves() || o.reason() != before.reason() ||
		slices.ContainsFunc(o.missing, func(name string) bool { return !slices.Contains(before.missing, name) })
}

// within reports whether name is dir or lies below it.
func within(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, strings.TrimSuffix(dir, string(filepath.Separator))+string(filepath.Separator))
}
