package server

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/kernel/image"
	"github.com/dstkit/dst/internal/kernel/installed"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// A Setup is a program of the test that prepares a server's cached directory.
type Setup struct {
	// Key identifies the program's build, its arguments and its environment. The cache itself
	// follows the installed files and the files of the checkout that the program reads.
	Key string

	program func() error
	env     []string
	paths   []string // text that may hold the absolute path of the checkout
}

// NewSetup checks the options Setup and SetupEnv of the server on h. It returns nil if there is no
// program.
func NewSetup(h *dst.Host, program func() error, env []string) (*Setup, error) {
	sched.Enter()
	defer sched.Leave()
	if program == nil && len(env) == 0 {
		return nil, nil
	} else if program == nil {
		return nil, errors.New("expected a program in Setup, found only SetupEnv")
	}
	p, ok := world.Describe(program)
	if !ok {
		return nil, errors.New("expected the result of dst.Main, dst.Executable or dst.Command in Setup, found another function, " +
			"whose changes the cache cannot detect; move it to a main package, or call it on a host after Start")
	}
	for _, v := range env {
		if strings.Index(v, "=") < 1 || strings.Contains(v, "\x00") {
			return nil, fmt.Errorf("expected KEY=value in SetupEnv, found %q", v)
		}
	}
	build, err := p.Digest, p.Missing
	if build == "" && err == nil {
		build, err = installed.Find(p.Name)
	}
	return &Setup{fmt.Sprintf("%q %q %q", build, p.Args, env), program, slices.Clone(env), slices.Concat([]string{build}, p.Args, env)}, err
}

// Run runs the program in the world of a build, on a new host that has the server at localhost too:
// at its own port, and at the usual one of its kind, which a program's defaults tend to name.
// Its environment is vars and then SetupEnv. If it fails, Run ends the build as [dst.World.Fatalf] does.
func (s *Setup) Run(w *dst.World, server *dst.Host, port, usual uint16, vars ...string) {
	name := "setup"
	if strings.EqualFold(server.Name(), name) {
		name = "setup-client"
	}
	h := w.Host(name)
	h.Forward(fmt.Sprint("localhost:", usual), fmt.Sprint(server.Name(), ":", port))
	for _, l := range server.Listeners() {
		h.Forward(fmt.Sprint("localhost:", l.Addr.Port()), fmt.Sprint(server.Name(), ":", l.Addr.Port()))
	}
	for _, v := range s.env {
		vars = append(slices.Clip(vars), expand(v, vars))
	}
	sched.Enter()
	dir := image.MountCheckout(h.Disk(), s.paths)
	sched.Leave()
	defer Watch(w, h, "Setup")()
	var err error
	if !Do(h, func() {
		if err = syscall.Chdir(dir); err == nil {
			err = Run(h, s.program, vars...)
		}
	}) {
		err = errors.New("its host went down")
	}
	if err != nil {
		w.Fatalf("Setup failed: %v; %s\nSetup can read, but not change, the checkout, relative to the test's directory or the module's root. "+
			"It sees no other files of the test, and no host but %s.", err, lastOutput(h), server.Name())
	}
}

// Watch ends the seed with the output of h, unless stop is called within [Timeout].
func Watch(w *dst.World, h *dst.Host, what string) (stop func() bool) {
	return time.AfterFunc(Timeout, func() { //dst:ignore wallclock virtual: it runs in a world
		w.Fatalf("%s has not finished after %v; %s", what, Timeout, lastOutput(h))
	}).Stop
}

// lastOutput quotes the likely reason for a host's failure, and adds the last lines of its output.
func lastOutput(h *dst.Host) string {
	const most = 20
	lines := outputLines(h)
	if len(lines) == 0 {
		return "no output"
	}
	quote := "last output: " + errlog.Reason(lines)
	if len(lines) == 1 {
		return quote
	}
	return quote + "\n    " + strings.Join(lines[max(0, len(lines)-most):], "\n    ")
}

// expand replaces $NAME and ${NAME} by the last value of NAME in vars. Any other dollar sign stays,
// as in a password or its hash.
func expand(text string, vars []string) string {
	var b strings.Builder
	for {
		before, after, found := strings.Cut(text, "$")
		if b.WriteString(before); !found {
			return b.String()
		}
		rest := strings.TrimLeft(after, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_")
		name := after[:len(after)-len(rest)]
		if inner, tail, closed := strings.Cut(after, "}"); closed && strings.HasPrefix(inner, "{") {
			name, rest = inner[1:], tail
		}
		value := "$"
		text = after
		for _, v := range vars {
			if key, content, _ := strings.Cut(v, "="); key == name {
				value, text = content, rest
			}
		}
		b.WriteString(value)
	}
}
