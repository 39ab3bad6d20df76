package image

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/simfs"
)

// A build can read the test's checkout. Its image then depends on each name that the build looked
// up and each directory that it listed. The names are relative to the test's directory, so that
// packages and machines whose files are equal get equal images.

// Prefixes of the paths of an image's inputs.
const (
	lookedUp = "lookup:"
	listed   = "list:"
)

// The working directory has the same path in every checkout, with room above it for "..".
const (
	mountPoint = "/src"
	level      = "_"
	levels     = 8
)

// A checkout is the repository or module that contains the test's working directory.
type checkout struct{ dir, module, top string }

func findCheckout() checkout {
	dir, _ := os.Getwd() // without one, there are no files
	c := checkout{dir: dir, top: dir}
	exists := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if exists("go.mod") && c.module == "" {
			c.module = dir
		}
		if exists("go.mod") || exists(".git") {
			c.top = dir
		}
		if exists(".git") {
			break
		}
	}
	return c
}

// find returns a file of the checkout, or nil. A relative name is in the test's directory or else
// in the root of its module.
func (c checkout) find(name string) *installed.File {
	candidates := []string{filepath.Join(c.dir, name)}
	if filepath.IsAbs(name) {
		candidates = []string{name}
	} else if filepath.IsLocal(name) && c.module != "" {
		candidates = append(candidates, filepath.Join(c.module, name))
	}
	for _, file := range candidates {
		if rel, err := filepath.Rel(c.top, file); err != nil || !filepath.IsLocal(rel) {
			continue
		}
		if target, err := filepath.EvalSymlinks(file); err == nil {
			return installed.Stat(target)
		}
	}
	return nil
}

// inCheckout reports whether an input is a name or a directory of the checkout.
func inCheckout(input string) bool {
	return strings.HasPrefix(input, lookedUp) || strings.HasPrefix(input, listed)
}

// observe returns the current digest of an input that is in the checkout.
func (c checkout) observe(input string) installed.Digest {
	var state string
	if name, ok := strings.CutPrefix(input, listed); ok {
		state = fmt.Sprintf("%q", view{c, name, ""}.names())
	} else if f := c.find(strings.TrimPrefix(input, lookedUp)); f != nil && f.Mode().IsDir() {
		state = "directory"
	} else if f != nil {
		digest, _ := f.Digest() // the build cannot read it either
		state = fmt.Sprint("file ", digest, f.Mode()&0o100)
	}
	sum := sha256.Sum256([]byte(state))
	return installed.DigestOf(sum[:])
}

// Outdated reports whether the checkout has changed since the image was built. A test can cause
// that within one process, by changing its files or its directory.
func (im *Image) Outdated() bool {
	c := sync.OnceValue(findCheckout)
	return im != nil && slices.ContainsFunc(im.inputs, func(b installed.Binary) bool {
		return inCheckout(b.Path) && c().changed(b)
	})
}

// note makes the image that is being built depend on a name or a directory of the checkout.
func (c checkout) note(input string) {
	installed.Use(input, func() installed.Digest { return c.observe(input) })
}

// MountCheckout makes the checkout readable on a disk of a build, and returns the path of the
// test's directory there. If one of the arguments contains the checkout's absolute path, that
// works too. It is called in kernel context.
func MountCheckout(disk *simfs.Disk, arguments []string) (dir string) {
	c := findCheckout()
	disk.Mount(mountPoint, view{c, path.Clean(strings.Repeat("../", levels)), mountPoint})
	if slices.ContainsFunc(arguments, func(a string) bool { return strings.Contains(a, c.top) }) {
		parent := filepath.Dir(c.top)
		disk.Mount(parent, view{c, parent, parent})
	}
	return mountPoint + strings.Repeat("/"+level, levels)
}

// A view is a directory of the checkout as a build sees it. Directories above the checkout are empty.
type view struct {
	checkout
	name string // for find
	path string // on the disk
}

var _ simfs.External = view{}

func (v view) Path() string                    { return v.path }
func (view) Mode() fs.FileMode                 { return fs.ModeDir | 0o755 }
func (view) Size() int64                       { return 0 }
func (view) Target() string                    { return "" } // find follows links
func (view) ReadAt([]byte, int64) (int, error) { return 0, fs.ErrInvalid }

func (v view) Names() []string {
	v.note(listed + v.name)
	return v.names()
}

func (v view) names() []string {
	if f := v.find(v.name); f != nil {
		return f.Names()
	}
	return nil
}

func (v view) Child(name string) simfs.External {
	child := view{v.checkout, path.Join(v.name, name), path.Join(v.path, name)}
	if name == level && path.Base(v.name) == ".." {
		child.name = path.Dir(v.name)
		return child
	}
	v.note(lookedUp + child.name)
	switch f := v.find(child.name); {
	case f == nil:
		return nil
	case f.Mode().IsDir():
		return child
	default:
		return f // which a program can also map or execute
	}
}
