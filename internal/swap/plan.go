package swap

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/dropin"
)

// A Change is one file that swap writes or removes.
type Change struct {
	Path     string // absolute
	What     string // "mark", "restore", "write" (a twin), "update" (a twin) or "remove" (a twin)
	Old, New []byte // nil: the file is not there
	From     string // of a new twin, the file that it is the twin of

	mode os.FileMode // of the file, existing or new
}

// A Plan is what swap is going to do.
type Plan struct {
	Changes []Change // by path
	Left    []string // files that are left alone, with the reason
	Missing []string // modules that do not require this one yet
}

// A Refusal is an error that lists the reasons why nothing was changed.
type Refusal []string

func (r Refusal) Error() string {
	return "nothing was changed:\n\t" + strings.Join(r, "\n\t")
}

// Swap adds the swap of the package in dir to the plan, and returns the drop-ins that it then imports.
// The error is a [Refusal] if the fault is in the package's files.
func (p *Plan) Swap(dir, tag string) ([]*dropin.Package, error) {
	f, err := readFolder(dir)
	if err != nil {
		return nil, err
	}
	used, refused := f.swap(p, tag)
	return used, refusal(refused)
}

// Undo adds the undoing of all swaps of the package in dir to the plan.
func (p *Plan) Undo(dir string) error {
	f, err := readFolder(dir)
	if err != nil {
		return err
	}
	return refusal(f.undo(p))
}

// refusal returns a [Refusal], or nil if there are no reasons.
func refusal(reasons []string) error {
	if reasons == nil {
		return nil
	}
	return Refusal(reasons)
}

// A folder has the Go files of one package, for all systems, and its tests.
type folder struct {
	dir   string
	files map[string][]byte // by name
	twins []twinFile        // those of files that are twins
	links map[string]bool   // names that are not regular files
}

type twinFile struct{ name, from, tag string }

func readFolder(dir string) (*folder, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	f := &folder{dir: dir, files: map[string][]byte{}, links: map[string]bool{}}
	for _, e := range entries {
		name := e.Name()
		if !strings.HasSuffix(name, ".go") || name[0] == '_' || name[0] == '.' || e.IsDir() {
			continue
		}
		src, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		if err := checkFormat(filepath.Join(dir, name), src); err != nil {
			return nil, Refusal{err.Error()}
		}
		f.files[name] = src
		f.links[name] = !e.Type().IsRegular()
		if m := twinRE.FindSubmatch(src); m != nil {
			f.twins = append(f.twins, twinFile{name, string(m[2]), string(m[1])})
		}
	}
	return f, nil
}

func (f *folder) change(p *Plan, name, what, from string, content []byte) {
	c := Change{Path: filepath.Join(f.dir, name), What: what, Old: f.files[name], New: content}
	if from != "" {
		c.From = filepath.Join(f.dir, from)
	}
	p.Changes = append(p.Changes, c)
}

const edited = "its first lines, or its build constraint, are not as swap left them; make them so, or remove the mark by hand"

// undo plans to undo the swap of one package.
func (f *folder) undo(p *Plan) (refused []string) {
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		src := f.files[name]
		if tag := markedFor(src); tag == "" {
			continue
		} else if base, ok := unmark(src, tag); ok {
			f.change(p, name, "restore", "", base)
		} else {
			refused = append(refused, filepath.Join(f.dir, name)+": "+edited)
		}
	}
	for _, t := range f.twins {
		f.change(p, t.name, "remove", "", nil)
	}
	return refused
}

// swap plans the swap of one package.
func (f *folder) swap(p *Plan, tag string) (used []*dropin.Package, refused []string) {
	refuse := func(name, format string, args ...any) {
		refused = append(refused, filepath.Join(f.dir, name)+": "+fmt.Sprintf(format, args...))
	}
	isTwin := map[string]bool{}
	twinOf := map[string]twinFile{}
	for _, t := range f.twins {
		isTwin[t.name] = true
		if t.tag != tag {
			continue // its original is refused
		}
		if _, ok := f.files[t.from]; !ok {
			f.change(p, t.name, "remove", "", nil) // its original is gone
			continue
		}
		twinOf[t.from] = t
	}
	bases := map[string][]byte{}
	names := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(f.files)) {
		src := f.files[name]
		if isTwin[name] {
			continue
		}
		if other := markedFor(src); other != "" && other != tag {
			refuse(name, "it is marked for the tag %s: undo that swap first (dstrewrite swap -u)", other)
		}
		base, ok := unmark(src, tag)
		if !ok && markedFor(src) == tag {
			refuse(name, "%s", edited)
			continue
		}
		src = base
		bases[name] = src
		declared(src, names)
	}
	for _, name := range slices.Sorted(maps.Keys(bases)) {
		base := bases[name]
		reason, err := leave(base, tag)
		var made *twin
		if err == nil {
			made, err = makeTwin(name, base, tag, names)
		}
		if err != nil {
			refuse(name, "%v", err)
			continue
		}
		if made != nil && reason != "" {
			p.Left = append(p.Left, filepath.Join(f.dir, name)+": "+reason)
			made = nil
		}
		old, swapped := twinOf[name]
		if made == nil {
			if string(base) != string(f.files[name]) {
				f.change(p, name, "restore", "", base)
			}
			if swapped {
				f.change(p, old.name, "remove", "", nil)
			}
			continue
		}
		twin := twinName(name, tag)
		if _, taken := f.files[twin]; taken && !isTwin[twin] {
			refuse(name, "its twin would be %s, which is there and is not a twin", twin)
			continue
		}
		if f.links[name] || f.links[twin] {
			refuse(name, "it, or %s, is not a regular file", twin)
			continue
		}
		if swapped && old.name != twin {
			f.change(p, old.name, "remove", "", nil)
		}
		used = append(used, made.dropins...)
		if string(made.marked) != string(f.files[name]) {
			f.change(p, name, "mark", "", made.marked)
		}
		if have, ok := f.files[twin]; !ok {
			f.change(p, twin, "write", name, made.text)
		} else if !current(have, made.text) {
			f.change(p, twin, "update", "", made.text)
		}
	}
	return used, refused
}

// leave returns the reason why a file needs no twin, or "".
func leave(src []byte, tag string) (string, error) {
	x, err := readHeader(src).expr(src)
	if x == nil || err != nil {
		return "", err
	}
	switch {
	case !possible(x, map[string]bool{tag: false}):
		return "it is for builds with the tag " + tag + " alone", nil
	case !possible(x, map[string]bool{tag: true}):
		return "it is for builds without the tag " + tag + " alone", nil
	case !possible(x, map[string]bool{"ignore": false}):
		return "it is in no build (tag ignore)", nil
	}
	return "", nil
}

// declared adds the names that a file declares at the top.
func declared(src []byte, names map[string]bool) {
	f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.SkipObjectResolution)
	if err != nil {
		return // makeTwin reports the error
	}
	for _, d := range f.Decls {
		switch d := d.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				names[d.Name.Name] = true
			}
		case *ast.GenDecl:
			for _, s := range d.Specs {
				switch s := s.(type) {
				case *ast.TypeSpec:
					names[s.Name.Name] = true
				case *ast.ValueSpec:
					for _, n := range s.Names {
						names[n.Name] = true
					}
				}
			}
		}
	}
}

// Apply makes all changes, or none: if one fails, those before it are undone.
func (p *Plan) Apply() error {
	for _, c := range p.Changes {
		// Nobody may have written to the file in the meantime.
		if have, err := os.ReadFile(c.Path); err != nil && (!errors.Is(err, os.ErrNotExist) || c.Old != nil) {
			return Refusal{err.Error()}
		} else if string(have) != string(c.Old) {
			return Refusal{c.Path + ": it has changed in the meantime"}
		}
	}
	return p.commit()
}

// commit first writes all new files beside their places, and then moves them there. So a full
// disk is noticed before anything has changed.
func (p *Plan) commit() error {
	type staged struct {
		temp string
		c    Change
	}
	var list []staged
	defer func() {
		for _, s := range list {
			if s.temp != "" {
				os.Remove(s.temp)
			}
		}
	}()
	for _, c := range p.Changes {
		source := c.Path
		if c.From != "" {
			source = c.From
		}
		c.mode = 0o644
		if info, err := os.Stat(source); err == nil {
			c.mode = info.Mode().Perm()
		}
		s := staged{c: c}
		if c.New != nil {
			temp, err := stage(c)
			if err != nil {
				return Refusal{err.Error()}
			}
			s.temp = temp
		}
		list = append(list, s)
	}
	for i, s := range list {
		var err error
		if s.temp != "" {
			err = os.Rename(s.temp, s.c.Path)
		} else {
			err = os.Remove(s.c.Path)
		}
		if err == nil {
			list[i].temp = ""
			continue
		}
		for _, done := range list[:i] {
			if back := takeBack(done.c); back != nil {
				return fmt.Errorf("%w; and %s could not be taken back: %w", err, done.c.Path, back)
			}
		}
		return Refusal{err.Error()}
	}
	return nil
}

// stage writes the new content of a file to a temporary one beside it.
func stage(c Change) (string, error) {
	f, err := os.CreateTemp(filepath.Dir(c.Path), ".dstrewrite-*")
	if err != nil {
		return "", err
	}
	_, err = f.Write(c.New)
	err = errors.Join(err, f.Chmod(c.mode), f.Close())
	if err != nil {
		os.Remove(f.Name())
		return "", err
	}
	return f.Name(), nil
}

func takeBack(c Change) error {
	if c.Old == nil {
		return os.Remove(c.Path)
	}
	temp, err := stage(Change{Path: c.Path, New: c.Old, mode: c.mode})
	if err != nil {
		return err
	}
	return os.Rename(temp, c.Path)
}
