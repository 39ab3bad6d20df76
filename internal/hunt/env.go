package hunt

import (
	"os"
	"slices"
	"strings"
)

// inherited returns the variables as NAME=value. A bare name has the value that it has in this
// process, and is left out if it has none.
func inherited(variables ...string) (env []string) {
	for _, v := range variables {
		if strings.Contains(v, "=") {
			env = append(env, v)
		} else if value, ok := os.LookupEnv(v); ok {
			env = append(env, v+"="+value)
		}
	}
	return env
}

// describesMachine reports whether a variable is about the real machine or terminal. Libraries read
// such variables routinely, and their values would be wrong on the host.
func describesMachine(name string) bool {
	return strings.HasSuffix(strings.ToUpper(name), "_PROXY") || strings.HasPrefix(name, "SSL_CERT_") || strings.HasPrefix(name, "XDG_") ||
		slices.Contains([]string{"TMPDIR", "GOTMPDIR", "GOROOT", "GOPATH", "TERM", "COLORTERM", "SHELL"}, name)
}

// warnOfVariables warns of variables that the tests would have seen under go test.
func (r *Result) warnOfVariables() {
	var names []string
	for _, t := range r.tests {
		names = merge(names, t.unset)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return os.Getenv(name) == "" || describesMachine(name) })
	if len(names) > 0 {
		r.warnings = append(r.warnings, "The tests read environment variables that are set here but not on the simulated host. To pass them, add:\n    -env "+
			strings.Join(names, " -env "))
	}
}
