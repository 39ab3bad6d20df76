package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/platform"
	"github.com/dstkit/dst/internal/firsttest"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/seam"
)

// A finding is what doctor says of one thing that simulation needs.
type finding struct {
	Name   string `json:"name"`
	State  string `json:"state"`            // ok, missing, or limited: simulation works without it
	Found  string `json:"found"`            // what is there, or is not
	Remedy string `json:"remedy,omitempty"` // what to do about it
}

const doctorHelp = `With -selftest, it also builds and runs a simulation. That checks that your Go's runs are
deterministic and its processes isolated, and takes a minute or two if nothing is compiled yet.`

// doctorFlags are the flags of dst doctor.
type doctorFlags struct{ json, selfTest bool }

func parseDoctor(args []string) (flags doctorFlags, err error) {
	fs := flag.NewFlagSet("doctor", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.BoolVar(&flags.json, "json", false, "")
	fs.BoolVar(&flags.selfTest, "selftest", false, "")
	if err := fs.Parse(args); err != nil {
		return flags, gocmd.UsageError(fmt.Sprintf("doctor: %v; it takes -json and -selftest", err))
	}
	return flags, gocmd.NoArgs("doctor", fs.Args())
}

func runDoctor(args []string, stdout, stderr io.Writer) error {
	flags, err := parseDoctor(args)
	if err != nil {
		return err
	}
	var all, tested []row
	if flags.selfTest { // first, since its result decides whether the Go is refused
		tested = []row{{finding: selfTest(stderr)}}
	}
	for _, f := range examine() {
		if all = append(all, row{finding: f}); f.Name == "cache" {
			all = append(all, cacheSize())
		}
	}
	return printRows(append(all, tested...), flags.json, stdout)
}

// selfTest runs the self-test, and prints the output of a failure.
func selfTest(stderr io.Writer) finding {
	t, err := seam.Find("")
	if err != nil {
		return finding{"self-test", "missing", "not run", "it needs a supported Go"}
	}
	if err := gocmd.SelfTest(t, stderr); err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", program, err)
		return finding{"self-test", "missing", "failed with " + t.Version, "use an unmodified Go " + strings.Join(seam.Supported(), " or ") + ", or update dst"}
	}
	return finding{"self-test", "ok", "runs are deterministic, and processes are isolated", ""}
}

// release reports which Go simulation builds use.
func release(t *seam.Toolchain) finding {
	if err := gocmd.Refusal(t); err != nil {
		return finding{"go", "missing", err.Error(), ""}
	}
	found := t.Version + " in " + t.GOROOT
	if t.Newer() {
		return finding{"go", "limited", found + " is newer than the supported releases", "dst uses it only if it passes the self-test"}
	}
	return finding{"go", "ok", found, ""}
}

// printRows prints the result of doctor. If something is missing, it returns the exit status.
func printRows(all []row, asJSON bool, stdout io.Writer) error {
	if asJSON {
		if err := gocmd.PrintJSON(stdout, all); err != nil {
			return err
		}
	} else {
		for _, f := range all {
			fmt.Fprintf(stdout, "%-8s %-10s %s", f.State, f.Name, f.Found)
			if f.Remedy != "" {
				fmt.Fprintf(stdout, "; %s", f.Remedy)
			}
			fmt.Fprintln(stdout)
		}
	}
	if slices.ContainsFunc(all, func(f row) bool { return f.State == "missing" }) {
		return gocmd.ExitCode(1)
	}
	return nil
}

// examine looks at this machine, from what everything needs to what few do.
func examine() []finding {
	system := runtime.GOOS + "/" + runtime.GOARCH
	if !platform.Supported(runtime.GOOS, runtime.GOARCH) {
		return []finding{{"platform", "missing", system, platform.Remedy(runtime.GOOS, runtime.GOARCH)}}
	}
	list := []finding{{"platform", "ok", system, ""}}
	t, err := seam.Find("")
	if err != nil {
		list = append(list, finding{"go", "missing", err.Error(), "see Other Go releases in docs/install.md"})
	} else {
		list = append(list, release(t), requirement(t), raceDetector(t))
	}
	list = append(list, cacheDir(), folder("reports", os.TempDir(), "set TMPDIR to a writable directory"), kernel())
	return append(list, commands(), server("postgres", "postgres"), server("mysql", "mysqld", "mariadbd"),
		server("redis", "redis-server", "valkey-server"))
}

// requirement reports whether tests of the module in the working folder can import the toolkit.
func requirement(t *seam.Toolchain) finding {
	f := finding{Name: "module"}
	mod, err := gocmd.Output(exec.Command(t.Go(), "env", "GOMOD"))
	path := strings.TrimSpace(string(mod))
	if err != nil || path == "" || path == os.DevNull {
		f.State, f.Found, f.Remedy = "missing", "no go.mod in this directory or any parent", "change to your module's directory"
		return f
	}
	if _, err := gocmd.Output(exec.Command(t.Go(), "list", "-m")); err != nil {
		f.State, f.Found, f.Remedy = "missing", strings.Join(strings.Fields(err.Error()), " "), "correct go.mod or go.work, or set GOTOOLCHAIN to a version that they allow"
		return f
	}
	if tests := firsttest.TestModuleOf(filepath.Dir(path)); tests != "" {
		f.State, f.Found = "ok", "simulation tests in "+tests
		return f
	}
	version, err := gocmd.Output(exec.Command(t.Go(), "list", "-m", "-f", "{{.Version}}", gocmd.Module))
	if err != nil {
		f.State, f.Found, f.Remedy = "missing", path+" does not require "+gocmd.Module, "run dst init PACKAGE, which writes a separate module for simulation tests"
		return f
	}
	f.State, f.Found = "ok", strings.TrimSpace(gocmd.Module+" "+string(version))
	return f
}

func raceDetector(t *seam.Toolchain) finding {
	f := finding{Name: "race", State: "limited", Remedy: "for dst test -race install gcc or clang, and set CGO_ENABLED=1"}
	out, err := gocmd.Output(exec.Command(t.Go(), "env", "CGO_ENABLED", "CC"))
	on, cc, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	compiler := append(strings.Fields(cc), "")[0]
	switch _, missing := exec.LookPath(compiler); {
	case err != nil || compiler == "" || missing != nil:
		f.Found = "no C compiler"
	case on != "1":
		f.Found = "cgo is off"
	default:
		f.State, f.Found, f.Remedy = "ok", "C compiler "+compiler, ""
	}
	return f
}

func cacheDir() finding {
	const remedy = "set XDG_CACHE_HOME to a writable directory"
	dir, err := cache.Dir()
	if err != nil {
		return finding{"cache", "missing", err.Error(), remedy}
	}
	// It may not be there yet: the first build makes it.
	for _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) && filepath.Dir(dir) != dir; _, err = os.Stat(dir) {
		dir = filepath.Dir(dir)
	}
	return folder("cache", dir, remedy)
}

// folder reports whether files can be made in a folder.
func folder(name, dir, remedy string) finding {
	f, err := os.CreateTemp(dir, ".dst-*")
	if err != nil {
		return finding{name, "missing", err.Error(), remedy}
	}
	f.Close()
	os.Remove(f.Name())
	return finding{name, "ok", dir, ""}
}

// kernel reports whether Linux can trap system calls that programs make in assembly.
func kernel() finding {
	text, err := os.ReadFile("/proc/sys/kernel/osrelease")
	release := strings.TrimSpace(string(text))
	f := finding{"kernel", "ok", "Linux " + release, ""}
	if err != nil {
		return finding{"kernel", "limited", "unknown version: " + err.Error(), "mount /proc"}
	}
	parts := strings.SplitN(release, ".", 3)
	if len(parts) < 3 || runtime.GOARCH != "amd64" {
		return f
	}
	major, _ := strconv.Atoi(parts[0])
	minor, _ := strconv.Atoi(parts[1])
	if major < 5 || major == 5 && minor < 11 {
		f.State, f.Remedy = "limited", "before Linux 5.11, system calls made in assembly bypass the simulator: find them with dst vet -vettool=dstvet -sim ./..."
	}
	return f
}
