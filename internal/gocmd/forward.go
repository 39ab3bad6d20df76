package gocmd

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// A Wrapper prepares files for a go command, such as the overlay that swaps imports. It calls run with
// the flags and variables that name them, and may add to stderr why the command has failed.
type Wrapper func(inv *Invocation, stderr io.Writer, run func(flags, env []string) error) error

// Forward runs a go command with the simulation's flags and, where the system
// allows it, becomes that command: signals and exit code then need no care. The exception is
// go test, after which there may be notices to print.
func (p Program) Forward(command string, args []string, wrapper Wrapper, stderr io.Writer) error {
	return p.forward(command, args, wrapper, stderr, nil)
}

// Test is like Forward for go test. It adds the outcome to a watch, unless that is nil.
func (p Program) Test(args []string, wrapper Wrapper, stderr io.Writer, watch *Watch) error {
	return p.forward("test", args, wrapper, stderr, watch)
}

func (p Program) forward(command string, args []string, wrapper Wrapper, stderr io.Writer, watch *Watch) error {
	line := parse(command, args)
	again := testCommand(slices.Concat(line.Chdir().Words(), line.rerunWords()))
	dir := line.Chdir().Flags().Value("C")
	t, tree, err := Prepare(dir, stderr)
	if err != nil {
		return err
	}
	inherited, err := TestFlagsIn(t.GOFLAGS)
	if err != nil {
		return err
	}
	if line, err = setTags(line, inherited); err != nil {
		return err
	}
	switch command {
	case "vet":
		line.edit("vettool", func(name string) (path string) {
			path, err = resolveVettool(t.Go(), dir, name)
			return path
		})
	case "test":
		line = recordCommit(dir, line, inherited)
		line = recordClients(t, line, inherited)
		line = withoutDefaultTimeout(recordTestdata(t, line, inherited), inherited)
		if os.Getenv(rerun.Flags) != "" && !inherited.Has("count") { // the test cache cannot see those flags
			line = line.prepend("-count=1")
		}
	}
	if err != nil {
		return err
	}
	vars := append(pinned(tree, executable()), variable{rerun.Variable, again}, variable{rerun.Terminal, terminal(ownProcess)})
	inv, err := invocationFor(t, command, inherited, line, vars)
	if err != nil {
		return err
	}
	if command != "list" {
		p.announce(t, tree, inv.Flags, stderr)
	}
	return wrapper(inv, stderr, func(flags, env []string) error {
		argv := append([]string{t.Go(), command}, line.override(flags...).Words()...)
		vars := append(vars, variables(env)...)
		switch {
		case command == "test":
			return runTests(argv, vars, stderr, watch)
		case flags != nil: // their files have to be removed afterward
			return runChild(argv, environ(vars), os.Stdout)
		}
		return become(argv, environ(vars))
	})
}

// announce says so if a build with some flags has to compile the standard library.
func (p Program) announce(t *seam.Toolchain, tree *seam.Tree, flags Flags, stderr io.Writer) {
	race := flags.Value("race") == "true"
	if !tree.FirstBuild(t.GOCACHE, race) {
		return
	}
	with := ""
	if race {
		with = " with the race detector"
	}
	fmt.Fprintf(stderr, "%s: compiling the standard library of %s for simulation%s (once per Go version; with the simulator, a minute or two on two cores)\n", p, t.Version, with)
}

// withoutDefaultTimeout keeps go test's ten minutes from ending the sweeps of -dst.time and -dst.budget.
func withoutDefaultTimeout(line Line, inherited Flags) Line {
	flags := slices.Concat(line.BinaryFlags(), parse("test", strings.Split(os.Getenv(rerun.Flags), "\n")).BinaryFlags())
	timed := os.Getenv("DST_TIME")+os.Getenv("DST_BUDGET") != "" || flags.Has("dst.time", "time", "dst.budget")
	if !timed || inherited.Has("timeout") {
		return line
	}
	return line.prepend("-timeout=0")
}

// resolveVettool replaces a tool that -vettool names without a path, which the go
// command would look for in the working directory: it may be a tool of the module
// (go get -tool), or a program in PATH.
func resolveVettool(gocmd, dir, name string) (string, error) {
	if name == "" || strings.ContainsRune(name, filepath.Separator) {
		return name, nil
	}
	cmd := exec.Command(gocmd, "tool", "-n", name)
	cmd.Dir = dir
	if out, err := Output(cmd); err == nil {
		return strings.TrimSpace(string(out)), nil
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("-vettool=%s: expected a path, a tool of the module (go get -tool), or a program in PATH: %w", name, err)
	}
	return path, nil
}

// terminal returns the path of the terminal at which somebody waits for a process, or "".
func terminal(p Process) string {
	path := ""
	for _, fd := range []int{1, 2} {
		info, err := os.Stat(p.descriptor(fd))
		if err != nil || info.Mode()&os.ModeCharDevice == 0 {
			return "" // it goes to a file, or to another program
		}
		path, _ = os.Readlink(p.descriptor(fd))
	}
	return path
}

type variable struct{ name, value string }

// variables parses entries of an environment.
func variables(env []string) (list []variable) {
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		list = append(list, variable{name, value})
	}
	return list
}

// pinned is the environment in which every go command uses the toolchain for simulation.
func pinned(tree *seam.Tree, self string) []variable {
	vars := []variable{{"GOROOT", tree.GOROOT}, {"GOTOOLCHAIN", "local"}, {rerun.Executable, self}}
	bin := filepath.Join(tree.GOROOT, "bin")
	if found, err := exec.LookPath("go"); err != nil || filepath.Dir(found) != bin {
		vars = append(vars, variable{"PATH", bin + string(os.PathListSeparator) + os.Getenv("PATH")})
	}
	return vars
}

// environ returns the process's environment with vars in it.
func environ(vars []variable) []string {
	env := os.Environ()
	for _, v := range vars {
		kept := env[:0]
		for _, e := range env {
			if !strings.HasPrefix(e, v.name+"=") {
				kept = append(kept, e)
			}
		}
		env = append(kept, v.name+"="+v.value)
	}
	return env
}
