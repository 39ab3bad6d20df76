package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// A workspace holds the sources, binaries and output for one dst checkout. Its paths are the same
// in every run, so that the build cache applies.
type workspace struct {
	checkout string
	dir      string
	dst      string // the command, built from checkout
}

func newWorkspace(ctx context.Context, checkout, dir string) (*workspace, error) {
	checkout, err := filepath.Abs(checkout)
	if err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(checkout, "cmd", "dst")); err != nil {
		return nil, fmt.Errorf("expected a dst checkout for -dst: %w", err)
	}
	if _, err := execute(ctx, "", "unshare", unshareArgs("true")...); err != nil {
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
	w := &workspace{checkout: checkout, dir: dir, dst: filepath.Join(dir, "dst")}
	_, err = execute(ctx, checkout, "go", "build", "-o", w.dst, "./cmd/dst")
	return w, err
}

// measure runs one version of a case.
func (w *workspace) measure(ctx context.Context, b *bug, v version) (*result, error) {
	output := filepath.Join(w.dir, "output", b.name, string(v))
	if err := errors.Join(os.RemoveAll(output), os.MkdirAll(output, 0o777)); err != nil {
		return nil, err
	}
	if b.Kind == hunt {
		return w.hunt(ctx, b, v, output)
	}
	return w.sweep(ctx, b, v, output)
}

// copySource makes a fresh, writable copy of a directory and returns its path.
func (w *workspace) copySource(from, name string) (string, error) {
	dir := filepath.Join(w.dir, "src", name)
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	return dir, os.CopyFS(dir, os.DirFS(from))
}

// editModule applies flags of go mod edit and the case's requirements to the module in dir, then
// downloads what the test needs with the given build tags.
func editModule(ctx context.Context, dir string, b *bug, tags string, edits ...string) error {
	for _, module := range b.Require {
		edits = append(edits, "-require="+module)
	}
	if _, err := execute(ctx, dir, "go", append([]string{"mod", "edit", "-fmt"}, edits...)...); err != nil {
		return err
	}
	_, err := execute(ctx, dir, "go", "list", "-mod=mod", "-tags="+tags, "-deps", "-test", b.Package)
	return err
}

// environment returns the variables for child processes, without the user's dst settings.
func environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "DST_") })
	return append(env, "GOWORK=off", "DST_PART=1/1")
}

// execute runs a trusted tool, with network access, and returns its standard output.
func execute(ctx context.Context, dir, name string, args ...string) ([]byte, error) {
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
	out, err := execute(ctx, dir, "go", args...)
	if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}
