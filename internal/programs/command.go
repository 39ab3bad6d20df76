package programs

import (
	"cmp"
	"errors"
	"os/exec"
	"slices"
	"strings"
)

// A goCommand runs the test's go command in a module.
type goCommand struct {
	path  string
	dir   string
	env   []string
	flags []string // build flags
}

// command returns the go command for a source, with the build flags of the test.
func (b *builder) command(s source) *goCommand {
	// The flags of GOFLAGS become arguments. An empty value would not override go env -w.
	env := slices.Concat(b.parent.Env, []string{"GOFLAGS=-buildvcs=false", "PWD=" + s.dir, "GOWORK=" + cmp.Or(s.work, "off")})
	c := &goCommand{path: b.parent.Go, dir: s.dir, env: env, flags: []string{"-pgo=off"}}
	for _, f := range b.parent.Flags {
		switch f.Name {
		case "asan", "asmflags", "buildmode", "gcflags", "installsuffix", "modcacherw", "msan", "p", "race", "tags", "toolexec", "trimpath":
			c.flags = append(c.flags, f.String())
		}
	}
	if s.wrapper {
		c.flags = append(c.flags, "-mod=mod")
	}
	return c
}

// run runs the command without the build flags.
func (c *goCommand) run(args ...string) ([]byte, error) {
	cmd := exec.Command(c.path, args...)
	cmd.Dir, cmd.Env = c.dir, c.env
	return output(cmd)
}

// output runs a command and returns its standard output. The error is what the command printed.
func output(cmd *exec.Cmd) ([]byte, error) {
	out, err := cmd.Output() //dst:ignore escape go and git run at build time
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(strings.TrimSpace(string(exit.Stderr)))
	}
	return out, err
}
