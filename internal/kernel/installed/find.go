// Package installed finds the real machine's programs for dst.Command, and reads and identifies
// their files. Inside a world, its functions are called in kernel context.
package installed

import (
	"cmp"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// PathVariable lists directories that are searched before PATH.
const PathVariable = "DST_PATH"

// Find returns the absolute path of the first of the named programs that is installed. A name with a
// slash is a path. The directory of the result has no symbolic links; its last element may be one,
// since some programs look at the name that they are called by.
func Find(names ...string) (string, error) {
	for path := range All(names...) {
		return path, nil
	}
	return "", &NotFoundError{names[0]}
}

// All returns every path that [Find] could return, in the order of preference. A path may repeat.
func All(names ...string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, name := range names {
			candidates := []string{name}
			if !strings.Contains(name, "/") {
				candidates = nil
				for _, dir := range searchPath() {
					candidates = append(candidates, filepath.Join(dir, name))
				}
			}
			for _, path := range candidates {
				if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
					continue
				}
				dir, err := filepath.Abs(filepath.Dir(path))
				if err == nil {
					dir, err = filepath.EvalSymlinks(dir)
				}
				if err == nil && !yield(filepath.Join(dir, filepath.Base(path))) {
					return
				}
			}
		}
	}
}

func searchPath() []string {
	dirs := slices.Concat(filepath.SplitList(os.Getenv(PathVariable)), filepath.SplitList(os.Getenv("PATH")))
	if prefix := os.Getenv("CONDA_PREFIX"); prefix != "" {
		dirs = append(dirs, filepath.Join(prefix, "bin"))
	}
	dirs = append(dirs, "/usr/local/bin", "/usr/bin", "/bin", "/usr/sbin", "/usr/local/pgsql/bin")
	// Distributions keep each major version of PostgreSQL in a directory that is not in PATH.
	for _, pattern := range []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin"} {
		versions, _ := filepath.Glob(pattern) // the patterns are valid
		slices.SortFunc(versions, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(b, a)) })
		dirs = append(dirs, slices.DeleteFunc(versions, func(dir string) bool { return strings.Contains(dir, ".") })...) // before version 10
	}
	return slices.DeleteFunc(dirs, func(dir string) bool { return dir == "" })
}

// A NotFoundError reports that a program is not installed.
type NotFoundError struct{ Name string }

func (e *NotFoundError) Error() string {
	if strings.Contains(e.Name, "/") {
		return fmt.Sprintf("expected an executable file at %s, found none; %s", e.Name, e.Remedy())
	}
	return fmt.Sprintf("%q is not in %s, PATH or the usual locations; %s", e.Name, PathVariable, e.Remedy())
}

// MissingOnMachine marks the error for event.Failure.CausedBy.
func (*NotFoundError) MissingOnMachine() {}

// Remedy says how to install the program.
func (e *NotFoundError) Remedy() string {
	var pkg string
	switch name := filepath.Base(e.Name); {
	case name == "postgres", name == "initdb", name == "psql", strings.HasPrefix(name, "pg_"):
		pkg = "postgresql"
	case strings.HasPrefix(name, "redis-"):
		pkg = "redis-server"
	case strings.HasPrefix(name, "valkey-"):
		pkg = "valkey-server"
	case name == "mysqld", name == "mysql", strings.HasPrefix(name, "mysql_"), strings.HasPrefix(name, "mariadb"):
		return fmt.Sprintf(`run "apt-get install mariadb-server", or "micromamba create -y -p DIR -c conda-forge mysql-server mysql-client" and set %s=DIR/bin`, PathVariable)
	default:
		return "install it, or add its directory to " + PathVariable
	}
	return fmt.Sprintf(`run "apt-get install %[1]s", or "micromamba create -y -p DIR -c conda-forge %[1]s" and set %s=DIR/bin`, pkg, PathVariable)
}
