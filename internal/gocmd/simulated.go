package gocmd

import (
	"context"
	"os/exec"

	"github.com/dstkit/dst/internal/seam"
)

// Simulated returns a go command that builds for simulation with the user's tags, but without the
// files that are for simulation only (tag dst). It ignores GOFLAGS; see [TestFlagsIn].
func Simulated(ctx context.Context, t *seam.Toolchain, tree *seam.Tree, verb, tags string, args ...string) (*exec.Cmd, error) {
	list, err := SplitTags(tags)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, t.Go(), append([]string{verb, "-tags=" + mergeTags(list, simTags[1:])}, args...)...)
	// An empty GOFLAGS would not override the value of go env -w.
	cmd.Env = environ(append(pinned(tree, executable()), variable{"GOFLAGS", "-buildvcs=false"}, variable{"GOWORK", "off"}))
	return cmd, nil
}
