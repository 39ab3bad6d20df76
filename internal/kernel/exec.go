//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// Exec is [syscall.Exec] of the process. If it succeeds, the calling goroutine belongs to the old
// program and ends here.
func (p *Process) Exec(argv0 string, argv, envv []string) error {
	if p == nil {
		return syscall.ESRCH
	}
	sched.Current().FinishCriticalSections()
	sched.Enter()
	err := p.exec(argv0, argv, envv)
	sched.Leave()
	if err == nil {
		sched.Exit()
	}
	return err
}

// exec finds a program and replaces that of the process.
func (p *Process) exec(argv0 string, argv, envv []string) error {
	if p.dead {
		return syscall.ESRCH
	}
	if strings.Contains(argv0+strings.Join(argv, "")+strings.Join(envv, ""), "\x00") {
		return syscall.EINVAL
	}
	prog, errno := p.find(p.cwd, argv0)
	itself := argv0 == p.args[0] || argv0 == p.executable() || argv0 == "/proc/self/exe"
	switch {
	case !p.Child() && p.image == nil && (prog != nil || itself):
		// The process runs the test's own functions, and the test waits for them.
		p.unsupported(syscall.SYS_EXECVE, 1, "exec in a function of the test; run the program with dst.Main")
		return syscall.EPERM
	case prog == nil && errno != 0 && len(p.k.programs) > 0:
		return errno
	case prog == nil:
		return p.refuseExec("exec", argv0)
	}
	p.setExe(p.fileAt(p.cwd, argv0))
	p.replace(prog, argv, envv)
	return nil
}

// replace makes the process run prog. The table in child.go lists what it keeps.
func (p *Process) replace(prog *program, argv, envv []string) {
	p.unmapAll()
	p.closeOnExec()
	p.releasePolls()
	for _, wp := range p.points {
		wp.Cancel() // its goroutine is destroyed below
	}
	p.args, p.opts.Executable, p.foreground = slices.Clone(argv), prog.path, nil
	if len(argv) == 0 {
		p.args = []string{""}
	}
	p.firstEnv, p.env = p.Env(), map[string]string{}
	p.setEnv(envv)
	// The Go runtime of the new program catches every signal again, but for SIGHUP and SIGINT if
	// they were ignored: see inherited.
	began := p.signals.inherited()
	p.signals = signals{ignored: began, began: began}

	name := p.m.Name()
	if p.Child() {
		p.program, name = prog, p.m.childName(prog, p.pid)
	} else if p.m.OnExec != nil {
		p.m.OnExec(prog.path)
	}
	// To the scheduler it is another process, with fresh memory and other goroutines. The new one
	// is there before the old one is destroyed, because the calling goroutine is one of the old ones.
	was := p.sp
	p.sp = p.m.start(name)
	p.sp.Kernel, was.Kernel = p, nil
	p.launch(prog.pkg, func() int {
		code := prog.main()
		sched.Current().FinishCriticalSections() // the whole machine may go down with the process
		return code
	})
	was.Kill()
}

// Replaced reports whether the process has called exec.
func (p *Process) Replaced() bool { return p.firstEnv != nil }
