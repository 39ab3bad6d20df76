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

// Forward runs a go command with the simulation's flags and, where the system
// allows it, becomes that command: signals and exit code then need no care. The exception is
// go test, after which there may be notices to print.
func (p Program) Forward(command string, args []string, stderr io.Writer) error {
	return p.forward(command, args, stderr, nil)
}

// Test is like Forward for go test. It adds the outcome to a watch, unless that is nil.
func (p Program) Test(args []string, stderr io.Writer, watch *Watch) error {
	return p.forward("test", args, stderr, watch)
}

func (p Program) forward(command string, args []string, stderr io.Writer, watch *Watch) error {
	line := parse(command, args)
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
		line = withoutDefaultTimeout(recordTestdata(t, line, inherited), inherited)
		if os.Getenv(rerun.Flags) != "" && !inherited.Has("count") { // the test cache cannot see those flags
			line = line.prepend("-count=1")
		}
	}
	if err != nil {
		return err
	}
	argv := append([]string{t.Go(), command}, line.Words()...)

	race := slices.Concat(inherited, line.Flags()).Value("race") == "true"
	if command != "list" && tree.FirstBuild(t.GOCACHE, race) {
		with := ""
		if race {
			with = " with the race detector"
		}
		fmt.Fprintf(stderr, "%s: compiling the standard library of %s for simulation%s (once per Go version; with the simulator, a minute or two on two cores)\n", p, t.Version, with)
	}
	vars := append(pinned(tree, executable()), variable{rerun.Variable, testCommand(line.Chdir().Words())}, variable{rerun.Terminal, terminal()})
	if command == "test" {
		return runTests(argv, vars, stderr, watch)
	}
	return become(argv, environ(vars))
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

// terminal returns the path of the terminal at which somebody waits for the tests, or "".
func terminal() string {
	path := ""
	for _, f := range []*os.File{os.Stdout, os.Stderr} {
		info, err := f.Stat()
		if err != nil || info.Mode()&os.ModeCharDevice == 0 {
			return "" // it goes to a file, or to another program
		}
		path, _ = os.Readlink(fmt.Sprintf("/proc/self/fd/%d", f.Fd()))
	}
	return path
}

type variable struct{ name, value string }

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
