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
	Release    string // whose patches apply: one of Supported
	GOOS       string
	GOARCH     string
	GOMODCACHE string
	GOCACHE    string
	GOFLAGS    string // effective, whether from the environment or from go env -w

	GOEXPERIMENT string
}

// Find asks the go command in PATH which toolchain it uses in dir ("" is the working directory). If
// that release is not supported, Find selects one that is, where GOTOOLCHAIN and the module allow it.
func Find(dir string) (*Toolchain, error) { return query{dir: dir}.find() }

// FindFor is like [Find] for a platform other than that of the environment.
func FindFor(dir, goos, goarch string) (*Toolchain, error) {
	return query{dir, []string{"GOOS=" + goos, "GOARCH=" + goarch}}.find()
}

// A query is the directory and the additional variables with which go env runs.
type query struct {
	dir  string
	vars []string
}

// A goEnv is the answer of go env.
type goEnv struct {
	GOROOT, GOVERSION, GOTOOLCHAIN string
	GOOS, GOARCH, GOEXPERIMENT     string
	GOMODCACHE, GOCACHE, GOFLAGS   string
	GOMOD, GOWORK                  string

	command string // the path of the go command
	version string // from GOROOT/VERSION
}

func (q query) find() (*Toolchain, error) {
	forgetRemovedTree()
	permitted, err := permitsNewer()
	if err != nil {
		return nil, err
	}
	env, err := q.ask()
	if _, ran := errors.AsType[*exec.ExitError](err); ran {
		return nil, fmt.Errorf("%w\nif it cannot obtain a toolchain, set GOTOOLCHAIN to one that you have, such as local or %s", err, fallback)
	}
	if err != nil {
		return nil, err
	}
	// This precedes the version checks, because no other version would help.
	if !platform.Supported(env.GOOS, env.GOARCH) {
		return nil, &PlatformError{env.GOOS, env.GOARCH}
	}
	release, supported := releaseOf(env.version)
	switch {
	case supported:
	case permitted && isNewer(env.version):
		release = Newest()
	default:
		env, err = q.selectSupported(env)
		if err != nil {
			return nil, err
		}
		release, _ = releaseOf(env.version)
	}
	// A go command and a GOROOT of two versions do not build anything; the
	// compiler's own message about it is hard to read.
	if Number(env.GOVERSION) != Number(env.version) {
		return nil, fmt.Errorf("the go command %s is %s, but GOROOT %s holds %s; unset GOROOT, or put GOROOT/bin first in PATH", env.command, env.GOVERSION, env.GOROOT, env.version)
	}
	return &Toolchain{
		GOROOT: filepath.Clean(env.GOROOT), Version: env.version, Reported: env.GOVERSION, Release: release,
		GOOS: env.GOOS, GOARCH: env.GOARCH, GOEXPERIMENT: env.GOEXPERIMENT,
		GOMODCACHE: env.GOMODCACHE, GOCACHE: env.GOCACHE, GOFLAGS: env.GOFLAGS,
	}, nil
}

func (q query) ask() (*goEnv, error) {
	gocmd, err := exec.LookPath("go")
	if err != nil {
		return nil, fmt.Errorf("expected a go command in PATH, found none (%w); install Go, or add its bin directory to PATH", err)
	}
	cmd := exec.Command(gocmd, "env", "-json", "GOROOT", "GOVERSION", "GOTOOLCHAIN", "GOOS", "GOARCH", "GOEXPERIMENT",
		"GOMODCACHE", "GOCACHE", "GOFLAGS", "GOMOD", "GOWORK")
	cmd.Dir = q.dir
	cmd.Env = append(cmd.Environ(), q.vars...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output() //dst:ignore escape the go command knows its own root
	if err != nil {
		return nil, fmt.Errorf("cannot find the Go toolchain: %s env failed: %w\n%s", gocmd, err, strings.TrimSpace(stderr.String()))
	}
	env := &goEnv{command: gocmd}
	if err := json.Unmarshal(out, env); err != nil {
		return nil, fmt.Errorf("cannot find the Go toolchain: expected JSON from %s env -json, found %q: %w", gocmd, out, err)
	}
	if env.GOROOT == "" {
		return nil, errors.New("the go command names no GOROOT; set GOROOT to a Go installation")
	}
	env.GOROOT = originOf(env.GOROOT)
	env.version, err = readVersion(env.GOROOT)
	return env, err
}

// Newer reports whether the toolchain is of a release that only [NewerVariable] permits.
func (t *Toolchain) Newer() bool { return isNewer(t.Version) }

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
