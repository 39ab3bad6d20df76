//go:build linux && (amd64 || arm64)

package kernel

import (
	"maps"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/linked"
)

// The simulator starts some processes itself, without a file to execute. It also waits for them, so
// wait(2) does not report them. These methods are called in kernel context.

// Load makes a process that has not begun initialize a main package instead of the test.
func (p *Process) Load(pkg *linked.Program) {
	p.sp.Load(pkg)
	p.image = &program{pkg: pkg, main: func() int { pkg.Main(); return 0 }} // start adds its names
}

// StartChild returns a new process with p's directory and standard files. It calls ended when the
// process has ended, unless the whole machine goes down.
func (p *Process) StartChild(name string, env []string, ended func(code int, sig syscall.Signal)) *Process {
	prog := &program{path: "/usr/local/bin/" + name}
	c := p.spawn(prog, nil, p.standardFiles())
	c.program, c.ended = prog, ended
	c.setEnv(env)
	return c
}

// SetOutput replaces [Options.Output] for a process that has not begun, and for its descendants.
func (p *Process) SetOutput(f func(fd int, at int64, line []byte)) { p.opts.Output = f }

// KillOthers ends all processes but the machine's first, as SIGKILL does.
func (m *Machine) KillOthers() {
	for _, p := range slices.Clone(m.others) {
		p.exit(128+int(syscall.SIGKILL), syscall.SIGKILL)
	}
}

// StartCompanion returns a process for the test's own code beside p, the machine's first process.
// If either ends, so does the other.
func (p *Process) StartCompanion() *Process {
	c := p.spawn(&program{path: "/usr/local/bin/test"}, nil, p.standardFiles())
	c.pgid, c.ended = c.pid, p.end
	if p.guest != nil {
		c.creds = creds{} // only the guest has given up root
	}
	maps.Copy(c.env, p.Env())
	return c
}

// ForwardSignals delivers p's signals to child for as long as that runs. SIGKILL, SIGSTOP and
// SIGCONT affect both.
func (p *Process) ForwardSignals(child *Process) { p.foreground = child }

// forward applies ForwardSignals, and reports whether p itself is to ignore the signal.
func (p *Process) forward(sig syscall.Signal) bool {
	if p.foreground == nil || p.foreground.dead || sig == syscall.SIGCHLD || sig == syscall.SIGPIPE {
		return false
	}
	p.foreground.Signal(sig)
	return sig != syscall.SIGKILL && sig != syscall.SIGSTOP && sig != syscall.SIGCONT
}

func (p *Process) standardFiles() []*file { return []*file{p.lookup(0), p.lookup(1), p.lookup(2)} }

// spawn returns a new process with the attributes that fork(2) and execve(2) preserve. Its
// descriptors, numbered from 0, share the offsets and flags of files.
func (p *Process) spawn(prog *program, argv []string, files []*file) *Process {
	c := p.m.newProcess(p.m.start(p.m.childName(prog, p.m.nextPID())), Options{Args: argv, Output: p.opts.Output, Executable: prog.path})
	p.m.use(limit.Processes, 1)
	c.setCwd(p.cwd)
	c.umask, c.nofile, c.creds, c.pgid = p.umask, p.nofile, p.creds, p.pgid
	c.rlimits = p.rlimits
	c.signals.began = p.signals.inherited()
	c.signals.ignored = c.signals.began
	for i, f := range files {
		if i >= len(c.std) {
			c.std = append(c.std, slot{})
		}
		if f != nil {
			f.refs++
			c.std[i].f = f
			c.opened++
		}
	}
	p.m.others = append(p.m.others, c)
	return c
}

// setEnv replaces the environment by variables of the form KEY=value.
func (p *Process) setEnv(env []string) {
	clear(p.env)
	for _, v := range env {
		if key, value, ok := strings.Cut(v, "="); ok && key != "" {
			p.env[key] = value
		}
	}
}
