package seam

import (
	"cmp"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"

	"golang.org/x/mod/modfile"

	"github.com/dstkit/dst/internal/base/cache"
)

// NewerVariable is the environment variable that permits a Go release after the supported ones.
const NewerVariable = "DST_NEWER_GO"

// permitsNewer returns the setting of [NewerVariable].
func permitsNewer() (bool, error) {
	switch value := os.Getenv(NewerVariable); value {
	case "", "off":
		return false, nil
	case "on":
		return true, nil
	default:
		return false, fmt.Errorf("%s: expected on or off, found %q", NewerVariable, value)
	}
}

// selectSupported has the go command switch from the unsupported toolchain of env to a supported
// one. The choice holds for all later go commands of this process.
func (q query) selectSupported(env *goEnv) (*goEnv, error) {
	refuse := func(advice string, args ...any) error {
		return &ReleaseError{Found: env.version, GOROOT: env.GOROOT, Advice: fmt.Sprintf(advice, args...)}
	}
	wanted := fallback
	file, required := env.goLine()
	if version.Compare(required, wanted) > 0 {
		wanted = required
	}
	if isNewer(wanted) {
		return nil, refuse("%s requires %s, so update dst, or lower the go line if the code and its dependencies allow it", file, required)
	}

	switch env.GOTOOLCHAIN {
	case "auto", "local+auto":
	case "path", "local+path": // it forbids downloads
		if _, err := exec.LookPath(wanted); err != nil {
			return nil, refuse("GOTOOLCHAIN is %s and PATH has no %s, so set GOTOOLCHAIN=%[2]s", env.GOTOOLCHAIN, wanted)
		}
	case "":
		return nil, refuse("this go command cannot switch versions, so install %s", wanted)
	default:
		return nil, refuse("GOTOOLCHAIN is %s, so set GOTOOLCHAIN=%s", env.GOTOOLCHAIN, wanted)
	}

	q.vars = append(q.vars, "GOTOOLCHAIN="+wanted)
	selected, err := q.ask()
	if err != nil {
		return nil, fmt.Errorf("%w\n%w", refuse("the go command cannot obtain %s, so install it and put it first in PATH", wanted), err)
	}
	if _, ok := releaseOf(selected.version); !ok {
		return nil, refuse("the go command ignores GOTOOLCHAIN=%s, so install that version and put it first in PATH", wanted)
	}
	if firstSelection(env.version, wanted) {
		notify("%s is not supported, so simulation builds use %s; set GOTOOLCHAIN to choose another version", env.version, wanted)
	}
	return selected, cmp.Or(os.Setenv("GOTOOLCHAIN", wanted), os.Unsetenv("GOROOT"))
}

// goLine returns the oldest version that the workspace or module allows, such as "go1.26.0", and the
// file that says so. The version is empty if the file is missing or invalid, which a build reports.
func (env *goEnv) goLine() (file, required string) {
	file = env.GOMOD
	if filepath.IsAbs(env.GOWORK) {
		file = env.GOWORK
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return file, ""
	}
	parsed, err := modfile.ParseLax(file, data, nil)
	if err != nil || parsed.Go == nil {
		return file, ""
	}
	return file, "go" + parsed.Go.Version
}

// firstSelection reports whether the user has yet to learn that one version replaces another.
func firstSelection(installed, selected string) bool {
	root, err := cache.Dir()
	if err != nil {
		return true
	}
	return Mark{cache.Built.Path(root, selected+"-"+digest(installed)[:20]), "selected"}.Set()
}
