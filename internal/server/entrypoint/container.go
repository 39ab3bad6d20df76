//go:build linux

package entrypoint

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/server"
	"github.com/dstkit/dst/internal/world"
)

// A Container is one run of an image's entry point. Its exported fields are constant. Its exported
// methods, except Run, and its callbacks are called in kernel context.
type Container struct {
	Host   *dst.Host
	Image  Image
	Server Installation

	Entrypoint, Command []string // the image's own if empty
	Env                 []string
	Dir                 string
	Delay               time.Duration // that it takes in addition to the work

	Output   func(fd int, line []byte)
	Advanced func() // to another phase

	// These belong to kernel context.
	phase   Phase
	main    *server.Process
	held    []line           // the server's output before it is open
	pending []syscall.Signal // for the server, likewise
	linked  bool             // see linkTools
}

// A Phase is a step of the entry point.
type Phase int

// The phases, in their order.
const (
	Preparing Phase = iota
	Temporary       // the server accepts connections through its socket file
	Open            // the command runs, and clients may reach it
)

type line struct {
	fd   int
	text []byte
}

const (
	stdout, stderr = 1, 2
	script         = "docker-entrypoint.sh"
	scriptPath     = "/usr/local/bin/" + script
	ownDir         = "/opt/image" // for the files that the imitation needs
)

// Phase returns the current phase.
func (c *Container) Phase() Phase { return c.phase }

// Signal sends a signal to the command, as soon as that runs.
func (c *Container) Signal(sig syscall.Signal) {
	if c.phase == Open {
		c.main.Signal(sig)
	} else {
		c.pending = append(c.pending, sig)
	}
}

// DataDir returns the directory in which the server keeps its data.
func (c *Container) DataDir() string {
	if dir := c.getenv("PGDATA"); c.Image.product == postgreSQL && dir != "" {
		return path.Join("/", dir)
	} else if tag := numbers(c.Image.Tag); c.Image.product == postgreSQL && len(tag) > 0 && tag[0] >= 18 {
		return "/var/lib/postgresql/" + strconv.Itoa(tag[0]) + "/docker"
	}
	return c.Image.dataDir
}

// Startup returns the longest time that the container may take until its server accepts connections.
func (c *Container) Startup() time.Duration {
	if _, isServer := c.args(); !isServer {
		return 0
	} else if c.initialized() {
		return c.Image.startup / 8
	}
	return c.Image.startup
}

// args returns the command line, and whether it starts the image's server.
func (c *Container) args() (args []string, isServer bool) {
	args = slices.Concat(c.Entrypoint, c.Command)
	if len(args) > 0 && (path.Base(args[0]) == script || args[0] == "") {
		args = args[1:]
	}
	if len(args) == 0 || strings.HasPrefix(args[0], "-") || c.Image.dataDir == redisData && strings.HasSuffix(args[0], ".conf") {
		args = slices.Concat(c.Image.Command(), args)
	}
	informs := slices.ContainsFunc(args, func(arg string) bool {
		return slices.Contains([]string{"-?", "--help", "-V", "--version", "--describe-config", "--print-defaults"}, arg)
	})
	return args, slices.Contains(c.Image.programs, path.Base(args[0])) && !informs
}

// Unsupported names something about the container that cannot be imitated, or returns "".
func (c *Container) Unsupported() string {
	args, isServer := c.args()
	switch {
	case isServer:
	case len(c.Entrypoint) > 0 && path.Base(c.Entrypoint[0]) != script:
		return fmt.Sprintf("the entry point %q", strings.Join(c.Entrypoint, " "))
	case strings.Contains(strings.Join(args, " "), script):
		return "a command that calls " + script
	}
	if !isServer || c.Image.dataDir == redisData || c.initialized() {
		return ""
	}
	for _, name := range c.list(ScriptDir) {
		if c.Image.product == mariaDB && hasSuffix(name, ".tar.gz", ".tar.xz", ".tar.zst") {
			return "restoring the backup " + path.Base(name)
		}
	}
	for _, name := range unsupportedVariables {
		if c.Image.dataDir == mysqlData && c.getenv(name) != "" {
			return "the variable " + name
		}
	}
	return ""
}

// Run is the container's first process. It returns the exit status.
func (c *Container) Run() int {
	c.installLocales()
	args, isServer := c.args()
	if !isServer {
		// The host sees an installation only after it has started a program of it.
		c.start(func(int, []byte) {}, nil, c.Server.Program, "--version").Wait()
		var p *server.Process
		server.Atomically(func() {
			p = c.exec(Exec{Args: args, Dir: c.Dir, Output: c.Output})
			c.main = p
		})
		c.open()
		return p.Wait()
	}
	if c.Dir != "" {
		c.chdir(c.Dir)
	}
	status := c.Image.run(c, args[1:])
	server.Atomically(func() {
		if c.main == nil {
			return
		} else if _, ended := c.main.Status(); ended { // otherwise its output would say that it is ready
			c.release()
		}
	})
	return status
}

// resolve returns the absolute form of a path in the server's arguments.
func (c *Container) resolve(name string) string {
	if path.IsAbs(name) {
		return name
	} else if c.Dir == "" && c.Image.dataDir == redisData {
		return path.Join(redisData, name)
	}
	return path.Join("/", c.Dir, name)
}

func (c *Container) chdir(dir string) {
	_ = c.Host.Disk().MkdirAll(dir)
	_ = syscall.Chdir(dir) // the server reports a directory that it cannot use
}

// pause spends a part of the delay.
func (c *Container) pause(percent int64) {
	time.Sleep(time.Duration(int64(c.Delay) * percent / 100)) //dst:ignore wallclock virtual: it runs in a world
}

// print writes lines to the container's log.
func (c *Container) print(fd int, lines ...string) {
	server.Atomically(func() {
		for _, text := range lines {
			c.Output(fd, []byte(text+"\n"))
		}
	})
}

// fail prints an error, and returns the entry point's exit status.
func (c *Container) fail(format string, args ...any) int {
	c.print(stderr, fmt.Sprintf(format, args...))
	return 1
}

// start starts an installed program with the container's environment and more variables.
func (c *Container) start(output func(int, []byte), env []string, program string, args ...string) *server.Process {
	return server.Start(c.Host, world.Child{Program: dst.Command(program, args...), Env: append(c.environment(), env...), Output: output})
}

// startServer starts the command. Its output appears when the container opens.
func (c *Container) startServer(rewrite func(line []byte) []byte, args []string) (p *server.Process) {
	server.Atomically(func() {
		p = c.start(func(fd int, text []byte) {
			if text = rewrite(slices.Clone(text)); len(text) == 0 {
				return
			} else if c.phase == Open {
				c.Output(fd, text)
			} else {
				c.held = append(c.held, line{fd, text})
			}
		}, nil, c.Server.Program, args...)
		c.main, c.held = p, nil
	})
	return p
}

func unchanged(line []byte) []byte { return line }

// serve runs a server that needs no initialization, and returns its exit status.
func (c *Container) serve(rewrite func([]byte) []byte, args []string, ready func() bool) int {
	const patience = 50 // polls, which take about five seconds
	c.pause(100)
	p, polls := c.startServer(rewrite, args), 0
	p.Poll(func() bool { polls++; return polls > patience || ready() })
	c.open()
	return p.Wait()
}

func (c *Container) listening() bool { return len(c.Host.Listeners()) > 0 }

func (c *Container) advance(to Phase) {
	server.Atomically(func() {
		c.phase = to
		c.Advanced()
	})
}

// open lets clients reach the command.
func (c *Container) open() {
	server.Atomically(func() {
		c.release()
		c.advance(Open)
		for _, sig := range c.pending {
			c.main.Signal(sig)
		}
	})
}

// release shows the output that was held back. It is called in kernel context.
func (c *Container) release() {
	for _, l := range c.held {
		c.Output(l.fd, l.text)
	}
	c.held = nil
}

// getenv returns the value of the first of the variables that is set and not empty.
func (c *Container) getenv(names ...string) (value string) {
	for _, name := range names {
		value = cmp.Or(value, lookup(c.Env, name))
	}
	return value
}

func lookup(env []string, name string) (value string) {
	for _, v := range env {
		if rest, ok := strings.CutPrefix(v, name+"="); ok {
			value = rest
		}
	}
	return value
}

// secret is getenv for variables that may also be in the file that NAME_FILE names.
func (c *Container) secret(names ...string) (value string) {
	for _, name := range names {
		if value = cmp.Or(value, c.getenv(name)); value == "" && c.getenv(name+"_FILE") != "" {
			value = strings.TrimRight(c.read(c.getenv(name+"_FILE")), "\n")
		}
	}
	return value
}

// read returns the content of a file, or "" if it cannot be read.
func (c *Container) read(name string) string {
	data, _ := c.Host.Disk().ReadFile(name)
	return string(data)
}

// write creates a file. The program that needs it reports if it is missing.
func (c *Container) write(name, text string) { _ = c.Host.Disk().WriteFile(name, []byte(text)) }

func (c *Container) exists(name string) bool {
	_, err := c.Host.Disk().Stat(name)
	return err == nil
}

// list returns the sorted paths in a directory, if there is one.
func (c *Container) list(dir string) []string {
	names, _ := c.Host.Disk().List(dir)
	for i, name := range names {
		names[i] = path.Join(dir, name)
	}
	return names
}

// initialized reports whether the data directory holds a database.
func (c *Container) initialized() bool {
	return c.exists(c.DataDir()+"/PG_VERSION") || c.exists(c.DataDir()+"/mysql")
}
