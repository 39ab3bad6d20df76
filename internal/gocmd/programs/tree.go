package programs

import (
	"os"
	"path"
	"path/filepath"

	"github.com/dstkit/dst/internal/gocmd"
	"golang.org/x/mod/modfile"
)

// enclosed returns the directory that a package has, or would have, in one of the modules that
// contain from. It returns "" if the import path belongs to none of them.
func enclosed(pkg, from string) string {
	for root := range gocmd.Upward(from) {
		if mod := modulePath(root); mod != "" && gocmd.Within(pkg, mod) {
			dir := filepath.Join(root, pkg[len(mod):])
			if _, path := importPath(dir); path == pkg {
				return dir
			}
		}
	}
	return ""
}

// nearest returns the file with the given name in dir or its closest parent, or "".
func nearest(dir, name string) string {
	if dir = gocmd.Enclosing(dir, name); dir == "" {
		return ""
	}
	return filepath.Join(dir, name)
}

// importPath returns the root of the module that contains dir, and the import path of dir.
// Both are "" outside of modules.
func importPath(dir string) (root, pkg string) {
	for root := range gocmd.Upward(dir) {
		if mod := modulePath(root); mod != "" {
			return root, path.Join(mod, dir[len(root):])
		}
	}
	return "", ""
}

// modulePath returns the path of the module whose root is dir, or "".
func modulePath(dir string) string {
	data, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most directories have none
	return modfile.ModulePath(data)
}

// relative returns the path that leads from one absolute path to another.
func relative(from, to string) string {
	path, _ := filepath.Rel(from, to) // cannot fail for absolute paths
	return path
}
