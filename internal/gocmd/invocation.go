package gocmd

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/seam"
)

// An Invocation is a go command with its settings.
type Invocation struct {
	Go    string   // the executable
	Dir   string   // the working directory, after -C
	Env   []string // the environment that it was started with
	Flags Flags    // those of GOFLAGS, then those of the arguments

	Verb     string
	Packages []string
	ModCache string // the effective GOMODCACHE

	Process Process // if it is running
}

// NewInvocation returns the go command that dst test would run in dir, without arguments.
func NewInvocation(t *seam.Toolchain, tree *seam.Tree, dir string) (*Invocation, error) {
	dir, dirErr := filepath.Abs(dir)
	merged, mergeErr := goflags(t.GOFLAGS)
	flags, flagsErr := TestFlagsIn(merged)
	if err := errors.Join(dirErr, mergeErr, flagsErr); err != nil {
		return nil, err
	}
	return &Invocation{Go: t.Go(), Dir: dir, Env: environ(pinned(tree, executable())), Flags: flags, ModCache: t.GOMODCACHE}, nil
}

// invocationFor describes the go command that will run a command line, given the flags of GOFLAGS and
// the variables to set.
func invocationFor(t *seam.Toolchain, verb string, inherited Flags, line Line, vars []variable) (*Invocation, error) {
	dir, err := filepath.Abs(line.Chdir().Flags().Value("C"))
	inv := &Invocation{Go: t.Go(), Env: environ(vars), Verb: verb, ModCache: t.GOMODCACHE}
	inv.Flags, inv.Packages = slices.Concat(inherited, line.Flags()), line.Packages()
	inv.setDir(Physical(dir))
	return inv, err
}

// setDir sets the directory, given its physical path. Like os.Getwd, it keeps the symbolic links in
// PWD: file names are part of compiled packages, and of overlays.
func (inv *Invocation) setDir(physical string) {
	inv.Dir = physical
	if resolved, err := filepath.EvalSymlinks(inv.Getenv("PWD")); err == nil && resolved == physical {
		inv.Dir = inv.Getenv("PWD")
	}
}

// InvocationOf describes a go command that has not been started.
func InvocationOf(cmd *exec.Cmd, t *seam.Toolchain) (*Invocation, error) {
	dir, err := filepath.Abs(cmd.Dir)
	_, line := parseCommand(cmd.Args[1:])
	return &Invocation{Go: cmd.Path, Dir: dir, Env: cmd.Environ(), Flags: line.Flags(), Packages: line.Packages(), ModCache: t.GOMODCACHE}, err
}

var parentLine = regexp.MustCompile(`(?m)^PPid:\s*(\d+)$`)

// Ancestor returns the nearest go command among the ancestors of this process.
func Ancestor() (*Invocation, error) {
	// Process IDs come from /proc, which may belong to an outer PID namespace.
	for proc := "/proc/self"; ; {
		status, err := os.ReadFile(proc + "/status")
		parent := parentLine.FindSubmatch(status)
		if err != nil || parent == nil {
			return nil, errors.New("expected the go command among the parent processes in /proc, found none; build with dst test, or with go test under dst env")
		}
		proc = "/proc/" + string(parent[1])
		exe, _ := os.Readlink(proc + "/exe") // fails for a process of another user
		argv, err := readStrings(proc + "/cmdline")
		if err != nil || filepath.Base(exe) != "go" {
			continue
		}
		if verb, line := parseCommand(argv[1:]); Known(verb) || verb == "tool" && !slices.Contains(argv, "link") {
			return readInvocation(proc, exe, verb, line)
		}
	}
}

// parseCommand parses the arguments of the go command, which accepts -C before the verb too.
func parseCommand(args []string) (verb string, line Line) {
	words := parse("build", args).Packages()
	if len(words) == 0 {
		return "", nil
	}
	return words[0], parse(words[0], words[1:])
}

func readInvocation(proc, exe, verb string, line Line) (*Invocation, error) {
	env, envErr := readStrings(proc + "/environ")
	dir, dirErr := os.Readlink(proc + "/cwd")
	// The go command exports its settings to its tools, including those of go env -w.
	flags, flagsErr := TestFlagsIn(os.Getenv("GOFLAGS"))
	if err := errors.Join(envErr, dirErr, flagsErr); err != nil {
		return nil, err
	}
	inv := &Invocation{Go: exe, Env: env, Flags: append(flags, line.Flags()...), Packages: line.Packages(), ModCache: os.Getenv("GOMODCACHE")}
	inv.Verb, inv.Process = verb, Process(proc)
	inv.setDir(dir)
	return inv, nil
}

// readStrings reads a file of strings that each end in a zero byte.
func readStrings(file string) ([]string, error) {
	data, err := os.ReadFile(file)
	return strings.Split(strings.TrimSuffix(string(data), "\x00"), "\x00"), err
}

// Getenv returns the value of a variable of the command's environment.
func (inv *Invocation) Getenv(name string) string {
	for _, entry := range inv.Env {
		if value, ok := strings.CutPrefix(entry, name+"="); ok {
			return value
		}
	}
	return ""
}

// Covers reports whether the command instruments packages for coverage.
func (inv *Invocation) Covers() (on bool) {
	for _, f := range inv.Flags {
		switch f.Name {
		case "cover":
			on = f.Value == "true"
		case "covermode", "coverpkg", "coverprofile":
			on = true
		}
	}
	return on
}
