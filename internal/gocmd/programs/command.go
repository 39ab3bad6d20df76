package programs

import (
	"cmp"
	"fmt"
	gobuild "go/build"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/gocmd"
)

// A goCommand runs the test's go command in a module.
type goCommand struct {
	path  string
	dir   string
	env   []string
	flags []string // build flags

	overlay *gocmd.Overlay // among the flags
	work    []string       // the part of env that selects a copy of go.work
}

// command returns the go command for a source, without flags.
func (b *builder) command(s source) *goCommand {
	// The flags of GOFLAGS become arguments. An empty value would not override go env -w.
	env := []string{"GOFLAGS=-buildvcs=false", "PWD=" + s.dir, "GOWORK=" + cmp.Or(s.work, "off")}
	return &goCommand{path: b.parent.Go, dir: s.dir, env: slices.Concat(b.parent.Env, env)}
}

// buildCommand returns a go command that compiles shared packages as the test's build does.
func (b *builder) buildCommand(s source) (*goCommand, error) {
	c, err := b.moduleCommand(s)
	if err != nil {
		return nil, err
	}
	c.flags = slices.Concat(b.inheritedFlags(s.dir), c.flags, []string{"-pgo=" + b.profile})
	return c, nil
}

// moduleCommand returns a go command with the flags that select the files and modules of a source.
func (b *builder) moduleCommand(s source) (*goCommand, error) {
	dir, err := os.MkdirTemp(b.temp, "")
	if err != nil {
		return nil, err
	}
	overlay := gocmd.NewOverlay(dir)
	if file := b.parent.Flags.Value("overlay"); file != "" {
		if err := overlay.Include(b.parent.Dir, file); err != nil {
			return nil, err
		}
	}
	modules, err := b.moduleFiles(s, dir, overlay)
	if err != nil {
		return nil, err
	}
	file, err := overlay.Write()
	c := b.command(s)
	c.overlay, c.work = overlay, modules.Env
	c.env = append(c.env, modules.Env...)
	c.flags = slices.Concat(modules.Flags, []string{"-overlay=" + file})
	return c, err
}

// inheritedFlags returns the test's build flags that apply in every module, for a command in dir.
func (b *builder) inheritedFlags(dir string) (flags []string) {
	for _, f := range b.parent.Flags {
		switch f.Name {
		case "asmflags", "gcflags":
			if pattern, value, ok := strings.Cut(strings.TrimSpace(f.Value), "="); ok && gobuild.IsLocalImport(pattern) {
				f.Value = "./" + relative(dir, filepath.Join(b.parent.Dir, pattern)) + "=" + value
			}
			fallthrough
		case "asan", "buildmode", "installsuffix", "modcacherw", "msan", "p", "race", "tags", "toolexec", "trimpath":
			flags = append(flags, f.String())
		}
	}
	return flags
}

// testProfile returns the -pgo flag that has the same effect on shared packages as the test's.
func (b *builder) testProfile(calls []Call) string {
	switch flag := b.parent.Flags.Value("pgo"); flag {
	case "off":
	case "", "auto":
		for _, c := range calls {
			if file := filepath.Join(c.dir, "default.pgo"); gocmd.Exists(file) {
				if p, err := b.find(b.test, c.dir); err == nil && p.Name == "main" {
					return file
				}
			}
		}
	default:
		return gocmd.Absolute(b.parent.Dir, flag)
	}
	return "off"
}

// run runs the command without the build flags.
func (c *goCommand) run(args ...string) ([]byte, error) {
	cmd := exec.Command(c.path, args...)
	cmd.Dir, cmd.Env = c.dir, c.env
	out, err := gocmd.Output(cmd)
	return out, explainGoVersion(err)
}

// needsNewerGo is part of the go command's errors about a go line that is too new.
const needsNewerGo = "requires go >= "

// explainGoVersion adds advice to such an error.
func explainGoVersion(err error) error {
	if err != nil && strings.Contains(err.Error(), needsNewerGo) {
		return fmt.Errorf("%w; programs are built with the test's toolchain, so raise the go line of the test's module", err)
	}
	return err
}
