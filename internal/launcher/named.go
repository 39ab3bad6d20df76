package launcher

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// A command can name files outside of the project, as in -junit=/tmp/report.xml, and tests define
// flags of their own. So each word that may be a path counts as one. A directory is mounted. A file is
// copied into the container, and what the command writes at such a path is copied back.

// maxCopied is the size above which a file is mounted instead.
const maxCopied = 128 << 20

// pathsIn returns the absolute paths that some words may name, relative to any of the directories.
func pathsIn(words []string, dirs ...string) (paths []string) {
	for _, word := range words {
		_, value, _ := strings.Cut(word, "=")
		parts := strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune("=,: ", r) })
		for _, part := range append(parts, word, value) {
			if part = strings.TrimSuffix(part, "/..."); part != "" && !strings.HasPrefix(part, "-") {
				for _, dir := range dirs {
					paths = append(paths, gocmd.Absolute(dir, part))
				}
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// valuesOf returns the values that some words give to the flags or variables with the names.
func valuesOf(words []string, names ...string) (values []string) {
	for i, word := range words {
		name, value, joined := strings.Cut(word, "=")
		if !joined && i+1 < len(words) {
			value = words[i+1]
		}
		if slices.Contains(names, strings.Replace(name, "--", "-", 1)) {
			values = append(values, value)
		}
	}
	return values
}

// referredTo returns the paths that the files of a command refer to.
func referredTo(words []string, dir string) (paths []string) {
	for _, list := range pathsIn(valuesOf(words, "-requests", "-login"), dir) { // bodies and variables are beside it
		if gocmd.Exists(list) {
			paths = append(paths, filepath.Dir(list))
		}
	}
	for _, file := range valuesOf(words, "-overlay") {
		var overlay struct{ Replace map[string]string }
		if data, err := os.ReadFile(gocmd.Absolute(dir, file)); err == nil && json.Unmarshal(data, &overlay) == nil { // the go command reports errors
			paths = append(paths, pathsIn(slices.Sorted(maps.Values(overlay.Replace)), dir)...)
		}
	}
	return paths
}

// addNamed makes available what the words of a command name, and what the project links to.
func addNamed(start *wire.Start, mounts *mountSet, words []string, dir string) error {
	paths := slices.Concat(pathsIn(words, dir), referredTo(words, dir))
	dirs := []string{dir} // a test resolves its flags in its package
	for _, path := range paths {
		if isPipe(path) {
			return gocmd.UsageError("a container cannot use the pipe " + path + "; name a regular file")
		} else if gocmd.IsDir(path) && mounts.mountable(path) {
			mounts.addProject(path)
			dirs = append(dirs, path)
		}
	}
	for _, path := range mounts.linked {
		if gocmd.IsDir(path) && mounts.mountable(path) {
			mounts.add(path, false)
		}
	}
	paths = slices.Concat(paths, mounts.linked, pathsIn(testFlags(words), dirs...), profiles(words, dir))
	results := pathsIn(valuesOf(words, "-dst.json", "DST_JSON"), dirs...)
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		if mounts.covers(path) || ofImage(path) || gocmd.Within(path, mounts.modCache) {
			continue
		}
		start.Named = append(start.Named, path)
		switch info, err := os.Stat(path); {
		case slices.Contains(results, path):
			start.Appended = append(start.Appended, path) // other commands may write to it meanwhile
		case err != nil || !info.Mode().IsRegular():
		case info.Size() > maxCopied:
			mounts.list = append(mounts.list, wire.Mount{Dir: path})
		default:
			data, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			start.Files = append(start.Files, wire.File{Path: path, Mode: info.Mode(), Data: data})
		}
	}
	return nil
}

// testFlags returns the values of the settings that a test binary reads.
func testFlags(words []string) []string {
	var names []string
	for _, setting := range dialect.TestSettings {
		names = append(names, "-dst."+setting, dialect.Variable(setting))
	}
	return valuesOf(words, names...)
}

// profiles returns the paths of the profiles that go test writes into its -outputdir.
func profiles(words []string, dir string) []string {
	files := valuesOf(words, "-blockprofile", "-coverprofile", "-cpuprofile", "-memprofile", "-mutexprofile", "-trace")
	return pathsIn(files, pathsIn(valuesOf(words, "-outputdir"), dir)...)
}

// isPipe reports whether a path leads to a stream that the container lacks.
func isPipe(path string) bool {
	if slices.Contains([]string{"/dev/stdout", "/dev/stderr", "/dev/fd/1", "/dev/fd/2"}, path) {
		return false
	}
	info, err := os.Stat(path)
	return path == "/dev/stdin" || filepath.Dir(path) == "/dev/fd" || err == nil && info.Mode()&os.ModeNamedPipe != 0
}

// outermost returns the highest directory at or above dir that hides no files of the image.
func outermost(dir string) string {
	for !ofImage(filepath.Dir(dir)) {
		dir = filepath.Dir(dir)
	}
	return dir
}
