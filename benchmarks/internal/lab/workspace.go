// Package lab runs third-party tests for the benchmarks: it downloads modules, isolates commands
// and measures their CPU time.
package lab

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A Workspace holds the sources, binaries and output for one dst checkout. Its paths are the same
// in every run, so that the build cache applies.
type Workspace struct {
	Checkout string
	Dir      string
	Dst      string // the command, built from Checkout
}

// newWorkspace builds the checkout's dst command in dir, or in the user cache if dir is empty.
func newWorkspace(ctx context.Context, checkout, dir string) (*Workspace, error) {
	checkout, err := filepath.Abs(checkout)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(checkout, "cmd", "dst")); err != nil {
		return nil, fmt.Errorf("expected a dst checkout for -dst: %w", err)
	}
	if _, err := Execute(ctx, "", "unshare", unshareArgs("true")...); err != nil {
		return nil, fmt.Errorf("the benchmark needs Linux, unshare, and root or user namespaces: %w", err)
	}
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return nil, err
		}
		dir = filepath.Join(cache, "dst-recall", fmt.Sprintf("%.4x", sha256.Sum256([]byte(checkout))))
	}
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	w := &Workspace{Checkout: checkout, Dir: dir, Dst: filepath.Join(dir, "dst")}
	_, err = Execute(ctx, checkout, "go", "build", "-o", w.Dst, "./cmd/dst")
	return w, err
}

// CopySource makes a fresh, writable copy of a directory and returns its path.
func (w *Workspace) CopySource(from, name string) (string, error) {
	dir := filepath.Join(w.Dir, "src", name)
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	return dir, os.CopyFS(dir, os.DirFS(from))
}

// Download copies module@version without the files in omit, and returns a directory in which the
// tests build without network access.
func (w *Workspace) Download(ctx context.Context, module string, tests Tests, omit ...string) (string, error) {
	var cached struct{ Dir, GoMod string }
	if err := goJSON(ctx, w.Dir, &cached, "mod", "download", "-json", module); err != nil {
		return "", err
	}
	dir, err := w.CopySource(cached.Dir, module)
	if err != nil {
		return "", err
	}
	for _, file := range omit {
		if !filepath.IsLocal(file) {
			return "", fmt.Errorf("expected a file of the module in omit, found %q", file)
		}
		if err := os.Remove(filepath.Join(dir, file)); err != nil {
			return "", err
		}
	}
	// The cache has a go.mod even for a release that predates modules.
	data, err := os.ReadFile(cached.GoMod)
	if err != nil {
		return "", err
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), data, 0o666); err != nil {
		return "", err
	}
	var mod struct {
		Replace []struct {
			Old, New struct{ Path, Version string }
		}
	}
	if err := goJSON(ctx, dir, &mod, "mod", "edit", "-json"); err != nil {
		return "", err
	}
	var edits []string
	for _, r := range mod.Replace {
		if r.New.Version == "" { // a directory of the repository that the download lacks
			edits = append(edits, "-dropreplace="+r.Old.Path)
		}
	}
	return dir, tests.Resolve(ctx, dir, edits...)
}

// Tests describes the tests of a module that are to be built.
type Tests struct {
	Packages []string
	Tags     string
	Require  []string // module@version, for dependencies that go.mod does not pin
}

// Resolve applies flags of go mod edit and the requirements to the module in dir, then downloads
// what the tests need.
func (t Tests) Resolve(ctx context.Context, dir string, edits ...string) error {
	for _, module := range t.Require {
		edits = append(edits, "-require="+module)
	}
	if _, err := Execute(ctx, dir, "go", append([]string{"mod", "edit", "-fmt"}, edits...)...); err != nil {
		return err
	}
	_, err := Execute(ctx, dir, "go", append([]string{"list", "-mod=mod", "-tags=" + t.Tags, "-deps", "-test"}, t.Packages...)...)
	return err
}

// environment returns the variables for child processes, without the user's dst settings other
// than the directories of the servers.
func environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "DST_") && !strings.HasPrefix(v, "DST_PATH=")
	})
	return append(env, "GOWORK=off", "DST_PART=1/1")
}

// Execute runs a trusted tool, with network access, and returns its standard output.
func Execute(ctx context.Context, dir, name string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, environment(), &stderr
	out, err := cmd.Output() //dst:ignore escape a command, outside of worlds
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%.1000s", cmd, err, &stderr, out)
	}
	return out, nil
}

// goJSON runs the go command and decodes its output.
func goJSON[T any](ctx context.Context, dir string, into *T, args ...string) error {
	out, err := Execute(ctx, dir, "go", args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}

// ReadJSON decodes a file, and rejects unknown fields.
func ReadJSON[T any](file string, into *T) error {
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(file), err)
	}
	return nil
}

// ReadResults is like [ReadJSON], for a file that does not exist before the first measurement.
func ReadResults[T any](file string, into *T) error {
	if err := ReadJSON(file, into); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// WriteJSON encodes a value as an indented file.
func WriteJSON[T any](file string, value T) error {
	data, err := json.MarshalIndent(value, "", "\t")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(data, '\n'), 0o666)
}
