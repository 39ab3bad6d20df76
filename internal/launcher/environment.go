package launcher

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/kernel/installed"
)

// passedVariables affect builds and runs, and hold no secrets.
var passedVariables = strings.Fields(`CGO_ENABLED GODEBUG GOEXPERIMENT GOFIPS140 GOGC GOMAXPROCS GOMEMLIMIT GORACE
	GOTRACEBACK GOWORK TERM CI`)

// environment returns the variables that a command gets from the user's: dst's own, a few of Go's,
// and those that its -env flags name.
func environment(environ, args []string) (env []string) {
	named := slices.Concat(passedVariables, dialect.ShardVariables())
	for i, arg := range args {
		name, value, joined := strings.Cut(arg, "=")
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		if name == "-env" || name == "--env" {
			named = append(named, value)
		}
	}
	for _, entry := range environ {
		name, _, _ := strings.Cut(entry, "=")
		// DST_PATH leads to programs for this machine.
		own := strings.HasPrefix(name, "DST_") && name != installed.PathVariable && !dialect.Private(name) && !strings.HasPrefix(name, engineVariable)
		if own || slices.Contains(named, name) {
			env = append(env, entry)
		}
	}
	return env
}
