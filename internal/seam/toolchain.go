package seam

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/platform"
)

// A Toolchain is the Go installation that the user's go command chooses in the
// user's folder, GOTOOLCHAIN and the toolchain line of go.mod considered.
type Toolchain struct {
	GOROOT     string
	Version    string // from GOROOT/VERSION, e.g. "go1.26.8"
	Reported   string // by the go command, e.g. "go1.26.8-X:nodwarf5"
	Release    string // one of Supported
	GOOS       string
	GOARCH     string
	GOMODCACHE string
	GOCACHE    string
	GOFLAGS    string // effective, whether from the environment or from go env -w
}

// Find asks the go command in PATH which toolchain it uses in dir ("" is the
// working directory), and refuses a release or platform that has no patches.
func Find(dir string) (*Toolchain, error) { return find(dir, nil) }

// FindFor is like [Find] for a platform other than that of the environment.
func FindFor(dir, goos, goarch string) (*Toolchain, error) {
	return find(dir, []string{"GOOS=" + goos, "GOARCH=" + goarch})
}

func find(dir string, vars []string) (*Toolchain, error) {
	forgetRemovedTree()
	gocmd, err := exec.LookPath("go")
	if err != nil {
		return nil, fmt.Errorf("expected a go command in PATH, found none (%w); install Go, or add its bin directory to PATH", err)
	}
	cmd := exec.Command(gocmd, "env", "-json", "GOROOT", "GOVERSION", "GOOS", "GOARCH", "GOMODCACHE", "GOCACHE", "GOFLAGS")
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), vars...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output() //dst:ignore escape the go command knows its own root
	if err != nil {
		return nil, fmt.Errorf("cannot find the Go toolchain: %s env failed: %w\n%s", gocmd, err, strings.TrimSpace(stderr.String()))
	}
	var env struct{ GOROOT, GOVERSION, GOOS, GOARCH, GOMODCACHE, GOCACHE, GOFLAGS string }
	if err := json.Unmarshal(out, &env); err != nil {
		return nil, fmt.Errorf("cannot find the Go toolchain: expected JSON from %s env -json, found %q: %w", gocmd, out, err)
	}
	if env.GOROOT == "" {
		return nil, errors.New("the go command names no GOROOT; set GOROOT to a Go installation")
	}
	env.GOROOT = originOf(env.GOROOT)
	v, err := readVersion(env.GOROOT)
	if err != nil {
		return nil, err
	}
	// This precedes the version checks, because no other version would help.
	if !platform.Supported(env.GOOS, env.GOARCH) {
		return nil, &PlatformError{env.GOOS, env.GOARCH}
	}
	release, ok := releaseOf(v)
	if !ok {
		return nil, &ReleaseError{Found: v, GOROOT: env.GOROOT}
	}
	// A go command and a GOROOT of two versions do not build anything; the
	// compiler's own message about it is hard to read.
	if Number(env.GOVERSION) != Number(v) {
		return nil, fmt.Errorf("the go command %s is %s, but GOROOT %s holds %s; unset GOROOT, or put GOROOT/bin first in PATH", gocmd, env.GOVERSION, env.GOROOT, v)
	}
	return &Toolchain{
		GOROOT: filepath.Clean(env.GOROOT), Version: v, Reported: env.GOVERSION, Release: release,
		GOOS: env.GOOS, GOARCH: env.GOARCH,
		GOMODCACHE: env.GOMODCACHE, GOCACHE: env.GOCACHE, GOFLAGS: env.GOFLAGS,
	}, nil
}

// Go is the go command that belongs to the GOROOT.
func (t *Toolchain) Go() string { return filepath.Join(t.GOROOT, "bin", "go"+exeSuffix) }

// Origin returns the unpatched GOROOT that a GOROOT for simulation was made from.
func Origin(goroot string) string { return originOf(goroot) }

// originOf returns the GOROOT that a tree was made from, and any other GOROOT as it is. In a
// shell that has evaluated "dst env", the GOROOT is a tree.
func originOf(goroot string) string {
	if origin, err := os.ReadFile(filepath.Join(goroot, originName)); err == nil {
		return strings.TrimSpace(string(origin))
	}
	return goroot
}

// forgetRemovedTree unsets GOROOT if it is from "dst env" and has since been removed from the cache.
// No go command would run with it, so the tree could not be made again.
func forgetRemovedTree() {
	if goroot := os.Getenv("GOROOT"); cache.GOROOTs.Has(goroot) && originOf(goroot) == goroot {
		_ = os.Unsetenv("GOROOT") // the name is valid
	}
}
