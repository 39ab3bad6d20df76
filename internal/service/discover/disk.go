package discover

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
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
		if plan := withCopies(o, s.Roots); !slices.Equal(plan.Copies, o.Plan.Copies) {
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
				// The working directory of a host is /. Files may also be expected beside the executable.
				from = filepath.Join(root, strings.TrimPrefix(name, "/usr/local/bin/"))
			}
			if info, err := os.Stat(from); err == nil && safeToCopy(from, root) {
				plan.Copies = withCopy(plan.Copies, service.Copy{From: from, To: name, IsDir: info.IsDir()}, root)
				break
			}
		}
	}
	return plan
}

// withCopy adds a copy to a list. From the third in one directory, it copies that directory instead,
// since a program may stop at each of many templates.
func withCopy(list []service.Copy, c service.Copy, root string) []service.Copy {
	dir := service.Copy{From: filepath.Dir(c.From), To: path.Dir(c.To), IsDir: true}
	others := slices.DeleteFunc(slices.Clone(list), func(d service.Copy) bool {
		return path.Dir(d.To) == dir.To && d.From == filepath.Join(dir.From, path.Base(d.To))
	})
	if len(list)-len(others) < 2 || !safeToCopy(dir.From, root) {
		return append(slices.Clip(list), c)
	}
	return slices.Insert(others, 0, dir) // the user's copies may replace some of its files
}

// substitute puts another file in the place of a missing one, if that takes the service further. Most
// projects have only an example of their configuration.
func (s *Search) substitute(o *Observation) *Observation {
	const maxTries = 6
	if o.Serves() {
		return nil
	}
	var plans []observer.Plan
	add := func(c service.Copy) {
		plan := o.Plan
		plan.Copies = append(slices.Clip(plan.Copies), c)
		plans = append(plans, plan)
	}
	for _, name := range slices.Backward(o.Missing) {
		if example := o.Plan.Example; !envFile.MatchString(name) {
			for _, file := range first(s.Survey.substitutes(name), 2) {
				add(service.Copy{From: file, To: name})
			}
		} else if example.File != "" && !example.Compose {
			add(service.Copy{From: example.File, To: name})
		} else {
			plan := o.Plan
			plan.Empty = append(slices.Clip(plan.Empty), name)
			plans = append(plans, plan)
		}
	}
	for _, root := range s.Roots {
		if dir := filepath.Join(root, o.Namesake); gocmd.IsDir(dir) && safeToCopy(dir, root) {
			add(service.Copy{From: dir, To: o.Namesake, IsDir: true})
		}
	}
	for _, plan := range first(plans, maxTries) {
		if !s.isNew(o, plan) {
			continue
		}
		if next := s.observe(plan); next.Serves() || next.reason() != o.reason() {
			return next
		}
	}
	return nil
}

var envFile = regexp.MustCompile(`(\.env|/\.env\.\w+)$`)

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
		if next := s.observe(plan); !slices.Contains(next.NotDirs, dir) && next.surpasses(o) {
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
