//go:build dstsim

package inhost

import (
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// word matches a word of GOFLAGS or -ldflags. Quotes count only at its start.
var word = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

func words(s string) (list []string) {
	for _, m := range word.FindAllStringSubmatch(s, -1) {
		list = append(list, m[1]+m[2]+m[3])
	}
	return list
}

// sourceFlags defines the flags that go list shares with the commands that build.
func sourceFlags(set *flag.FlagSet, q *wire.Query) {
	q.NoCgo = goVariable("CGO_ENABLED") == "0"
	set.Func("tags", "", func(value string) error {
		q.Tags = words(strings.ReplaceAll(value, ",", " "))
		return nil
	})
	// These do not change what a program does. With -race, the hunt's own flag decides.
	for _, name := range strings.Fields("a buildvcs cover modcacherw race trimpath v work x") {
		set.BoolFunc(name, "", func(string) error { return nil })
	}
	for _, name := range strings.Fields("asmflags covermode coverpkg gcflags installsuffix mod p pgo pkgdir") {
		set.String(name, "", "")
	}
}

// buildFlags returns the flags of the commands that build, and the query that they fill in.
func buildFlags() (*flag.FlagSet, *wire.Query) {
	set, q := flag.NewFlagSet("build", flag.ContinueOnError), new(wire.Query)
	sourceFlags(set, q)
	set.Func("buildmode", "", func(mode string) error {
		if mode != "default" && mode != "exe" && mode != "pie" {
			return errors.New("only programs can be built")
		}
		return nil
	})
	set.Func("ldflags", "", func(value string) error {
		values := linkerVariables(value)
		q.Variables, q.Values = slices.Sorted(maps.Keys(values)), nil
		for _, name := range q.Variables {
			q.Values = append(q.Values, values[name])
		}
		return nil
	})
	return set, q
}

// linkerVariables returns the definitions of -X in the value of -ldflags.
func linkerVariables(ldflags string) map[string]string {
	if ldflags = strings.TrimSpace(ldflags); !strings.HasPrefix(ldflags, "-") {
		_, ldflags, _ = strings.Cut(ldflags, "=") // it follows a package pattern
	}
	values, list := map[string]string{}, words(ldflags)
	for i, w := range list {
		name, definition, joined := strings.Cut(w, "=")
		if name != "-X" && name != "--X" {
			continue
		}
		if !joined && i+1 < len(list) {
			definition = list[i+1]
		}
		if variable, value, ok := strings.Cut(definition, "="); ok {
			values[variable] = value
		}
	}
	return values
}

// build returns the programs among some packages.
func build(q *wire.Query, patterns []string) (wire.Answer, error) {
	if target := goVariable("GOOS") + "/" + goVariable("GOARCH"); target != runtime.GOOS+"/"+runtime.GOARCH {
		return wire.Answer{}, unsupportedError("a hunt cannot build for " + target)
	}
	if q.Patterns = patterns; len(patterns) == 0 {
		q.Patterns = []string{"."}
	}
	return ask(*q)
}

func goBuild(args []string) error {
	set, q := buildFlags()
	output := set.String("o", "", "")
	if err := parse(set, args); err != nil {
		return err
	}
	a, err := build(q, set.Args())
	switch toDir := strings.HasSuffix(*output, "/") || isDir(*output); {
	case err != nil || *output == os.DevNull || *output == "" && (a.Packages != 1 || len(a.Programs) == 0):
		return err
	case toDir && len(a.Programs) == 0:
		return errors.New("go: no main packages to build")
	case toDir:
		return writePrograms(*output, a.Programs, q.Values)
	case a.Packages == 0:
		return errors.New("go: no packages to build")
	case a.Packages > 1:
		return fmt.Errorf("go: cannot write multiple packages to non-directory %s", *output)
	case len(a.Programs) == 0:
		return unsupportedError("a hunt can write only main packages to a file")
	}
	return writeProgram(cmp.Or(*output, a.Programs[0].Command), a.Programs[0], q.Values)
}

func goInstall(args []string) error {
	set, q := buildFlags()
	if err := parse(set, args); err != nil {
		return err
	}
	dir := cmp.Or(goVariable("GOBIN"), inGOPATH("bin"))
	if !filepath.IsAbs(dir) {
		return errors.New("cannot install, GOBIN must be an absolute path")
	}
	a, err := build(q, set.Args())
	if err != nil {
		return err
	}
	return writePrograms(dir, a.Programs, q.Values)
}

func goRun(args []string) error {
	set, q := buildFlags()
	if err := parse(set, args); err != nil {
		return err
	}
	if args = set.Args(); len(args) == 0 {
		return errors.New("go: no go files listed")
	}
	n := 1
	for n < len(args) && strings.HasSuffix(args[0], ".go") && strings.HasSuffix(args[n], ".go") {
		n++
	}
	a, err := build(q, args[:n])
	if err != nil {
		return err
	} else if a.Packages != 1 || len(a.Programs) != 1 {
		return fmt.Errorf("go: %s is not a main package", args[0])
	}
	dir, err := os.MkdirTemp("", "go-build")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a leftover is harmless
	cmd := exec.Command(filepath.Join(dir, "b001", "exe", a.Programs[0].Command), args[n:]...)
	if err := writeProgram(cmd.Path, a.Programs[0], q.Values); err != nil {
		return err
	}
	// Like the go command, this one survives an interrupt and does not pass it on.
	signal.Notify(make(chan os.Signal, 1), os.Interrupt, syscall.SIGQUIT)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	return cmd.Run() //dst:ignore escape the program is simulated
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func writePrograms(dir string, programs []wire.Built, values []string) (err error) {
	for _, p := range programs {
		err = errors.Join(err, writeProgram(filepath.Join(dir, p.Command), p, values))
	}
	return err
}

func writeProgram(file string, p wire.Built, values []string) error {
	if isDir(file) {
		return fmt.Errorf("go: build output %q already exists and is a directory", file)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	_ = os.Remove(file) // an old file would keep its mode
	return os.WriteFile(file, programFile(p.Name, values), 0o777)
}

// checkSource returns an error unless a query is about source that the real machine has too.
func checkSource(q wire.Query) error {
	dirs := []string{q.Dir}
	for _, pattern := range q.Patterns {
		dir, _, wild := strings.Cut(pattern, "...")
		if wild || strings.HasSuffix(pattern, ".go") {
			dir = filepath.Dir(dir)
		}
		switch {
		case strings.Contains(pattern, "@") && !filepath.IsAbs(pattern):
			return unsupportedError("a hunt does not download " + pattern)
		case strings.HasPrefix(pattern, "-"):
			return fmt.Errorf("malformed import path %q: leading dash", pattern)
		case filepath.IsAbs(pattern):
			dirs = append(dirs, filepath.Clean(dir))
		case strings.HasPrefix(pattern, ".") || strings.HasSuffix(pattern, ".go"):
			dirs = append(dirs, filepath.Join(q.Dir, dir))
		}
	}
	disk := current.stage.Test.Disk()
	sched.Enter()
	defer sched.Leave()
	for i, dir := range dirs {
		n, errno := disk.Lookup(disk.Root(), dir, true)
		switch {
		case !mirrored(dir + "/"):
			return unsupportedError("a hunt can build only the module's own source, not that in another directory")
		case errno == 0 && (i > 0 && changed(n, dir) || syscall.Access(dir, syscall.F_OK) != nil):
			return unsupportedError("a hunt cannot build source that the test has written")
		}
	}
	return nil
}

// changed reports whether the Go files of a simulated directory differ from those of the real one.
// It is called in kernel context.
func changed(dir *simfs.Inode, path string) bool {
	others := func(name string) bool { return !strings.HasSuffix(name, ".go") && name != "go.mod" }
	names := slices.DeleteFunc(listReal(path), others)
	if !dir.IsDir() {
		return false
	} else if !slices.Equal(names, slices.Sorted(slices.Values(slices.DeleteFunc(slices.Clone(dir.Names()), others)))) {
		return true
	}
	return slices.ContainsFunc(names, func(name string) bool {
		var stat syscall.Stat_t
		file := dir.Entry(name)
		if file.Kind() != simfs.Regular || syscall.Stat(path+"/"+name, &stat) != nil {
			return false
		}
		simulated, original := make([]byte, file.Size()), make([]byte, stat.Size)
		_, errno := file.ReadAt(simulated, 0)
		return errno == 0 && readReal(path+"/"+name, original) == 0 && !bytes.Equal(simulated, original)
	})
}
