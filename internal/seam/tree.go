package seam

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
)

// treeFormat is part of every tree's key. Raise it when the layout of trees changes.
const treeFormat = 2

// originName is a file of a tree that names the GOROOT which it was made from.
const originName = "dst-origin"

// A Tree is a GOROOT for simulation builds, in the cache folder. It is the user's own
// with other files in some places: the rest are links or copies.
type Tree struct {
	GOROOT string // the tree
	Key    string // names the contents: equal keys are equal trees

	cache string
}

// Make writes the tree for t into the cache folder, or finds it there. The first time
// it builds the compiler and the linker, which takes a minute or so: it writes a line about
// that to say. Both stay in the cache until this process ends.
func Make(t *Toolchain, cacheDir string, say io.Writer) (*Tree, error) {
	s, err := setFor(t.Release)
	if err != nil {
		return nil, err
	}
	return s.make(t, cacheDir, func(files map[string]file) (string, error) { return t.tools(cacheDir, files, say) })
}

// make renders every file in memory, even if the tree exists. That takes milliseconds, and
// notices every change of the GOROOT. Whether the tree is complete follows from comparing
// it with these files, without a manifest that could be wrong itself.
func (s *set) make(t *Toolchain, cacheDir string, tools func(files map[string]file) (dir string, err error)) (*Tree, error) {
	list, err := s.changes(t)
	if err != nil {
		return nil, err
	}
	std, cmd := map[string]file{}, map[string]file{}
	for _, c := range list {
		to := std
		if strings.HasPrefix(c.file, "cmd/") {
			to = cmd
		}
		to["src/"+c.file] = file{text: c.after}
	}
	if len(cmd) > 0 {
		dir, err := tools(cmd)
		if err != nil {
			return nil, err
		}
		for _, tool := range toolNames {
			std[toolDir+tool+exeSuffix] = file{link: filepath.Join(dir, tool+exeSuffix)}
		}
	}
	std[originName] = file{text: t.GOROOT + "\n"}
	tree := &Tree{Key: keyOf(t, std), cache: cacheDir}
	tree.GOROOT = cache.GOROOTs.Path(cacheDir, tree.Key)
	if err := cache.Use(tree.GOROOT); err != nil {
		return nil, cacheError(err)
	}
	return tree, plant(tree.GOROOT, t.GOROOT, std)
}

// A file is one of a tree that differs from the GOROOT's: a text, or a link.
type file struct {
	text string
	link string // where it leads, if it is a link
}

// keyOf returns a name for a tree with these files: the same for the same contents.
func keyOf(t *Toolchain, files map[string]file) string {
	h := sha256.New()
	fmt.Fprintf(h, "format %d\ngo %s\ngoroot %s\n", treeFormat, cmp.Or(t.Reported, t.Version), t.GOROOT)
	if t.usesSIMD() {
		fmt.Fprintln(h, "simd")
	}
	for _, name := range sortedNames(files) {
		f := files[name]
		fmt.Fprintf(h, "%s %q %s\n", name, f.link, digest(f.text))
	}
	return Number(t.Version) + "-" + hex.EncodeToString(h.Sum(nil))[:20]
}

// plant makes dir a copy of root, except for the given files. Folders in which nothing
// differs are links, and so are all other files, unless they are [copied].
//
// It needs no lock. Each entry appears complete, by a rename or as a link, and all processes
// that make the same tree write the same. Entries that are right are left alone, so a build
// that reads them is not disturbed when a damaged tree is repaired.
func plant(dir, root string, files map[string]file) error {
	inside := map[string][]string{} // for each folder, the entries that differ or contain some that do
	for _, name := range sortedNames(files) {
		for name != "." {
			up := path.Dir(name)
			_, known := inside[up]
			inside[up] = append(inside[up], path.Base(name))
			if known {
				break
			}
			name = up
		}
	}
	for _, folder := range sortedNames(inside) {
		if err := plantFolder(dir, root, folder, inside[folder], files); err != nil {
			return cacheError(err)
		}
	}
	return nil
}

// plantFolder does so for one folder, whose entries in differ are not links to the GOROOT's.
func plantFolder(dir, root, folder string, differ []string, files map[string]file) error {
	to := filepath.Join(dir, filepath.FromSlash(folder))
	if err := os.MkdirAll(to, 0o777); err != nil {
		return err
	}
	have, err := os.ReadDir(to)
	if err != nil {
		return err
	}
	linked := map[string]bool{}
	for _, e := range have {
		linked[e.Name()] = e.Type() == os.ModeSymlink
	}
	other := map[string]bool{}
	for _, name := range differ {
		other[name] = true
		f, ok := files[path.Join(folder, name)]
		switch {
		case !ok: // a folder
		case f.link != "":
			err = link(f.link, filepath.Join(to, name), linked[name])
		default:
			err = keep(filepath.Join(to, name), []byte(f.text))
		}
		if err != nil {
			return err
		}
	}
	from := filepath.Join(root, filepath.FromSlash(folder))
	list, err := os.ReadDir(from)
	if err != nil && !os.IsNotExist(err) { // a new package has no folder there
		return err
	}
	for _, e := range list {
		name := e.Name()
		switch {
		case other[name]:
			continue
		case copied(folder):
			err = mirror(filepath.Join(from, name), filepath.Join(to, name))
		default:
			err = link(filepath.Join(from, name), filepath.Join(to, name), linked[name])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// link makes name a link to target. If there is a link already, it is right: the key of the
// tree determines where it leads.
func link(target, name string, there bool) error {
	if there {
		return nil
	}
	err := os.Symlink(target, name)
	if !os.IsExist(err) {
		return err
	}
	if to, rerr := os.Readlink(name); rerr != nil || to != target {
		return fmt.Errorf("expected a link to %s: %w; remove %s", target, err, name)
	}
	return nil
}

// keep writes data to a file, unless it is there already. The file is replaced by a rename, so
// that nobody reads half of it.
func keep(file string, data []byte) error {
	if old, err := os.ReadFile(file); err == nil && bytes.Equal(old, data) {
		return nil
	}
	dir := filepath.Dir(file)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	tmp, err := os.CreateTemp(dir, ".tmp-*")
	if err != nil {
		return err
	}
	_, err = tmp.Write(data)
	if cerr := tmp.Close(); err == nil {
		err = cerr
	}
	if err == nil {
		err = os.Rename(tmp.Name(), file)
	}
	if err != nil {
		os.Remove(tmp.Name())
	}
	return err
}

func cacheError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot store the simulation toolchain in the cache directory: %w (XDG_CACHE_HOME sets its location)", err)
}

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:])
}

var exeSuffix = map[string]string{"windows": ".exe"}[runtime.GOOS]
