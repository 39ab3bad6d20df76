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
	named := slices.Concat(passedVariables, dialect.ShardVariables(), valuesOf(args, "-env"))
	for _, entry := range environ {
		name, _, _ := strings.Cut(entry, "=")
		// DST_PATH leads to programs for this machine.
		own := dialect.Public(name) && name != installed.PathVariable && !strings.HasPrefix(name, engineVariable)
		if own || slices.Contains(named, name) {
			env = append(env, entry)
		}
	}
	return env
}

// names returns the names of variables.
func names(environ []string) (list []string) {
	for _, entry := range environ {
		if name, value, _ := strings.Cut(entry, "="); value != "" {
			list = append(list, name)
		}
	}
	return list
}
