package seam

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
)

// toolNames are the tools that simulation builds have of their own.
var toolNames = []string{"compile", "link"}

const toolDir = "pkg/tool/" + runtime.GOOS + "_" + runtime.GOARCH + "/"

// tools builds the compiler and the linker from t's own source, with the given files in place of
// the originals, or finds them in the cache folder. It returns the folder that they are in.
//
//dst:ignore escape the go command builds its own compiler
func (t *Toolchain) tools(cacheDir string, files map[string]file, say io.Writer) (dir string, err error) {
	key := keyOf(t, files)
	dir = cache.Tools.Path(cacheDir, key)
	if err := cache.Use(dir); err != nil {
		return "", cacheError(err)
	}
	if built(dir) {
		return dir, nil
	}
	unlock, err := lock(filepath.Join(dir, "lock"), func() {
		fmt.Fprintf(say, "dst: waiting for another process that builds the compiler of %s for simulation\n", t.Version)
	})
	if err != nil {
		return "", cacheError(err)
	}
	defer unlock()
	if built(dir) { // by the process that had the lock
		return dir, nil
	}
	fmt.Fprintf(say, "dst: building the compiler of %s for simulation (once per Go version; half a minute to two minutes on two cores)\n", t.Version)
	root := filepath.Join(dir, "goroot")
	files = maps.Clone(files)
	if err := t.leaveOut(files); err != nil {
		return "", err
	}
	if err := plant(root, t.GOROOT, files); err != nil {
		return "", err
	}
	leftovers, _ := fs.Glob(os.DirFS(dir), ".tmp-*") // of builds that were killed
	for _, name := range leftovers {
		_ = os.RemoveAll(filepath.Join(dir, name)) // it only takes space
	}
	tmp, err := os.MkdirTemp(dir, ".tmp-*")
	if err != nil {
		return "", cacheError(err)
	}
	defer os.RemoveAll(tmp)
	// The go command keeps compiled packages by what the compiler says of itself, of which
	// the key is a part. So it does not take packages of another compiler for those of this one.
	// The compiler also refuses a go command whose version differs from its own.
	ldflags := "-ldflags=-w -X cmd/internal/objabi.dstKey=" + key + " -X 'runtime.buildVersion=" + t.Reported + "'"
	args := []string{"build", "-pgo=off", ldflags, "-o", tmp + string(filepath.Separator)}
	args = append(args, quickFlags()...)
	for _, tool := range toolNames {
		args = append(args, "cmd/"+tool)
	}
	cmd := exec.Command(t.Go(), args...)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOROOT="+root, "GOTOOLCHAIN=local", "GOENV=off", "GOFLAGS=", "GOWORK=off", "GOEXPERIMENT=", "GO111MODULE=",
		"GOOS="+runtime.GOOS, "GOARCH="+runtime.GOARCH, "CGO_ENABLED=0", "GOCACHE="+t.GOCACHE)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("cannot build the compiler of %s for simulation: %w\n%s", t.Version, err, strings.TrimSpace(out.String()))
	}
	for _, tool := range toolNames {
		if err := os.Rename(filepath.Join(tmp, tool+exeSuffix), filepath.Join(dir, tool+exeSuffix)); err != nil {
			return "", cacheError(err)
		}
	}
	return dir, nil
}

// built reports whether all tools are in dir. Each gets there by a rename, so it is complete.
func built(dir string) bool {
	for _, tool := range toolNames {
		if _, err := os.Stat(filepath.Join(dir, tool+exeSuffix)); err != nil {
			return false
		}
	}
	return true
}

func sortedNames[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
