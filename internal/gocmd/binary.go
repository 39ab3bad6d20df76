package gocmd

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/seam"
)

// A Binary is the tests of one package, which dst builds for simulation and then starts itself.
type Binary struct {
	path string
	t    *seam.Toolchain
	tree *seam.Tree
	line Line
	vars []variable // of its go commands
}

// BuildBinary writes to a new file the binary that go test would run for some arguments. They begin
// with -C and an absolute path, and include GOFLAGS. Errors of the build go to this process's standard error.
func (p Program) BuildBinary(path string, args []string, wrapper Wrapper, progress io.Writer) (*Binary, error) {
	line, err := setTags(parse("test", args), nil)
	if err != nil {
		return nil, err
	}
	dir := line.Chdir().Flags().Value("C")
	t, tree, err := Prepare(dir, progress)
	if err != nil {
		return nil, err
	}
	// An empty GOFLAGS would not override go env -w. PWD keeps the symbolic links in the directory.
	vars := append(pinned(tree, executable()), variable{"GOFLAGS", "-buildvcs=false"}, variable{"PWD", dir})
	inv, err := invocationFor(t, "test", nil, line, vars)
	if err != nil {
		return nil, err
	}
	p.announce(t, tree, inv.Flags, progress)
	err = wrapper(inv, progress, func(flags, env []string) error {
		// With -c, the binary would have debugging information, and differ from that of dst test.
		build := recordCommit(dir, slices.Clone(line), nil)
		build = recordClients(t, build, nil).override(append(flags, "-o="+path, "-exec=true", "-vet=off", "-count=1")...)
		return runChild(append([]string{t.Go(), "test"}, build.Words()...), environ(slices.Concat(vars, variables(env))), io.Discard)
	})
	return &Binary{path: path, t: t, tree: tree, line: line, vars: vars}, err
}

// Run runs the tests in the working directory, and then prints their notices. Called is how the user
// has called the go command, up to the word test. User is the process at whose terminal the user waits.
func (b *Binary) Run(called []string, user Process, stderr io.Writer) error {
	again := rerun.Line(slices.Concat(called, []string{"test"}, b.line.rerunWords()))
	vars := append(pinned(b.tree, executable()), variable{rerun.Variable, again}, variable{rerun.Tagged, "1"}, variable{rerun.Terminal, terminal(user)})
	return runTests(append([]string{b.path}, b.line.Args()...), vars, stderr, nil)
}

// Sources returns the directories and files that the binary and the dst command are built from, apart
// from Go's and those in the module cache.
func (b *Binary) Sources() (paths []string, err error) {
	type listed struct {
		Dir        string
		EmbedFiles []string
		Module     *struct{ GoMod string }
	}
	args := slices.Concat([]string{"list"}, b.line.Chdir().Words(), []string{"-e", "-deps", "-test", "-json=Dir,EmbedFiles,Module"},
		b.line.Flags().Args("tags", "mod", "modfile", "overlay", "race", "asan", "msan"), []string{"--"})
	for _, patterns := range [][]string{b.line.Packages(), {Module + "/cmd/dst"}} { // files cannot be listed with packages
		cmd := exec.Command(b.t.Go(), append(args, patterns...)...) //nolint:gosec,noctx // the user's own command line
		cmd.Env = environ(b.vars)
		list, err := Decode[listed](Output(cmd))
		if err != nil {
			return nil, err
		}
		for _, p := range list {
			if p.Module == nil {
				continue
			}
			paths = append(paths, p.Module.GoMod)
			if Within(p.Dir, b.t.GOMODCACHE) {
				continue
			}
			paths = append(paths, sourcesIn(p.Dir, p.EmbedFiles)...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths), nil
}

// sourcesIn returns a package's directory, its embedded files, and the files that an edit of their
// build constraint could add to it.
func sourcesIn(dir string, embedded []string) []string {
	paths := []string{dir}
	entries, _ := os.ReadDir(dir) // the package may exist only in an overlay
	for _, e := range entries {
		if !e.IsDir() {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	for _, name := range embedded {
		paths = append(paths, filepath.Join(dir, name))
	}
	return paths
}
