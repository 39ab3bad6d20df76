// Package cmdtest runs the scripts that test the toolkit's commands.
package cmdtest

import (
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/seam"
	"github.com/dstkit/dst/sched"
)

// MissingAttr is the key of a test attribute that names a tool which a script asked for and the
// machine lacks. CI fails on it, since a script that stops or omits a line still passes.
const MissingAttr = "missing"

// Run runs the scripts in testdata/script of the command in the working folder, with more
// commands for scripts. They share the build cache and the GOROOT for simulation with
// everything else on the machine: one in another place would have the standard library
// compiled again. Short mode leaves out those that need a second or third standard library.
func Run(t *testing.T, more map[string]func(ts *testscript.TestScript, neg bool, args []string)) {
	var env struct{ GOCACHE, GOMODCACHE, CGO_ENABLED, GOOS, GOARCH, GOPATH, GOPROXY string }
	out, err := exec.Command("go", "env", "-json").Output() //dst:ignore escape tests of commands run commands
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out, &env); err != nil {
		t.Fatal(err)
	}
	if env.GOOS != "linux" {
		t.Skip("simulation builds are for linux")
	}
	std, err := seam.Find("") // these tests may run in a simulation build, with a GOROOT for that
	if err != nil {
		t.Fatal(err)
	}
	cacheDir, err := cache.Dir()
	if err != nil {
		t.Fatal(err)
	}
	repo, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]func(*testscript.TestScript, bool, []string){"exitcode": exitCodeCmd}
	maps.Copy(all, more)
	have := func(tool string, found bool) bool {
		if !found {
			t.Attr(MissingAttr, tool)
		}
		return found
	}
	testscript.Run(t, testscript.Params{ //dst:ignore escape,wallclock tests of commands run commands
		Dir: "testdata/script",
		Setup: func(e *testscript.Env) error {
			e.Setenv("GOCACHE", env.GOCACHE)
			e.Setenv("GOMODCACHE", env.GOMODCACHE)
			e.Setenv("XDG_CACHE_HOME", filepath.Dir(cacheDir))
			e.Setenv(cache.LimitVariable, "off") // the cache is the user's
			e.Setenv("CGO_ENABLED", env.CGO_ENABLED)
			e.Setenv("GOENV", "off")
			e.Setenv("GOFLAGS", "-vet=off") // it would analyze the standard library for each set of tags
			e.Setenv("GOPROXY", "off")
			e.Setenv("PROXY", env.GOPROXY)
			e.Setenv("USERGOPATH", env.GOPATH)
			e.Setenv("GOTOOLCHAIN", "local")
			e.Setenv("GOTELEMETRY", "off")
			e.Setenv("STDROOT", std.GOROOT)
			e.Setenv("REPO", repo)
			e.Setenv(installed.PathVariable, os.Getenv(installed.PathVariable))
			for _, name := range []string{"PODMAN_IMAGE", "PODMAN_FLAGS", "PODMAN_RUN"} { // of .ci/long launcher
				e.Setenv(name, os.Getenv(name))
			}
			return nil
		},
		Cmds: all,
		Condition: func(cond string) (bool, error) {
			if v, ok := strings.CutPrefix(cond, "toolchain:"); ok {
				dirs, err := filepath.Glob(filepath.Join(env.GOMODCACHE, "golang.org", "toolchain@*-"+v+"."+env.GOOS+"-"+env.GOARCH))
				return have(v, len(dirs) == 1), err
			}
			if name, ok := strings.CutPrefix(cond, "installed:"); ok { // and dst can run it
				_, err := installed.Find(name)
				return have(name, err == nil), nil
			}
			if cond == "cgo" {
				return have(cond, env.CGO_ENABLED == "1"), nil
			}
			switch cond {
			case "root":
				return os.Getuid() == 0, nil
			case "slow":
				return os.Getenv("SLOW") != "", nil
			case "podman":
				return os.Getenv("PODMAN_IMAGE") != "", nil
			case "sim":
				return sched.Available(), nil
			}
			return false, errors.New("unknown condition")
		},
	})
}

// exitCodeCmd runs a command that has to end with the status given first.
func exitCodeCmd(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exitcode N command [args...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	err = ts.Exec(args[1], args[2:]...) //dst:ignore escape,wallclock tests of commands run commands
	got := 0
	if ee, ok := errors.AsType[*exec.ExitError](err); ok {
		got = ee.ExitCode()
	} else if err != nil {
		ts.Fatalf("%v", err)
	}
	if got != want {
		ts.Fatalf("exit status %d, want %d", got, want)
	}
}
