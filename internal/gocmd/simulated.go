package gocmd

import (
	"os/exec"
	"strings"

	"github.com/dstkit/dst/internal/seam"
)

// Simulated returns a go command that builds for simulation, as the user's GOFLAGS say, but
// without what lies in files for simulation only (tag dst). Flags follow the verb.
func Simulated(t *seam.Toolchain, tree *seam.Tree, verb string, args ...string) (*exec.Cmd, error) {
	l, err := parseGoflags(t.GOFLAGS)
	if err != nil {
		return nil, err
	}
	argv := []string{verb, "-tags=" + mergeTags(l.tags, simTags[1:])}
	var kept []string // stay in GOFLAGS, where each verb ignores the flags that it does not know
	for _, w := range l.rest {
		if name, _, _, _ := splitFlag(w); !strings.HasPrefix(name, "mod") {
			kept = append(kept, w)
		}
	}
	flags, err := joinQuoted(kept)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(t.Go(), append(argv, args...)...)
	cmd.Env = environ(append(pinned(tree), variable{"GOFLAGS", flags}, variable{"GOWORK", "off"}))
	return cmd, nil
}
