package launcher

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// A command can name files outside of the project, as in -junit=/tmp/report.xml, and tests define
// flags of their own. So each word that may be a path counts as one. A directory is mounted. A file is
// copied into the container, and what the command writes at such a path is copied back.

// pathsIn returns the absolute paths that some words may name, given the working directory.
func pathsIn(words []string, dir string) (paths []string) {
	for _, word := range words {
		_, value, _ := strings.Cut(word, "=")
		parts := strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune("=,:", r) })
		for _, part := range append(parts, word, value) {
			if part = strings.TrimSuffix(part, "/..."); part != "" && !strings.HasPrefix(part, "-") {
				paths = append(paths, gocmd.Absolute(dir, part))
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// addNamed makes the paths available to the command.
func addNamed(start *wire.Start, mounts *mountSet, paths []string) error {
	for _, path := range paths {
		if !mounts.covers(path) && gocmd.IsDir(path) && mounts.mountable(path) {
			mounts.addProject(path)
		}
	}
	for _, path := range paths {
		if mounts.covers(path) || ofImage(path) || gocmd.Within(path, mounts.modCache) {
			continue
		}
		start.Named = append(start.Named, path)
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			data, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			start.Files = append(start.Files, wire.File{Path: path, Mode: info.Mode(), Data: data})
		}
	}
	return nil
}

// copyBack stores a file that the command has written at or below a named path.
func copyBack(f *wire.File, named []string) error {
	if f.Path != filepath.Clean(f.Path) || !slices.ContainsFunc(named, func(path string) bool { return gocmd.Within(f.Path, path) }) {
		return fmt.Errorf("expected a file that the command names, found %s", f.Path)
	}
	if err := cmp.Or(os.MkdirAll(filepath.Dir(f.Path), 0o777), os.WriteFile(f.Path, f.Data, f.Mode.Perm())); err != nil {
		return fmt.Errorf("cannot copy a file out of the container: %w", err)
	}
	return nil
}
