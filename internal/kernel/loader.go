//go:build linux && (amd64 || arm64)

package kernel

import (
	"maps"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/simfs"
)

// A Loader recognizes executable files by their content, so they can be copied and renamed. It
// returns the packages that a process initializes and its main function, which is nil for any other
// file. It is called in kernel context.
type Loader func(content string) (pkg *linked.Program, main func() int)

// maxLoadable bounds the files that a Loader sees.
const maxLoadable = 64 << 10

// SetLoader sets the Loader of all machines in p's world. It is called in kernel context.
func (p *Process) SetLoader(l Loader) { p.k.loader = l }

// load returns the program that the Loader finds in a file, or nil.
func (k *Kernel) load(n *simfs.Inode) *program {
	if k.loader == nil || n.Size() > maxLoadable {
		return nil
	}
	content := make([]byte, n.Size())
	if _, errno := n.ReadAt(content, 0); errno != 0 {
		return nil
	}
	pkg, main := k.loader(string(content))
	if main == nil {
		return nil
	}
	return &program{path: n.Where(), main: main, pkg: pkg}
}

// SetDir changes the working directory, if there is such a directory. It is called in kernel context.
func (p *Process) SetDir(path string) {
	if n, errno := p.fs.Lookup(p.cwd, path, true); errno == 0 && n.IsDir() {
		p.setCwd(n)
	}
}

// StartFile starts args[0], a file that the Loader recognizes, with p's environment. The process
// starts in dir and in a group of its own. Output sees each line that it or its descendants print.
// StartFile is called in kernel context; see [Process.StartChild] for ended.
func (p *Process) StartFile(args []string, dir string, output func(line []byte), ended func(code int, sig syscall.Signal)) {
	prog, _ := p.find(p.cwd, args[0])
	c := p.spawn(prog, args, p.standardFiles())
	c.program, c.ended, c.pgid = prog, ended, c.pid
	c.setExe(p.fileAt(p.cwd, args[0]))
	maps.Copy(c.env, p.Env())
	c.env["PWD"] = dir
	c.SetDir(dir)
	c.SetOutput(func(fd int, at int64, line []byte) {
		output(line)
		p.opts.Output(fd, at, line)
	})
	c.launch(prog.pkg, prog.main)
}

// Delegate is a guest's execve(2) of a Go program, in a world that has a Loader. It reports whether
// path is such a program. That then runs in a new process, which gets p's signals and ends p.
func (p *Process) Delegate(path string, args, env []string) bool {
	if p.k.loader == nil {
		return false
	}
	prog, _ := p.find(p.cwd, path)
	if prog == nil {
		return false
	}
	p.closeOnExec()
	c := p.spawn(prog, args, p.standardFiles())
	c.program, c.ended = prog, p.end
	c.setExe(p.fileAt(p.cwd, path))
	c.setEnv(env)
	p.ForwardSignals(c)
	c.launch(prog.pkg, prog.main)
	return true
}

// Listeners counts the sockets on p's machine that wait for clients. It is called in kernel context.
func (p *Process) Listeners() int {
	tcp, udp := p.stack.Listening()
	n := len(tcp) + len(udp)
	for _, q := range p.m.processes() {
		for _, s := range slices.Concat(q.std, q.high) {
			if s.f != nil && s.f.kind == kindUnix && s.f.unix.state == unixListening {
				n++
			}
		}
	}
	return n
}
