package gocmd

import (
	"context"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
)

// Ordinary is like [Simulated] for the unpatched toolchain in goroot, and for an executable that the
// simulator runs. It adds no tag or flag, so it shares compiled packages with the user's own builds.
func Ordinary(ctx context.Context, goroot, verb, tags string, args ...string) (*exec.Cmd, error) {
	list, err := userTags(tags)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, filepath.Join(goroot, "bin", "go"), append([]string{verb, "-tags=" + strings.Join(list, ",")}, args...)...)
	// The simulated CPU lacks the features of later levels.
	cmd.Env = environ([]variable{{"GOROOT", goroot}, {"GOTOOLCHAIN", "local"}, {"GOFLAGS", "-buildvcs=false"}, {"GOWORK", "off"}, {"GOAMD64", "v1"}, {"GOARM64", "v8.0"}})
	return cmd, nil
}

// Clone returns an overlay with the same replacements, which stores further files in dir.
func (o *Overlay) Clone(dir string) *Overlay {
	return &Overlay{dir: dir, replace: maps.Clone(o.replace)}
}
